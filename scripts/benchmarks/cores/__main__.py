"""Benchmark of multicore speedup: ./scripts/bench cores [--quick]

`Job` runs CPU-bound work items on all cores, and then on one core (MESH_CORES=1 disables the
workers). The speedup is compared with that of `concurrent.futures.ProcessPoolExecutor` and joblib
over a sequential Python loop. All times are wall-clock times, so the machine should be idle.
"""

import os
import statistics
import subprocess
import sys
from dataclasses import dataclass
from importlib.metadata import version
from importlib.util import find_spec
from pathlib import Path

from scripts.benchmarks.local import markdown, text, with_spread
from scripts.benchmarks.options import Parser, setting

ROOT = Path(__file__).parents[3]
PROGRAM = Path(__file__).with_name("cores.mpl")
MESH = (sys.executable, "-m", "meshc", "run", str(PROGRAM), "--")
PYTHON = (sys.executable, "-m", "scripts.benchmarks.cores.peers")
PEERS = {"executor": "ProcessPoolExecutor", "joblib": "joblib"}


@dataclass(frozen=True, slots=True)
class Task:
    """A batch of `count` work items, each a loop of `steps` iterations.

    `way` selects the API that runs them. If `warm` is true, the workers start before the timing.
    """

    title: str
    way: str
    steps: int
    count: int
    warm: bool = True


TASKS = (
    Task("`Job.map`, 100 ms per item", "map", 900_000, 20),
    Task("`Job.map`, 10 ms per item", "map", 90_000, 200),
    Task("`Job.map`, 1 ms per item", "map", 9_000, 2_000),
    Task("`Job.map`, 10 µs per item", "map", 90, 50_000),
    Task("`Job.map`, empty items", "map", 0, 100_000),
    Task("`Job.async`, 10 ms per job", "jobs", 90_000, 200),
    Task("`Job.async`, empty jobs", "jobs", 0, 50_000),
    Task("`Job.map_chunks`, 10 µs per item", "chunks", 90, 100_000),
    Task("first use, 10 ms in total", "map", 9_000, 10, warm=False),
    Task("first use, 100 ms in total", "map", 9_000, 100, warm=False),
    Task("first use, 1 s in total", "map", 90_000, 100, warm=False),
)


def measure(command: tuple[str, ...], task: Task, way: str, cores: str = "") -> float:
    """Return the wall-clock seconds for the whole batch."""
    size = [way, str(task.steps), str(task.count), *(["warm"] if task.warm else [])]
    environment = {**os.environ, "MESH_CORES": cores}
    done = subprocess.run(
        [*command, *size], cwd=ROOT, env=environment, capture_output=True, text=True, check=True
    )
    return int(done.stdout) / 1e6


def compare(task: Task, peers: list[str]) -> tuple[float, list[float]]:
    """Return Mesh's single-core time in seconds, and the speedups of Mesh and of each peer."""
    one = measure(MESH, task, task.way, "1")
    ratios = [one / measure(MESH, task, task.way)]
    if peers:
        alone = measure(PYTHON, task, "none")
        ratios += [alone / measure(PYTHON, task, peer) for peer in peers]
    return one, ratios


def table(
    results: dict[Task, list[tuple[float, list[float]]]], peers: list[str]
) -> list[list[str]]:
    """Return a header and one row per task, with the median and range of each speedup."""
    lines = [["", "one core, s", "Mesh", *(PEERS[peer] for peer in peers)]]
    for task, rounds in results.items():
        one = statistics.median(seconds for seconds, _ in rounds)
        columns = zip(*(ratios for _, ratios in rounds), strict=True)
        ratios = [with_spread(column) for column in columns]
        lines.append([task.title, f"{one:.2f}", *ratios])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = Parser(
        "cores",
        "Measure the speedup of all cores over one core. Results are medians over the rounds.",
        "a tenth of the items",
    )
    options = parser.options(arguments)
    peers = [peer for peer in PEERS if peer != "joblib" or find_spec("joblib") is not None]
    sizes = {
        task: Task(task.title, task.way, task.steps, -(-task.count // 10), task.warm)
        if options.quick
        else task
        for task in TASKS
    }
    results: dict[Task, list[tuple[float, list[float]]]] = {task: [] for task in TASKS}
    for _ in range(options.rounds):
        for task, sized in sizes.items():
            results[task].append(compare(sized, peers))
    versions = [f"joblib {version('joblib')}"] if "joblib" in peers else []
    print(f"{setting(options.rounds, versions)}; {len(os.sched_getaffinity(0))} cores\n")
    print((markdown if options.markdown else text)(table(results, peers)))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
