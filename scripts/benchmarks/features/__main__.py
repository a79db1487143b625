"""Benchmark of single features of the language and its library, compared with natural Python.

    ./scripts/bench features [--quick] [--rounds N] [--markdown] [PROGRAM ...]

Each program in `programs` has a Mesh and a Python version, which must return the same result. The
versions run alternately, each in its own OS process. Each round yields a ratio of CPU times, and
the table shows the medians.

`growth` is the time at the size in `sizes.txt` divided by the time at a tenth of it. It is 10 if
the time is linear. To profile a Mesh program, run it alone: `meshc run FILE -- SIZE`.
"""

import sys
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple

from scripts.benchmarks.features.servers import variables_for
from scripts.benchmarks.features.sides import Side, mesh_side, python_side
from scripts.benchmarks.local import Failed, markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.pairs import Times, medians
from tests.support.postgres.databases import Unavailable

GOAL = 1.3
LIMIT = 4
"""The ratio above which a program counts as slow."""

SIZES = {
    name: int(size)
    for name, size in map(str.split, Path(__file__).with_name("sizes.txt").read_text().splitlines())
}


class Outcome(NamedTuple):
    """The times of a program, and the median growth of each version."""

    times: Times
    mesh_growth: float
    python_growth: float


def measure(name: str, size: int, rounds: int) -> Outcome:
    """Time both versions of a program.

    Raises:
        Failed: A version has exited or timed out, or the results differ.
        Unavailable: The program needs PostgreSQL, and there is none.
    """
    with (
        variables_for(name) as variables,
        mesh_side(name, variables) as mesh,
        python_side(name, variables) as python,
    ):
        # The first call also imports modules and opens connections.
        mesh.seconds(size // 10)
        python.seconds(size // 10)
        growths: tuple[list[float], list[float]] = [], []
        timers = partial(_timed, mesh, size, growths[0]), partial(_timed, python, size, growths[1])
        times = medians([*timers], rounds)
    if mesh.results != python.results:
        raise Failed(f"Mesh returned {mesh.results}, but Python returned {python.results}")
    return Outcome(times, median(growths[0]), median(growths[1]))


def _timed(side: Side, size: int, growths: list[float]) -> float:
    """Return the CPU seconds at `size`, and append the growth to `growths`."""
    # The two sizes run back to back, because the speed of a shared machine drifts.
    tenth, full = side.seconds(size // 10), side.seconds(size)
    growths.append(full / max(tenth, 1e-9))
    return full


def table(results: Mapping[str, Outcome]) -> list[list[str]]:
    """Return a row for each program, then the median, the maximum and the number of slow ones."""
    lines = [["", "Mesh ms", "Python ms", "ratio", "Mesh growth", "Python growth"]]
    for name, (times, *growth) in results.items():
        spent = [f"{seconds * 1e3:.1f}" for seconds in (times.mesh, times.python)]
        lines.append([name, *spent, f"{times.ratio:.2f}", *(f"{each:.1f}" for each in growth)])
    ratios = [outcome.times.ratio for outcome in results.values()]
    growths = [outcome.mesh_growth for outcome in results.values()]
    return [
        *lines,
        [f"median (goal <= {GOAL})", "", "", f"{median(ratios):.2f}", f"{median(growths):.1f}", ""],
        ["maximum", "", "", f"{max(ratios):.2f}", f"{max(growths):.1f}", ""],
        [f"above {LIMIT}", "", "", str(sum(ratio > LIMIT for ratio in ratios)), "", ""],
    ]


def main(arguments: list[str]) -> int:
    """Benchmark the named programs, or all of them by default. Return 1 if any has failed."""
    parser = Parser(
        "features",
        "Compare the CPU time of single features in Mesh and Python. Results are medians.",
        "a tenth of the sizes",
    )
    parser.add_argument("programs", nargs="*", metavar="PROGRAM", help=", ".join(SIZES))
    options = parser.options(arguments)
    unknown = [name for name in options.programs if name not in SIZES]
    if unknown:
        parser.error(f"unknown program: {unknown[0]}")
    print(setting(options.rounds), flush=True)
    results, status = {}, 0
    for name in options.programs or SIZES:
        try:
            results[name] = measure(
                name, SIZES[name] // (10 if options.quick else 1), options.rounds
            )
        except Unavailable as reason:
            print(f"{name} is skipped: {reason}", flush=True)
        except Failed as failure:
            print(f"bench: {name} failed: {failure}", file=sys.stderr)
            status = 1
    if results:
        print(f"\n{(markdown if options.markdown else text)(table(results))}")
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
