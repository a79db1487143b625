"""Benchmark of everyday programs: untuned Mesh compared with untuned Python.

    ./scripts/bench everyday [--quick] [--rounds N] [--markdown] [--chart FILE] [--modules]
                             [PROGRAM ...]

Each program in this folder has a Mesh and a Python version, both written for clarity. The benchmark
measures the CPU time of repeated calls of `run` in one process, of the first call in a fresh
process, and of the whole command (`meshc run` with a warm cache, against `python`).

Half of the Mesh versions are projects with several modules and `pub` functions. A second table
compares each with the same code in one module without `pub`. `--modules` prints only that table.

The programs are a held-out set, which predicts the performance of new code. If you use one of them
to improve the compiler, move it to `tests/programs/everyday`, and have a person who does not know
the compiler write a replacement.
"""

import sys
import tempfile
from collections.abc import Iterator, Mapping
from functools import partial
from pathlib import Path
from statistics import geometric_mean, median
from typing import NamedTuple

from scripts.benchmarks import charts, command
from scripts.benchmarks.everyday.merging import merged
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.pairs import (
    ROOT,
    Times,
    compare,
    compare_first_calls,
    compiled,
    load,
    medians,
    run_of,
    seconds,
    source_of,
)

FOLDER = Path(__file__).parent
GOAL = 1.2
LIMIT = 1.5
"""The ratio above which a program counts as slow."""
MODULES_GOAL = 1.03


class Sizes(NamedTuple):
    """A program's argument in a full run and with `--quick`."""

    full: int
    quick: int


PROGRAMS = {
    name: Sizes(int(full), int(quick))
    for name, full, quick in map(str.split, (FOLDER / "sizes.txt").read_text().splitlines())
}
PROJECTS = [name for name in PROGRAMS if source_of(FOLDER, name).is_dir()]
"""The programs that have several modules."""


def compare_commands(name: str, size: int, rounds: int) -> Times:
    """Time both versions as whole commands, including startup."""
    # The same command line as in `scripts/meshc`.
    meshc = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py"), "run"]
    mesh = [*meshc, str(source_of(FOLDER, name)), "--", str(size)]
    python = [sys.executable, str(FOLDER / f"{name}.py"), str(size)]
    command.seconds(mesh)
    return medians([partial(command.seconds, side) for side in (mesh, python)], rounds)


def measure(name: str, size: int, rounds: int) -> tuple[Times, Times, Times]:
    """Time repeated calls, first calls and whole commands.

    The last two start a process for each sample, so they use fewer rounds.
    """
    pair = load(FOLDER, name)
    few = 1 + rounds // 6
    return (
        compare(pair, size, rounds),
        compare_first_calls(pair, size, few),
        compare_commands(name, size, few),
    )


def compare_with_one_module(name: str, size: int, rounds: int) -> Times:
    """Time repeated calls of a project. The baseline is the same code in a single module."""
    with tempfile.TemporaryDirectory() as folder:
        single = Path(folder, "main.mpl")
        single.write_text(merged(FOLDER / name))
        runs = [run_of(compiled(source)) for source in (FOLDER / name, single)]
    assert len({run(size) for run in runs}) == 1, name
    return medians([partial(seconds, run, size, of_mesh=True) for run in runs], rounds)


def modules_table(results: Mapping[str, Times]) -> list[list[str]]:
    """Return a row for each project, and the geometric mean of the ratios."""
    mean = geometric_mean(times.ratio for times in results.values())
    return [
        ["", "modules ms", "one module ms", "ratio"],
        *([name, *_cells((times,))] for name, times in results.items()),
        [f"geometric mean (goal <= {MODULES_GOAL})", "", "", f"{mean:.2f}"],
    ]


def table(results: Mapping[str, tuple[Times, ...]]) -> list[list[str]]:
    """Return the results table.

    Each program's row has times in milliseconds, and ratios with their ranges. The last two rows
    have the median ratio and the number of ratios above `LIMIT`.
    """
    lines = [["", "Mesh ms", "Python ms", "ratio"]]
    lines[0] += [
        f"{kind}{head}" for kind in ("first ", "whole ") for head in ("Mesh", "Python", "ratio")
    ]
    lines += [[name, *_cells(found)] for name, found in results.items()]
    ratios = [[times.ratio for times in column] for column in zip(*results.values(), strict=True)]
    below = {
        f"median (goal <= {GOAL})": [f"{median(column):.2f}" for column in ratios],
        f"above {LIMIT}": [str(sum(r > LIMIT for r in column)) for column in ratios],
    }
    lines += [
        [title, *(cell for shown in cells for cell in ("", "", shown))]
        for title, cells in below.items()
    ]
    return lines


def chart(ratios: Mapping[str, float]) -> str:
    """Return a chart of each program's ratio for repeated calls, in ascending order."""
    bars = [charts.Bar(name, [ratios[name]]) for name in sorted(ratios, key=ratios.__getitem__)]
    group = charts.Group(bars, parity="equal to Python")
    subtitle = f"{len(bars)} programs, repeated calls. Lower is better."
    return charts.svg([charts.Panel("Run time: Mesh ÷ Python", subtitle, [group])])


def _cells(found: tuple[Times, ...]) -> Iterator[str]:
    for times in found:
        ratio = f"{times.ratio:.2f}"
        if times.spread is not None:
            ratio += f" ({times.spread[0]:.2f}–{times.spread[1]:.2f})"
        yield from (f"{times.mesh * 1e3:.1f}", f"{times.python * 1e3:.1f}", ratio)


def main(arguments: list[str]) -> int:
    """Benchmark the named programs, or all of them by default."""
    parser = Parser(
        "everyday",
        "Compare the CPU time of everyday programs in Mesh and Python. Results are medians.",
        "small sizes",
        rounds=31,
        few=3,
    )
    parser.add_argument("programs", nargs="*", metavar="PROGRAM", help=", ".join(PROGRAMS))
    parser.add_argument(
        "--modules", action="store_true", help="only compare several modules with a single one"
    )
    charts.add_option(parser)
    options = parser.options(arguments)
    unknown = [name for name in options.programs if name not in PROGRAMS]
    if unknown:
        parser.error(f"unknown program: {unknown[0]}")
    if options.modules and options.chart:
        parser.error("--chart shows the comparison with Python, which --modules skips")
    print(setting(options.rounds))
    show = markdown if options.markdown else text
    chosen = {
        name: sizes.quick if options.quick else sizes.full
        for name, sizes in PROGRAMS.items()
        if name in (options.programs or PROGRAMS)
    }
    if not options.modules:
        results = {name: measure(name, size, options.rounds) for name, size in chosen.items()}
        print(f"\n{show(table(results))}")
        if options.chart:
            ratios = {name: repeated.ratio for name, (repeated, _, _) in results.items()}
            options.chart.write_text(chart(ratios), encoding="utf-8")
    projects = {
        name: compare_with_one_module(name, size, options.rounds)
        for name, size in chosen.items()
        if name in PROJECTS
    }
    if projects:
        print(f"\n{show(modules_table(projects))}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
