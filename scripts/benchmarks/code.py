"""Pure code: what Mesh compiles to, compared with Python written by hand.

    ./scripts/bench code [--quick] [--rounds N]

Each program in `scripts/benchmarks/code_programs` is there twice: as Mesh, compiled as `meshc run`
compiles it, and as the Python that one would write for the same task, with Python's own
unlimited integers. Where no compiler could prove that Ints stay within 64 bits it is there a
third time, as Python that wraps them: the same meaning as the Mesh. All run in this process, by
turns; a ratio is taken in each round, and the table shows medians. Times are processor time.

Much code of a program runs once, before the interpreter has specialised it. So the first call is
measured by itself, each time in a fresh process.
"""

from __future__ import annotations

import argparse
import platform
import sys
from pathlib import Path

from scripts.benchmarks.pairs import Times, compare, compare_first_calls, load

PROGRAMS = Path(__file__).parent / "code_programs"
GOAL = 1.1

SIZES = {
    "fib": (22, 10),
    "loops": (220, 20),
    "collatz": (1_500, 50),
    "text": (20_000, 100),
    "evaluator": (18, 8),
    "lists": (40_000, 100),
    "words": (20_000, 100),
    "strings": (40_000, 100),
    "structs": (10_000, 100),
    "closures": (5_000, 50),
}
"""The program's argument, and what it is with `--quick`."""


def main(arguments: list[str]) -> int:
    """Compare all programs, or those that are named."""
    parser = argparse.ArgumentParser(
        prog="bench code",
        description="Compares compiled Mesh with Python written by hand, in processor time: "
        "medians over the rounds.",
    )
    parser.add_argument("programs", nargs="*", metavar="PROGRAM", help=", ".join(SIZES))
    parser.add_argument("--quick", action="store_true", help="small sizes, three rounds")
    parser.add_argument("--rounds", type=int, metavar="N", help="31, or 3 with --quick")
    options = parser.parse_args(arguments)
    rounds = options.rounds if options.rounds is not None else 3 if options.quick else 31
    if rounds < 1:
        parser.error("at least one round is needed")
    unknown = [name for name in options.programs if name not in SIZES]
    if unknown:
        parser.error(f"there is no program {unknown[0]}")
    print(
        f"{platform.python_implementation()} {platform.python_version()}, "
        f"{platform.system()} {platform.machine()}; {rounds} rounds",
        flush=True,
    )
    heads = f"{'Mesh ms':>10}{'Python ms':>11}{'ratio':>8}"
    print(f"{'':12}{'many calls':>29}{'':>10}{'the first call':>29}")
    print(f"{'':12}{heads}{'wrapping':>10}{heads}  goal <= {GOAL}")
    for name in options.programs or SIZES:
        size = SIZES[name][1 if options.quick else 0]
        pair = load(PROGRAMS, name)
        times, first = compare(pair, size, rounds), compare_first_calls(pair, size, 1 + rounds // 6)
        wrapping = "" if times.wrapping_ratio is None else f"{times.wrapping_ratio:.2f}"
        print(f"{name:12}{_shown(times)}{wrapping:>10}{_shown(first)}", flush=True)
    return 0


def _shown(times: Times) -> str:
    return f"{times.mesh * 1e3:>10.2f}{times.python * 1e3:>11.2f}{times.ratio:>8.2f}"


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
