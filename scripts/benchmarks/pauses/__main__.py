"""Benchmark of pauses and memory: ./scripts/bench pauses [--quick] [--actors N]

Sessions start and then replace their states, while another process wakes up every millisecond. A
pause is the time between two of its wake-ups, whatever the cause. Some workloads also replace
documents of up to 2 MB, which in Mesh are Python objects with reference cycles. It needs Linux.
"""

import json
import statistics
import sys
from pathlib import Path
from typing import NamedTuple

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.peers import PEERS
from scripts.benchmarks.remote.mesh import main as run_program
from scripts.benchmarks.remote.sides import Failed, run_for_json

HERE = Path(__file__).parent
COMMANDS = {
    "Mesh": [sys.executable, "-m", "scripts.benchmarks.pauses", "--one"],
    "BEAM": ["elixir", "--erl", "+S 1:1 +sbwt none +P 4000000", str(HERE / "beam.exs")],
}


class Workload(NamedTuple):
    """The numbers of sessions and of batches, and of the updates and documents in a batch."""

    actors: int
    batches: int
    updates: int
    documents: int


class Result(NamedTuple):
    """The longest pause by two clocks, and the peak of the resident memory."""

    cpu_ms: float
    wall_ms: float
    megabytes: float


def workloads(actors: int, batches: int) -> dict[str, Workload]:
    """Return the workloads by title."""
    return {
        f"{actors:,} busy actors": Workload(actors, batches, 100, 0),
        f"{actors:,} quiet actors, cycles": Workload(actors, batches, 1, 1),
        f"{actors:,} busy actors, cycles": Workload(actors, batches, 100, 1),
        "100 busy actors, cycles": Workload(100, batches, 100, 1),
    }


def measure(system: str, workload: Workload) -> Result:
    """Run a workload in a new OS process. Raises `Failed`."""
    cpu, wall, kilobytes = json.loads(run_for_json([*COMMANDS[system], *map(str, workload)]))
    return Result(cpu, wall, kilobytes / 1024)


def table(results: dict[str, dict[str, list[Result]]]) -> list[list[str]]:
    """Return a header, and for each workload the medians of each system and their ratios."""
    lines = [["", "", "longest pause, CPU ms", "wall-clock ms", "peak MB"]]
    for title, systems in results.items():
        medians = {
            system: [statistics.median(column) for column in zip(*runs, strict=True)]
            for system, runs in systems.items()
        }
        lines += [[title, system, *(f"{n:,.0f}" for n in row)] for system, row in medians.items()]
        if "BEAM" in medians:
            pairs = zip(medians["Mesh"], medians["BEAM"], strict=True)
            lines.append([title, "ratio", *(f"{a / b:.2f}" if b else "-" for a, b in pairs)])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark. With `--one`, run a single workload in this process."""
    if arguments[:1] == ["--one"]:
        return run_program(["0", *arguments[1:]], HERE / "sessions.mpl")
    parser = Parser(
        "pauses",
        "Measure the longest pause and the peak memory of a node with many actors. "
        "Results are medians over the rounds.",
        "a tenth of the sizes",
        rounds=3,
    )
    parser.add_argument(
        "--actors", type=int, default=100_000, metavar="N", help="actors (default: 100,000)"
    )
    options = parser.options(arguments)
    if options.actors < 10:
        parser.error("--actors must be at least 10")
    divisor = 10 if options.quick else 1
    tasks = workloads(options.actors // divisor, 3000 // divisor)
    beam = PEERS["beam"].found()
    results: dict[str, dict[str, list[Result]]] = {title: {} for title in tasks}
    try:
        for _ in range(options.rounds):
            for title, workload in tasks.items():
                for system in COMMANDS if beam else ["Mesh"]:
                    results[title].setdefault(system, []).append(measure(system, workload))
    except Failed as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    print(f"{setting(options.rounds, [beam or 'Elixir is not installed'])}\n")
    print((markdown if options.markdown else text)(table(results)))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
