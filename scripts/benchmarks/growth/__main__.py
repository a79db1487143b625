"""Benchmark of how processes scale with load: ./scripts/bench growth [--quick]

Each row shows the time per item for N and for 10 N messages, children or monitors. `growth` is
their ratio: 1 if the total time is linear, and 10 if it is quadratic.

The workloads (`growth.mpl`) are compiled as by `meshc run` and run in separate OS processes.
Single-node workloads use CPU time, and two-node workloads use wall-clock time.
"""

import json
import statistics
import sys
from dataclasses import dataclass
from pathlib import Path
from secrets import token_hex

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.mesh import main as run_program
from scripts.benchmarks.remote.sides import Failed, run_for_json, running
from tests.support.free_ports import free_ports

PROGRAM = Path(__file__).with_name("growth.mpl")
COMMAND = [sys.executable, "-m", "scripts.benchmarks.growth", "--one"]


@dataclass(frozen=True, slots=True)
class Task:
    """A workload. `size` is N, the item count of the smaller measurement."""

    title: str
    size: int
    remote: bool = False


TASKS = {
    "messages": Task("messages skipped ten times by a selective `receive`", 10_000),
    "children": Task("supervised children exiting, newest first", 2_000),
    "watchers": Task("monitors notified of an exit", 10_000),
    "watchers elsewhere": Task("remote monitors notified of an exit", 5_000, remote=True),
    "names": Task("concurrent name registrations, two nodes", 1_000, remote=True),
    "actors elsewhere": Task("concurrent linked spawns on another node", 1_000, remote=True),
}


def measure(name: str, size: int) -> float:
    """Run a workload with `size` items and return the microseconds per item."""
    if not TASKS[name].remote:
        count, took = json.loads(run_for_json([*COMMAND, str(size), name]))
        return float(took * 1e6 / count)
    ports, cookie = free_ports(2), token_hex(16)
    here, there = (f"{part}@127.0.0.1:{port}" for part, port in zip("ab", ports, strict=True))
    with running([*COMMAND, "0", "server", there, cookie]):
        count, took = json.loads(run_for_json([*COMMAND, str(size), name, here, cookie, there]))
    return float(took * 1e6 / count)


def table(results: dict[str, list[tuple[float, float]]], sizes: dict[str, int]) -> list[list[str]]:
    """Return a header and one row of medians per workload."""
    lines = [["", "N", "µs per item at N", "µs per item at 10 N", "growth"]]
    for name, times in results.items():
        small, large = (statistics.median(column) for column in zip(*times, strict=True))
        growth = statistics.median(after / before for before, after in times)
        lines.append(
            [TASKS[name].title, f"{sizes[name]:,}", f"{small:.2f}", f"{large:.2f}", f"{growth:.2f}"]
        )
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark. With `--one`, run a single workload in this process."""
    if arguments[:1] == ["--one"]:
        return run_program(arguments[1:], PROGRAM)
    parser = Parser(
        "growth",
        "Measure how a process scales with its number of messages, children and "
        "monitors. Results are medians over the rounds.",
        "a tenth of the sizes",
    )
    options = parser.options(arguments)
    rounds = options.rounds
    sizes = {name: task.size // (10 if options.quick else 1) for name, task in TASKS.items()}
    results: dict[str, list[tuple[float, float]]] = {name: [] for name in TASKS}
    try:
        for _ in range(rounds):
            for name, size in sizes.items():
                results[name].append((measure(name, size), measure(name, 10 * size)))
    except Failed as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    print(f"{setting(rounds)}\n")
    print((markdown if options.markdown else text)(table(results, sizes)))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
