"""Benchmark of generated code: compiled Mesh compared with handwritten Python.

    ./scripts/bench code [--quick] [--rounds N]

Each program in `scripts/benchmarks/code_programs` has a Mesh version, compiled as by `meshc run`,
and an idiomatic Python version with arbitrary-precision integers. If no compiler could prove that
its Ints fit in 64 bits, a third version in Python wraps them as Mesh does.

The versions run alternately in this process. Each round yields a ratio of CPU times, and the table
shows the medians.

Much code runs only once, before the interpreter has specialized it. The first call is therefore
measured separately, each time in a fresh process.
"""

import argparse
import platform
import sys
from pathlib import Path

from scripts.benchmarks.pairs import Times, compare, compare_first_calls, load

PROGRAMS = Path(__file__).parent / "code_programs"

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
"""Each program's argument in a full run and with `--quick`."""


def main(arguments: list[str]) -> int:
    """Benchmark the named programs, or all of them by default."""
    parser = argparse.ArgumentParser(
        prog="bench code",
        description="Compare the CPU time of compiled Mesh and handwritten Python. "
        "Results are medians over the rounds.",
    )
    parser.add_argument("programs", nargs="*", metavar="PROGRAM", help=", ".join(SIZES))
    parser.add_argument("--quick", action="store_true", help="small sizes, three rounds")
    parser.add_argument(
        "--rounds", type=int, metavar="N", help="number of rounds (default: 31, or 3 with --quick)"
    )
    options = parser.parse_args(arguments)
    rounds = options.rounds if options.rounds is not None else 3 if options.quick else 31
    if rounds < 1:
        parser.error("--rounds must be at least 1")
    unknown = [name for name in options.programs if name not in SIZES]
    if unknown:
        parser.error(f"unknown program: {unknown[0]}")
    print(
        f"{platform.python_implementation()} {platform.python_version()}, "
        f"{platform.system()} {platform.machine()}; {rounds} rounds",
        flush=True,
    )
    heads = f"{'Mesh ms':>10}{'Python ms':>11}{'ratio':>8}"
    print(f"{'':12}{'repeated calls':>29}{'':>10}{'first call':>29}")
    print(f"{'':12}{heads}{'wrapping':>10}{heads}")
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
