"""The mutation command, on a small project."""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from tests.mutations.__main__ import main
from tests.mutations.entries import AREAS, ROOT, Mutation
from tests.mutations.sandbox import Sandbox

CONFIGURATION = "[pytest]\naddopts = --disable-plugin-autoload\n"
CONFTEST = "def pytest_addoption(parser): parser.addoption('--all', action='store_true')"
PRODUCT = "def fits(size):\n    return size < 3\n"
TESTS = """
import os, signal, subprocess, sys
import pytest
from limit import fits

def test_boundary(): assert not fits(3)
def test_small(): assert fits(0)
@pytest.mark.slow
def test_slow(pytestconfig): assert pytestconfig.option.all and not fits(3)
@pytest.mark.external
def test_external(): assert not fits(3)
def test_broken(): assert fits(9)
def test_skipped(): pytest.skip()
def test_exit(): fits(3) and os._exit(1)
def test_old(): assert os.stat("limit.py").st_mtime == 1
def test_hang(): signal.pause()

def test_child():
    subprocess.run([sys.executable, "-c", "import limit; exit(limit.fits(3))"], cwd="/", check=True)

def test_announced_hang():
    with open(os.environ["PID_PIPE"], "w") as pipe:
        pipe.write(str(os.getpid()))
    signal.pause()
"""
MUTATION = Mutation("limits", "off_by_one", "limit.py", "< 3", "< 4", "test_it.py::test_boundary")


def project(root: Path, *tests: str) -> Path:
    """Create a project that lists the same edit for each of `tests`, under the test's name."""
    (root / AREAS).mkdir(parents=True)
    (root / "pytest.ini").write_text(CONFIGURATION)
    (root / "conftest.py").write_text(CONFTEST)
    (root / "limit.py").write_text(PRODUCT)
    os.utime(root / "limit.py", (1, 1))
    (root / "test_it.py").write_text(TESTS)
    entry = "[{0}]\nfile = 'limit.py'\nold = '< 3'\nnew = '< 4'\ntest = 'test_it.py::test_{0}'\n"
    (root / AREAS / "limits.toml").write_text("".join(map(entry.format, tests)))
    return root


@pytest.fixture(scope="module")
def sandbox(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    directory = tmp_path_factory.mktemp("mutations")
    with closing(Sandbox(project(directory / "project"), directory / "copy")) as sandbox:
        yield sandbox


@pytest.mark.parametrize(("name", "count"), [("limits", 2), ("small", 1), ("limits/small", 1)])
def test_name_selects_an_area_or_a_mutation(
    name: str, count: int, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["--list", name], project(tmp_path, "small", "boundary")) == 0
    lines = ["limits/small (limit.py)", "limits/boundary (limit.py)"]
    assert capsys.readouterr().out.splitlines() == lines[:count]


def test_unknown_name_is_rejected(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="2"):
        main(["small", "large"], project(tmp_path, "small"))
    assert "no area or mutation is named `large`" in capsys.readouterr().err


@pytest.mark.parametrize("text", ["[entry", "entry = 1", "[entry]\nfile = 'limit.py'"])
def test_malformed_list_is_rejected(
    text: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (project(tmp_path) / AREAS / "limits.toml").write_text(text)
    with pytest.raises(SystemExit, match="2"):
        main([], tmp_path)
    assert "limits.toml: " in capsys.readouterr().err


@pytest.mark.slow
def test_survivor_fails_the_command(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["-j2"], project(tmp_path, "boundary", "small")) == 1
    assert capsys.readouterr().out.splitlines() == [
        "[  1/2] detected limits/boundary",
        "[  2/2] survived limits/small: the test passes with the edit (test_it.py::test_small)",
        "1 of 2 mutations detected, 1 survived, 0 could not be checked.",
    ]


@pytest.mark.slow
def test_child_process_sees_the_mutant_and_the_checkout_is_untouched(tmp_path: Path) -> None:
    root = project(tmp_path, "child")
    before = {path: path.stat().st_mtime_ns for path in root.rglob("*")}
    assert main([], root) == 0
    assert {path: path.stat().st_mtime_ns for path in root.rglob("*")} == before


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"old": "> 3"}, "0 times"),
        ({"old": "size"}, "2 times"),
        ({"file": "../project/limit.py"}, "the checkout has no file"),
        ({"new": "<"}, "invalid syntax"),
        ({"new": "< MAXIMUM"}, "with the edit: the test cannot run: NameError"),
        ({"new": "< 3\n1 / 0"}, "with the edit: the test cannot be collected"),
        ({"test": "test_it.py::test_missing"}, "does not exist"),
        ({"test": "test_it.py::test_external"}, "is marked `external` or `release`"),
        ({"test": "test_it.py::test_skipped"}, "skipped"),
        ({"test": "test_it.py::test_broken"}, "without the edit: test_broken: AssertionError"),
        ({"test": "test_it.py::test_exit"}, "with the edit: pytest exited without a result"),
    ],
)
def test_broken_entry_is_not_a_detection(
    sandbox: Sandbox, changes: dict[str, str], reason: str
) -> None:
    verdict = sandbox.check(replace(MUTATION, **changes), timeout=300)
    assert verdict.status == "error"
    assert reason in verdict.reason


@pytest.mark.slow
def test_slow_test_can_detect_a_mutation(sandbox: Sandbox) -> None:
    verdict = sandbox.check(replace(MUTATION, test="test_it.py::test_slow"), timeout=300)
    assert verdict.status == "detected"


@pytest.mark.slow
def test_listed_mutation_is_detected_with_the_settings_of_this_checkout() -> None:
    assert main(["node_skips_the_setup"]) == 0


@pytest.mark.slow
def test_hanging_test_is_stopped(sandbox: Sandbox) -> None:
    verdict = sandbox.check(replace(MUTATION, test="test_it.py::test_hang"), timeout=1)
    assert verdict == ("error", "without the edit: the test did not finish in 1 s")
    assert sandbox.check(MUTATION, timeout=300).status == "detected"


@pytest.mark.slow
def test_interrupt_leaves_no_process_and_no_copy(tmp_path: Path) -> None:
    root = project(tmp_path / "project", "announced_hang", "hang")
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    script = f"from tests.mutations.__main__ import *; exit(main(['-j1'], Path({str(root)!r})))"
    with subprocess.Popen(
        [sys.executable, "-c", script],
        cwd=ROOT,
        env={**os.environ, "PID_PIPE": str(pipe), "TMPDIR": str(tmp_path)},
        stderr=subprocess.PIPE,
        text=True,
    ) as command:
        test_pid = int(pipe.read_text())
        command.send_signal(signal.SIGINT)
        assert command.communicate()[1] == "Interrupted.\n"
    assert command.returncode == 130
    assert set(tmp_path.iterdir()) == {root, pipe}
    with pytest.raises(ProcessLookupError):
        os.kill(test_pid, 0)


@pytest.mark.slow
def test_edit_keeps_the_modification_time(sandbox: Sandbox) -> None:
    verdict = sandbox.check(replace(MUTATION, test="test_it.py::test_old"), timeout=300)
    assert verdict.status == "survived"
