"""How much faster work is on all cores: ./scripts/bench cores [--quick]

Pieces that compute are done by `Job` on all cores, and on one, where MESH_CORES=1 switches workers
off. How many times as fast all cores are is compared with `concurrent.futures.ProcessPoolExecutor`
and joblib, against a plain loop of Python. All of it is time, so nothing else should run on the
machine meanwhile.
"""

from __future__ import annotations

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
    """`steps` of each of `count` pieces, done in a `way` of the program; `warm`: workers have been
    started before."""

    title: str
    way: str
    steps: int
    count: int
    warm: bool = True
    goal: str = "≥ 1.8"


TASKS = (
    Task("pieces of 100 ms", "map", 900_000, 20),
    Task("pieces of 10 ms", "map", 90_000, 200),
    Task("pieces of 1 ms", "map", 9_000, 2_000, goal=""),
    Task("pieces of 10 µs", "map", 90, 50_000, goal="≥ 0.9"),
    Task("pieces that do nothing", "map", 0, 100_000, goal="≥ 0.9"),
    Task("jobs of 10 ms, each by `Job.async`", "jobs", 90_000, 200),
    Task("jobs that do nothing, each by `Job.async`", "jobs", 0, 50_000, goal="≥ 0.9"),
    Task("`Job.map_chunks`, 10 µs for an element", "chunks", 90, 100_000),
    Task("the first use: 10 ms", "map", 9_000, 10, warm=False, goal="≥ 0.9"),
    Task("the first use: 100 ms", "map", 9_000, 100, warm=False, goal="≥ 0.9"),
    Task("the first use: 1 s", "map", 90_000, 100, warm=False, goal=""),
)


def measure(command: tuple[str, ...], task: Task, way: str, cores: str = "") -> float:
    """Seconds that all pieces take together."""
    size = [way, str(task.steps), str(task.count), *(["warm"] if task.warm else [])]
    environment = {**os.environ, "MESH_CORES": cores}
    done = subprocess.run(
        [*command, *size], cwd=ROOT, env=environment, capture_output=True, text=True, check=True
    )
    return int(done.stdout) / 1e6


def compare(task: Task, peers: list[str]) -> tuple[float, list[float]]:
    """Seconds of one round on one core; how many times as fast all cores are: Mesh, then the
    peers."""
    one = measure(MESH, task, task.way, "1")
    ratios = [one / measure(MESH, task, task.way)]
    if peers:
        alone = measure(PYTHON, task, "none")
        ratios += [alone / measure(PYTHON, task, peer) for peer in peers]
    return one, ratios


def table(
    results: dict[Task, list[tuple[float, list[float]]]], peers: list[str]
) -> list[list[str]]:
    """The medians, with the least and the greatest ratio, and a head."""
    lines = [["", "one core, s", "Mesh", *(PEERS[peer] for peer in peers), "goal"]]
    for task, rounds in results.items():
        one = statistics.median(seconds for seconds, _ in rounds)
        columns = zip(*(ratios for _, ratios in rounds), strict=True)
        ratios = [with_spread(column) for column in columns]
        lines.append([task.title, f"{one:.2f}", *ratios, task.goal])
    return lines


def main(arguments: list[str]) -> int:
    """Measure."""
    parser = Parser(
        "cores",
        "Measures how many times as fast work is on all cores as on one: medians over the rounds.",
        "a tenth of the pieces",
    )
    options = parser.options(arguments)
    peers = [peer for peer in PEERS if peer != "joblib" or find_spec("joblib") is not None]
    sizes = {
        task: Task(task.title, task.way, task.steps, -(-task.count // 10), task.warm, task.goal)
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
