"""Tests that replay the shell sessions in the documentation.

In a document with a shell session, each block labelled `KIND FILE` is written to a shared
directory. Each `console` block lists commands to run there, with their output. A command followed
by `&` runs in the background until the end of the block, or of a document in `ONE_CLUSTER`.

In the expected output, `…` and durations in seconds match anything. A last line `^C` interrupts
the command when it has printed the lines before it. The lines after a background command, or after
a `kill` of its job `%1`, must occur in the output of that job.
"""

import re
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.docs.code_blocks import BLOCKS, ROOT, SESSIONS
from tests.docs.shell import Shell, play
from tests.support.free_ports import reserved_ports
from tests.support.postgres.psql import psql

pytestmark = pytest.mark.slow

PORTS = ["8080", "4101", "4102", "4103", "9464"]
ONE_CLUSTER = {ROOT / "README.md", ROOT / "docs/topics/clients.md"}
ONE_CLUSTER |= {ROOT / "docs/guide/07-application.md"}
ONE_CLUSTER |= {ROOT / "docs/topics/local-clusters.md"}
"""The documents whose examples share a local cluster."""
NEEDED = {
    "computing.md": ("numpy",),
    "operating.md": ("prometheus_client",),
    "views.md": ("django", "psycopg"),
}


@pytest.fixture
def sql_shells(postgres: str) -> Iterator[dict[str, str]]:
    """Yield the environment for a document that runs `psql` and `sqlite3`, and creates a role."""
    for program in ("psql", "sqlite3"):
        if shutil.which(program) is None:
            pytest.skip(f"{program} is not installed")
    yield {"DATABASE_URL": postgres}
    # A role belongs to the server, which outlives the database.
    if psql(postgres, "SELECT 1 FROM pg_roles WHERE rolname = 'shop_reports'"):
        psql(postgres, "DROP OWNED BY shop_reports; DROP ROLE shop_reports")


def case(document: Path) -> object:
    """Return the test case of a document, in its tier."""
    if document.name in ("06-clusters.md", "databases.md"):
        return pytest.param(document, id=document.name)
    marks = pytest.mark.external if document.name in NEEDED else pytest.mark.slow
    return pytest.param(document, id=document.name, marks=marks)


@pytest.mark.parametrize("document", [case(document) for document in SESSIONS])
def test_shell_session_prints_the_documented_output(
    document: Path, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    for package in NEEDED.get(document.name, ()):
        pytest.importorskip(package)
    shell = Shell(tmp_path)
    # In a terminal, curl shows no progress meter either.
    (tmp_path / ".curlrc").write_text("no-progress-meter\n")
    if document.name == "views.md":
        shell.environment |= request.getfixturevalue("sql_shells")
    with reserved_ports(len(PORTS)) as free, closing(shell):
        ports = dict(zip(PORTS, map(str, free), strict=True))
        if document in ONE_CLUSTER or document.name == "06-clusters.md":
            ports |= shell.reserve_cluster_ports()

        if document.name == "07-application.md":
            shell.environment["PORT"] = ports["8080"]

        def here(text: str) -> str:
            return re.sub("|".join(ports), lambda m: ports[m[0]], text)

        program = False
        for block in BLOCKS[document]:
            # test_readme.py checks a console block that follows an unnamed program.
            if block.language == "console" and not program:
                play(shell, block, here)
                if document not in ONE_CLUSTER:
                    shell.close()
            elif block.name and block.name != "wrong":
                path = shell.directory / block.name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(here(block.text))
            program = block.language == "mesh" and not block.name
