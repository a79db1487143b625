"""CPU time comparison of programs that have a Mesh and a handwritten Python version.

The versions run alternately in this process. Each round yields a ratio, and the results are
medians. Much code runs only once, before the interpreter has specialized it. The first call is
therefore measured separately, each time in a fresh process.
"""

import gc
import marshal
import subprocess
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import median
from time import process_time
from types import CodeType

from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshrt.system.gc_tuning import set_collector
from scripts.benchmarks.first_call import main_module

ROOT = Path(__file__).parents[2]

Run = Callable[[int], int | str]
Codes = Mapping[str, CodeType]


@dataclass(frozen=True)
class Pair:
    """The compiled Mesh and Python versions of a program.

    Each has a module `mesh.main` whose `run(size)` returns the same result.
    """

    name: str
    mesh: Codes
    python: Codes


def source_of(folder: Path, name: str) -> Path:
    """Return the Mesh version of a program: the file `name.mpl`, or else the project `name`."""
    file = folder / f"{name}.mpl"
    return file if file.exists() else folder / name


def compiled(source: Path) -> Codes:
    """Compile a Mesh file or project as `meshc run` does."""
    return compile_program(discover(str(source)))[0].codes


def load(folder: Path, name: str) -> Pair:
    """Compile the Mesh version of a program, and `name.py`."""
    mesh = compiled(source_of(folder, name))
    source = folder / f"{name}.py"
    by_hand = compile(source.read_text(), str(source), "exec", dont_inherit=True)
    return Pair(name, mesh, {"mesh.main": by_hand})


def run_of(codes: Codes) -> Run:
    """Load a program and return its `run`."""
    run: Run = main_module(codes).run
    return run


def first_call(codes: Codes, size: int, *, of_mesh: bool) -> float:
    """Return the CPU seconds of `run(size)` in a fresh process."""
    command = [sys.executable, "-m", "scripts.benchmarks.first_call", str(size)]
    command += ["mesh"] if of_mesh else []
    given = marshal.dumps(dict(codes))
    done = subprocess.run(command, input=given, stdout=subprocess.PIPE, cwd=ROOT, check=True)
    return float(done.stdout)


def seconds(run: Run, size: int, *, of_mesh: bool) -> float:
    """Return the CPU seconds of one call, using Mesh's or Python's garbage collector settings."""
    gc.collect()
    before = gc.get_threshold()
    if of_mesh:
        set_collector()
    start = process_time()
    run(size)
    taken = process_time() - start
    gc.set_threshold(*before)
    return taken


@dataclass(frozen=True)
class Times:
    """Median times in seconds, and the medians of the per-round ratios."""

    mesh: float
    python: float
    ratio: float
    spread: tuple[float, float] | None = None
    """The minimum and maximum ratio."""


def compare(pair: Pair, size: int, rounds: int) -> Times:
    """Check that both versions return the same result, then time them alternately."""
    sides = [(run_of(pair.mesh), True), (run_of(pair.python), False)]
    assert len({run(size) for run, _ in sides}) == 1, pair.name
    return medians([partial(seconds, run, size, of_mesh=is_) for run, is_ in sides], rounds)


def compare_first_calls(pair: Pair, size: int, rounds: int) -> Times:
    """Time the first call of both versions, each in a fresh process."""
    mesh = partial(first_call, pair.mesh, size, of_mesh=True)
    return medians([mesh, partial(first_call, pair.python, size, of_mesh=False)], rounds)


def medians(sides: list[Callable[[], float]], rounds: int) -> Times:
    """Call each timer once per round, reversing the order every round, and return the medians.

    `sides` has the timer of Mesh, and that of the baseline.
    """
    times: list[list[float]] = []
    for number in range(rounds):
        order = range(len(sides)) if number % 2 else reversed(range(len(sides)))
        taken = {at: sides[at]() for at in order}
        times.append([taken[at] for at in range(len(sides))])
    found = [round_[0] / max(round_[1], 1e-9) for round_ in times]
    return Times(
        median(t[0] for t in times),
        median(t[1] for t in times),
        median(found),
        spread=(min(found), max(found)),
    )
