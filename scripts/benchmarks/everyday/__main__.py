"""Everyday programs: Mesh beside Python of the same task, neither of them tuned.

    ./scripts/bench everyday [--quick] [--rounds N] [--markdown] [PROGRAM ...]

Each program of this folder is there twice, as people write it who care about clarity. Three things
are measured, in processor time: calls of `run` that follow others in one process, the first call
in a fresh process, and the whole command, `meshc run` of a program in the cache beside `python`.

The compiler has been improved with the programs of this folder in view, so they flatter it. Those
in `unseen` say what to expect of the next program. Who improves the compiler by one of them moves
it here, and has it replaced by somebody who does not know the compiler.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping
from functools import partial
from pathlib import Path
from statistics import median
from typing import NamedTuple

from scripts.benchmarks import command
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.pairs import ROOT, Times, compare, compare_first_calls, load, medians

KNOWN = Path(__file__).parent
UNSEEN = KNOWN / "unseen"
GOAL = 1.2
LIMIT = 1.5
"""The goal for the median of the ratios, and the ratio above which a program is counted."""


class Program(NamedTuple):
    """`size` is its argument, and `quick` what that is with `--quick`."""

    folder: Path
    size: int
    quick: int


def _listed(folder: Path) -> dict[str, Program]:
    lines = map(str.split, (folder / "sizes.txt").read_text().splitlines())
    return {name: Program(folder, int(size), int(quick)) for name, size, quick in lines}


PROGRAMS = _listed(KNOWN) | _listed(UNSEEN)


def compare_commands(name: str, size: int, rounds: int) -> Times:
    """Run both programs as commands, their start included."""
    folder = PROGRAMS[name].folder
    # As `scripts/meshc` does it.
    meshc = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py"), "run"]
    mesh = [*meshc, str(folder / f"{name}.mpl"), "--", str(size)]
    python = [sys.executable, str(folder / f"{name}.py"), str(size)]
    command.seconds(mesh)
    return medians([partial(command.seconds, side) for side in (mesh, python)], rounds)


def measure(name: str, size: int, rounds: int) -> tuple[Times, Times, Times]:
    """Calls in one process, first calls, and whole commands; fewer rounds of those that take a
    process each."""
    pair = load(PROGRAMS[name].folder, name)
    few = 1 + rounds // 6
    return (
        compare(pair, size, rounds),
        compare_first_calls(pair, size, few),
        compare_commands(name, size, few),
    )


def table(results: Mapping[str, tuple[Times, ...]]) -> list[list[str]]:
    """The times in milliseconds with their ratios, each with the least and the greatest; below them
    the median of the ratios, and how many are too high."""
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


def _cells(found: tuple[Times, ...]) -> Iterator[str]:
    for times in found:
        ratio = f"{times.ratio:.2f}"
        if times.spread is not None:
            ratio += f" ({times.spread[0]:.2f}–{times.spread[1]:.2f})"
        yield from (f"{times.mesh * 1e3:.1f}", f"{times.python * 1e3:.1f}", ratio)


def main(arguments: list[str]) -> int:
    """Compare all programs, or those that are named."""
    parser = Parser(
        "everyday",
        "Compares everyday programs with Python's, in processor time: medians over the rounds.",
        "small sizes",
        rounds=31,
        few=3,
    )
    parser.add_argument("programs", nargs="*", metavar="PROGRAM", help=", ".join(PROGRAMS))
    options = parser.options(arguments)
    unknown = [name for name in options.programs if name not in PROGRAMS]
    if unknown:
        parser.error(f"there is no program {unknown[0]}")
    print(setting(options.rounds))
    for title, folder in (("Known to the compiler's authors", KNOWN), ("Unseen", UNSEEN)):
        results = {
            name: measure(name, program.quick if options.quick else program.size, options.rounds)
            for name, program in PROGRAMS.items()
            if program.folder == folder and name in (options.programs or PROGRAMS)
        }
        if results:
            print(f"\n{title}:\n\n{(markdown if options.markdown else text)(table(results))}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
