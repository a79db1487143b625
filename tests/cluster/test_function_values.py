"""Function values between nodes, whose builds, optimizers and interpreters may differ."""

import shlex
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.checked_build.launcher import CHECKED_MESHC
from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.forking import MESHC

ROOT = Path(__file__).parents[2]
PROJECT = Path(__file__).parent / "programs" / "functions"
EXPECTED = (PROJECT / "expected.txt").read_text().splitlines()
NO_CODE = "(the receiver's build has none with the same code and types)"

Edit = Callable[..., Path]


@pytest.fixture
def edit(tmp_path: Path) -> Iterator[Edit]:
    """Provide a function that copies the project, and replaces pairs of strings in its files."""

    def copy(*replacements: tuple[str, str]) -> Path:
        project = Path(shutil.copytree(PROJECT, tmp_path / "edited"))
        for old, new in replacements:
            (path,) = (path for path in project.glob("*.mpl") if old in path.read_text())
            path.write_text(path.read_text().replace(old, new))
        return project

    with killing_programs():
        yield copy


def launcher(folder: Path, run: list[str]) -> Path:
    """Return a script that runs the project with this form of `meshc run`."""
    command = shlex.join([*run, str(PROJECT), "--"])
    script = folder / "launcher"
    script.write_text(f'#!/bin/sh\nPYTHONPATH={shlex.quote(str(ROOT))} exec {command} "$@"\n')
    script.chmod(0o755)
    return script


def results(worker: Program, caller: Path = PROJECT) -> list[str]:
    """Run `caller` against `worker`, and return its output."""
    status, lines, _ = Program(caller, worker.first_line()).end()
    assert status == 0
    return lines


def test_each_kind_of_function_runs_on_a_build_that_differs_elsewhere(edit: Edit) -> None:
    other = edit(
        # Every position moves, and the Python names of the captures change.
        ("struct Task do", "fn step(words) = words\n\nstruct Task do"),
        ("  Dot\n", "  Line\n  Dot\n"),
        ("  name :: String\n", "  name :: String\n  retries :: Int = 0\n"),
        ("fn n -> n * 10 end", "fn n ->\n  # The layout does not count.\n  n * 10\nend"),
        ("9_223_372_036_854_775_807", "1"),
        # The closures that call these functions suspend in only one of the builds.
        ("  Timer.sleep(1)\n", ""),
        ('() = Node.self().split("@").head()', '() do\n  Timer.sleep(1)\n  "worker"\nend'),
    )
    assert results(Program(other)) == EXPECTED


def test_edited_function_is_refused(edit: Edit) -> None:
    other = edit(
        ("fn -> side * side end", "fn -> side + side end"),
        ("climb(n - 1)", "climb(n - 2)"),
        # Only the type of a capture changes.
        ('let (step, words) = (5, ["a", "b"])', "let (step, words) = (5, [1])"),
        ("triple(n :: Int) -> Int = 3 * n", "triple(n :: Int) -> Float = 3.0"),
    )
    lines = [line for line in results(Program(other)) if line not in EXPECTED]
    in_argument = " in an argument)"
    assert [line.replace(NO_CODE, "(…)") for line in lines] == [
        "captures: Err(refused: unknown function `closure at Main:60` (…))",
        "pattern: Err(refused: unknown function `closure at Main:73` (…))",
        "local: Ok(true), Err(refused: unknown function `climb` (…))",
        "overloaded: Err(refused: unknown function `climb` (…)" + in_argument,
        "captured local: Err(refused: unknown function `climb` (…)" + in_argument,
        "public: Err(refused: unknown function `Shapes.triple` (Shapes.triple(Int) -> Int does not "
        "match the remote signature Shapes.triple(Int) -> Float)" + in_argument,
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    "run", [[*MESHC, "run", "--no-optimize"], [*CHECKED_MESHC, "run"]], ids=["plain", "checked"]
)
def test_functions_cross_between_optimized_and_unoptimized_builds(
    run: list[str], tmp_path: Path
) -> None:
    other = launcher(tmp_path, run)
    with killing_programs():
        assert results(Program(other)) == EXPECTED
        assert results(Program(PROJECT), other) == EXPECTED
