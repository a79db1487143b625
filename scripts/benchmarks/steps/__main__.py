"""Benchmark of Python steps: ./scripts/bench steps [--quick] [--rounds N] [--system NAME]

All systems run the functions of `program/work.py`, with their default numbers of OS processes. The
method is that of `./scripts/bench workflows`. Mesh and DBOS use PostgreSQL. Celery uses Redis from
conda-forge, which also flushes each write to disk.

Install `dbos` and `celery[redis]` in a virtual environment, and set MESH_BENCH_WORKFLOWS_PYTHON to
its interpreter.
"""

import sys
from contextlib import ExitStack
from pathlib import Path
from statistics import median

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.workflows import systems
from scripts.benchmarks.workflows.systems import Measure, Result, System, Task
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SECONDS = 4.0

MESH = System("mesh", "Mesh", "postgres")
SYSTEMS = (MESH, systems.SYSTEMS["dbos"], System("celery", "Celery", "redis", ("celery", "redis")))

TASKS = (
    Task("1 CPU-bound step, 16 callers", "cpu", 1, 16),
    Task("5 trivial steps, 1 caller", "direct", 5, 1),
    Task("5 trivial steps, 64 callers", "direct", 5, 64),
)

# The measurements of Mesh alone. Each reply has thousandths of the units in these labels.
_PROBES = {
    Task("", "overhead", 1, 1): (
        "A call in a worker, ms",
        "A call in a thread of the node, ms",
        "Resident memory of a worker, MB",
        "Private memory of a worker, MB",
    ),
    Task("", "latency", 1, 16): (
        "An entity call beside CPU-bound steps, median ms",
        "An entity call beside CPU-bound steps, 99th percentile ms",
    ),
}


def command(system: System, location: str) -> list[str]:
    """Return the command that starts a system on the store at `location`."""
    if system.packages:
        return systems.peer_command(__package__, system, location)
    program = Path(__file__).with_name("program")
    return ["env", "-u", "MESH_CORES", sys.executable, "-m", "meshc", "run", str(program)]


def comparison(task: Task, results: dict[System, list[Result]]) -> list[list[str]]:
    """Return a header and one row of medians for each system."""
    rates = {system: median(1000 / r.time for r in rounds) for system, rounds in results.items()}
    lines = [[task.title, "runs/s", "CPU ms/run", "cores used", "Mesh ÷ rate"]]
    for system, rounds in results.items():
        cpu = median(r.cpu for r in rounds)
        cores = median(r.cpu / r.time for r in rounds)
        ratio = f"{rates[MESH] / rates[system]:.2f}" if MESH in rates and system != MESH else ""
        lines.append([system.title, f"{rates[system]:.1f}", f"{cpu:.1f}", f"{cores:.2f}", ratio])
    return lines


def probes(mesh: Measure, rounds: int, seconds: float) -> list[list[str]]:
    """Measure the costs of Mesh's workers, and return a table."""
    lines = [["Mesh", "median", "worst round"]]
    for task, labels in _PROBES.items():
        replies = [mesh.request(task, seconds) for _ in range(rounds)]
        for label, values in zip(labels, zip(*replies, strict=True), strict=True):
            lines.append([label, f"{median(values) / 1000:.2f}", f"{max(values) / 1000:.2f}"])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser("steps", "Compare Python steps with DBOS and Celery.", "a tenth of the time")
    names = [system.name for system in SYSTEMS]
    parser.add_argument(
        "--system", choices=names, action="append", help="measure only this system (repeatable)"
    )
    options = parser.options(arguments)
    chosen, versions = systems.available(s for s in SYSTEMS if s.name in (options.system or names))
    if not chosen:
        return 1
    print(setting(options.rounds, versions), flush=True)
    show = markdown if options.markdown else text
    seconds = SECONDS / (10 if options.quick else 1)
    try:
        with ExitStack() as stack:
            measures = {s: stack.enter_context(systems.running(s, command)) for s in chosen}
            for task in TASKS:
                results = systems.take_turns(measures, task, options.rounds, seconds)
                print(f"\n{show(comparison(task, results))}", flush=True)
            if MESH in measures:
                print(f"\n{show(probes(measures[MESH], options.rounds, seconds))}")
    except (Failed, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
