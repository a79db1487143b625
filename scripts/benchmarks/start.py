"""Benchmark of program startup with a warm compilation cache.

    ./scripts/bench start [--rounds N]

It times `meshc run` on minimal programs. The baseline is `python -c pass` for a program without
actors, and `python -c 'import trio'` for one with actors. The commands alternate, and the table
shows median CPU times.
"""

import argparse
import platform
import statistics
import sys

from scripts.benchmarks.command import seconds

# The same command line as in `scripts/meshc`.
MESHC = [sys.executable, "-P", "meshc/__main__.py", "run"]
PAIRS = {
    "no actors": ([*MESHC, "samples/arguments.mpl"], [sys.executable, "-c", "pass"], 40),
    "with actors": (
        [*MESHC, "samples/ping_pong.mpl"],
        [sys.executable, "-c", "import trio"],
        60,
    ),
}
"""The Mesh command, its baseline, and the target for the difference in milliseconds."""


def milliseconds(command: list[str]) -> float:
    """Run a command and return its CPU time in milliseconds."""
    return seconds(command) * 1000


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = argparse.ArgumentParser(
        prog="bench start", description="Measure program startup with a warm cache."
    )
    parser.add_argument("--rounds", type=int, default=21, metavar="N")
    options = parser.parse_args(arguments)
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    for mesh, _, _ in PAIRS.values():
        milliseconds(mesh)
    times: dict[str, list[tuple[float, float]]] = {name: [] for name in PAIRS}
    for _ in range(options.rounds):
        for name, (mesh, python, _) in PAIRS.items():
            times[name].append((milliseconds(mesh), milliseconds(python)))
    print(
        f"{platform.python_implementation()} {platform.python_version()}; {options.rounds} rounds"
    )
    print(f"{'':14}{'Mesh ms':>10}{'Python ms':>11}{'extra':>7}")
    for name, found in times.items():
        mesh_ms = statistics.median(mesh for mesh, _ in found)
        python_ms = statistics.median(python for _, python in found)
        more = statistics.median(mesh - python for mesh, python in found)
        goal = f"goal <= {PAIRS[name][2]}"
        print(f"{name:14}{mesh_ms:>10.1f}{python_ms:>11.1f}{more:>7.1f}  {goal}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
