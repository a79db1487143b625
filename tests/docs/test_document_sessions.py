"""Tests that replay the shell sessions in the documentation.

In a document that shows `meshc` commands, each block labelled `KIND FILE` is written to a shared
directory. Each `console` block lists commands to run there, with their output. A command followed
by `&` runs in the background until the end of the block.

In the expected output, `…` and durations in seconds match anything. Warnings about a node that is
not reachable yet are ignored.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.docs.code_blocks import BLOCKS, SESSIONS, TIMEOUT, Block
from tests.support.free_ports import reserved_ports
from tests.support.postgres.psql import psql

PORTS = ["8080", "4101", "4102", "4103", "9464"]
NEEDED = {
    "mesh-in-python.md": ("fastapi", "httpx", "mypy"),
    "16-operating.md": ("prometheus_client",),
    "views.md": ("django", "psycopg"),
}
IGNORED_OUTPUT = re.compile(r" +$|^(mesh node: cannot connect to|Simulating) .*\n", re.MULTILINE)


class Shell:
    """A command runner for one directory. Commands followed by `&` run until `close`."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.environment = os.environ | {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "HOME": str(directory),
        }
        self.started: list[subprocess.Popen[str]] = []

    def start(self, line: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            ["sh", "-c", line],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def run(self, line: str) -> str:
        """Run a command and return its output, or "" for a background command."""
        program = self.start(line.removesuffix("&"))
        self.started.append(program)
        if line.endswith("&"):
            return ""
        return program.communicate(timeout=TIMEOUT)[0]

    def close(self) -> None:
        """Kill all commands that are still running."""
        for program in self.started:
            try:
                os.killpg(program.pid, signal.SIGKILL)
            except ProcessLookupError:
                continue
            print("---", program.args, program.communicate()[0], sep="\n")
        self.started.clear()


def as_pattern(text: str) -> str:
    text = re.sub(r"\d+\.\d+(?= ?s\b)", "…", text)
    # pytest centres its summary, so the padding depends on the number of digits in the duration.
    return re.sub("={10,}", "=+", re.escape(text)).replace("…", "(?s:.*?)")


def play(shell: Shell, session: Block, here: Callable[[str], str]) -> None:
    commands = re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", session.text, re.MULTILINE)
    try:
        for command, shown in commands:
            printed = IGNORED_OUTPUT.sub("", shell.run(here(command)))
            if printed and not printed.endswith("\n"):
                printed += "\n"
            assert re.fullmatch(as_pattern(here(shown)), printed), (
                f"{session.place}: {command}\n{printed}"
            )
    finally:
        shell.close()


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
    if document.name in ("10-clusters.md", "11-web-and-data.md"):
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
    if document.name == "views.md":
        shell.environment |= request.getfixturevalue("sql_shells")
    with reserved_ports(len(PORTS)) as free:
        ports = dict(zip(PORTS, map(str, free), strict=True))

        def here(text: str) -> str:
            return re.sub("|".join(PORTS), lambda m: ports[m[0]], text)

        program = False
        for block in BLOCKS[document]:
            # test_readme.py checks a console block that follows an unnamed program.
            if block.language == "console" and not program:
                play(shell, block, here)
            elif block.name and block.name != "wrong":
                path = tmp_path / block.name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(here(block.text))
            program = block.language == "mesh" and not block.name
