"""Benchmark of program startup, with a warm compilation cache and after an edit.

    ./scripts/bench start [--rounds N]

It times `meshc run` on minimal programs. The baseline is `python -c pass` for a program without
actors, and `python -c 'import trio'` for one with actors. The commands alternate, and the table
shows median CPU times.

It then shows the median wall-clock times of a run after an edit, of a short REPL session, and of a
rebuild under each `--watch`.
"""

import argparse
import platform
import statistics
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from scripts.benchmarks import edit_loop
from scripts.benchmarks.check import program
from scripts.benchmarks.command import ROOT, seconds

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

EDITED_LINES = 150


def milliseconds(command: list[str]) -> float:
    """Run a command and return its CPU time in milliseconds."""
    return seconds(command) * 1000


def edit_times(meshc: list[str], rounds: int) -> dict[str, float]:
    """Return the median seconds of each step of the loop of editing, for the command `meshc`."""
    source = program(EDITED_LINES)
    times: dict[str, list[float]] = {"run after an edit": [], "start of the REPL": []}
    with TemporaryDirectory() as folder:
        edit_loop.run_after_edit(meshc, Path(folder), source)
        for _ in range(rounds):
            times["run after an edit"].append(edit_loop.run_after_edit(meshc, Path(folder), source))
        (Path(folder) / "main.mpl").unlink()
        times["start of the REPL"] = [
            edit_loop.repl_start(meshc, Path(folder)) for _ in range(rounds)
        ]
    for command in "run", "check", "test":
        with TemporaryDirectory() as folder:
            samples = edit_loop.rebuilds(meshc, command, Path(folder), source, rounds)
        times[f"rebuild under {command} --watch"] = samples
    return {name: statistics.median(samples) for name, samples in times.items()}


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
    print(f"\nA program of about {EDITED_LINES} lines")
    meshc = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py")]
    for name, time in edit_times(meshc, options.rounds).items():
        print(f"{name:28}{time * 1000:>7.0f} ms")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
