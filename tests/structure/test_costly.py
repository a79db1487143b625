"""The list of costly tests, and the tests that CI runs although they are costly."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import costly

ROOT = Path(__file__).parents[2]

TESTS = """
import pytest
from tests.support import costly

now = 0
costly.monotonic = lambda: now

def spend(seconds):
    global now
    now += seconds

@pytest.fixture(scope="module")
def shared(): spend(9)
@pytest.fixture
def own(): spend(1)

@pytest.mark.slow
def test_long(own): spend(1)
@pytest.mark.slow
def test_short(shared): spend(1)
@pytest.mark.slow
def test_skipped(): pytest.skip()
def test_default(): spend(9)
"""


def run_pytest(*arguments: str | Path) -> str:
    command = [sys.executable, "-m", "pytest", "--all", *arguments]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout


def test_each_guarantee_of_the_summary_has_a_test() -> None:
    summary = (ROOT / "docs/guarantees.md").read_text().partition("## Summary")[2]
    rows = re.findall(r"(?m)^\| \[(.+?)\]", summary.partition("\n## ")[0])
    assert rows == [*costly.GUARANTEES]


@pytest.mark.slow
def test_quick_stage_selects_the_test_of_each_guarantee() -> None:
    tests = costly.GUARANTEES.values()
    selection = "(slow or external) and not (costly or release)"
    found = run_pytest("--collect-only", "-m", selection, *tests)
    assert {*tests} <= {*found.splitlines()}


@pytest.mark.slow
def test_recording_updates_only_the_measured_and_the_removed_tests(tmp_path: Path) -> None:
    file = tmp_path / "tests" / "test_it.py"
    file.parent.mkdir()
    file.write_text(TESTS)
    listed = [f"tests/test_it.py::test_{name}" for name in ("removed", "short", "skipped")]
    (tmp_path / costly.LIST).write_text("\n".join([*listed, "tests/test_gone.py::test_a"]))
    options = "-p", "tests.conftest", "-c", ROOT / "pyproject.toml", f"--rootdir={tmp_path}", file
    assert "3 passed, 1 skipped" in run_pytest("-n", "1", "--record-costs", *options)
    assert costly.read(tmp_path) == {f"tests/test_it.py::test_{n}" for n in ("long", "skipped")}
    assert "1 passed, 1 skipped, 2 deselected" in run_pytest("-m", "costly", *options)


@pytest.mark.slow
def test_warning_fails_a_test(tmp_path: Path) -> None:
    (tmp_path / "test_it.py").write_text("import warnings\ndef test_it(): warnings.warn('old')")
    options = "-p", "tests.conftest", "-c", ROOT / "pyproject.toml", f"--rootdir={tmp_path}"
    assert "1 failed" in run_pytest(*options, tmp_path / "test_it.py")
