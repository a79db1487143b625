"""Tests for the examples of workflows. `test_document_sessions.py` replays the pages' sessions."""

import os
import re
import shutil
from contextlib import closing
from pathlib import Path

import pytest

from tests.docs.code_blocks import BLOCKS, ROOT, blocks_of
from tests.docs.samples import SAMPLES
from tests.docs.shell import Shell, play
from tests.support.forking import meshc
from tests.support.free_ports import reserved_ports

_QUEUES = {
    block.name: block.text
    for block in BLOCKS[ROOT / "docs/topics/queues.md"]
    if block.name.endswith(".mpl")
}

_MAIL_TEST = """\
from Mail import deliver, welcome

fn completed(runs) do
  runs.filter(fn run -> Workflow.status(run).unwrap().state == Completed end).length()
end

test("20 messages leave in each second") do
  Test.stub(deliver, fn _address -> () end)
  let runs = for number in 0..30 do
    Workflow.start("${number}", welcome, "${number}@example.com")
  end
  Entity.advance(999)
  assert_eq(completed(runs), 20)
  Entity.advance(1)
  assert_eq(completed(runs), 30)
end
"""

_TENANTS_TEST = """\
from Tenants import enrol, leave

test("a tenant is synchronized until it leaves") do
  assert(enrol("ann", "0 25 * * *", "UTC").is_err())
  assert(enrol("ann", "0 9 * * *", "Asia/Tokyo").is_ok())
  Entity.advance(86400000)
  leave("ann")
  Entity.advance(86400000)
end
"""


def _play_readme(sample: str, directory: Path, **environment: str) -> None:
    """Replay the session of a sample's README in a copy of the sample."""
    ignored = shutil.ignore_patterns(".*")
    shutil.copytree(SAMPLES / sample, directory, dirs_exist_ok=True, ignore=ignored)
    # In a terminal, curl shows no progress meter either.
    (directory / ".curlrc").write_text("no-progress-meter\n")
    (session,) = [b for b in blocks_of(SAMPLES / sample / "README.md") if b.language == "console"]
    with reserved_ports(1) as (port,), closing(Shell(directory)) as shell:
        shell.environment |= environment
        ports = {"8080": str(port)}
        if "--nodes" in session.text:
            ports |= shell.reserve_cluster_ports()

        def here(text: str) -> str:
            return re.sub("|".join(ports), lambda found: ports[found[0]], text)

        for path in [*directory.glob("*.mpl"), *directory.glob("*.py")]:
            path.write_text(here(path.read_text()))
        play(shell, session, here)


@pytest.mark.parametrize(
    ("name", "limit"), [("orders.mpl", 35), ("mail.mpl", 8), ("reports.mpl", 8)]
)
def test_example_is_short(name: str, limit: int) -> None:
    """Blank lines and comments count, and `scripts/format --check` fixes the layout."""
    text = _QUEUES.get(name) or (SAMPLES / "saga" / name).read_text()
    assert "@workflow" in text
    assert "@step" in text
    assert len(text.splitlines()) <= limit


@pytest.mark.slow
@pytest.mark.parametrize("sample", ["saga", "chatbot", "python/export"])
def test_sample_behaves_as_its_readme_shows(sample: str, tmp_path: Path) -> None:
    _play_readme(sample, tmp_path)


@pytest.mark.external
def test_ledger_behaves_as_its_readme_shows(tmp_path: Path, postgres: str) -> None:
    pytest.importorskip("psycopg")
    _play_readme("ledger", tmp_path, DATABASE_URL=postgres)


@pytest.mark.slow
def test_mesh_tests_of_the_examples_pass(tmp_path: Path) -> None:
    tests = {"mail.test.mpl": _MAIL_TEST, "tenants.test.mpl": _TENANTS_TEST}
    for name, text in (_QUEUES | tests).items():
        (tmp_path / name).write_text(text)
    for name in ("orders.mpl", "orders.test.mpl"):
        shutil.copy(SAMPLES / "saga" / name, tmp_path)
    done = meshc(["test", ".", "-j", "1"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stdout + done.stderr
    assert "(6 tests)" in done.stdout
    assert done.stdout.count("synchronizing ann") == 1
