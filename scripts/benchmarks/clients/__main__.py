"""Benchmark of a Python client: ./scripts/bench clients [--quick] [--rounds N] [--system NAME]

A call places an order of 1 to 8 items with one of 1,009 customers. The customer's entity stores the
order and returns its price, which the caller checks. The callers, the node and the store are
separate OS processes, and the CPU time is that of all of them. Measuring it needs Linux.

Mesh over HTTP and Restate are both called through aiohttp. `./scripts/bench workflows` describes
the stores, and how to install Restate.
"""

import sys
from contextlib import ExitStack
from statistics import median

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.workflows import systems as workflows
from scripts.benchmarks.workflows.systems import Result, System, Task, available, running
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SECONDS = 2.0

CONCURRENT = Task("64 asyncio tasks", "direct", 1, 64)
THREADS = Task("64 threads", "threads", 1, 64)
SINGLE = Task("1 asyncio task", "direct", 1, 1)
BLOCKING = Task("1 thread", "threads", 1, 1)
TASKS = (CONCURRENT, THREADS, SINGLE, BLOCKING)

HTTP = System("http", "Mesh over HTTP, PostgreSQL", "postgres")
RESTATE = workflows.SYSTEMS["restate"]
CLIENTS = (
    System("postgres", "Mesh client, PostgreSQL", "postgres"),
    System("sqlite", "Mesh client, SQLite", "sqlite"),
)
SYSTEMS = {system.name: system for system in (*CLIENTS, HTTP, RESTATE)}

Results = dict[tuple[Task, System], list[Result]]
"""The result of each round, by task and system."""


def command(system: System, location: str) -> list[str]:
    """Return the program that starts a system and makes its calls."""
    if system.packages:
        return workflows.peer_command(__package__, system, location)
    transport = "http" if system == HTTP else "client"
    return [sys.executable, "-m", f"{__package__}.mesh_side", transport]


def _cpu_ratio(ours: list[Result], theirs: list[Result] | None) -> str:
    if theirs is None or theirs is ours or not all(result.cpu for result in theirs):
        return ""
    ratio = median(result.cpu for result in ours) / median(result.cpu for result in theirs)
    ratios = [a.cpu / b.cpu for a, b in zip(ours, theirs, strict=True)]
    return f"{ratio:.2f} ({min(ratios):.2f}-{max(ratios):.2f})"


def table(results: Results) -> list[list[str]]:
    """Return a header and rows of medians. Threads are compared with as many asyncio tasks."""
    lines = [["callers", "system", "calls/s", "CPU µs/call", "CPU ÷ HTTP", "CPU ÷ Restate"]]
    for (task, system), rounds in results.items():
        baseline = SINGLE if task.callers == 1 else CONCURRENT
        lines.append(
            [
                task.title,
                system.title,
                f"{1000 / median(result.time for result in rounds):,.0f}",
                f"{1000 * median(result.cpu for result in rounds):,.0f}",
                *(_cpu_ratio(rounds, results.get((baseline, other))) for other in (HTTP, RESTATE)),
            ]
        )
    return lines


def _measure(systems: list[System], rounds: int, seconds: float) -> Results:
    results: Results = {
        (task, system): []
        for task in TASKS
        for system in systems
        if system in CLIENTS or task.mode != "threads"
    }
    with ExitStack() as stack:
        measures = {system: stack.enter_context(running(system, command)) for system in systems}
        # The warm-up creates the customers, and fills connection pools and caches of statements.
        for measure in measures.values():
            measure(CONCURRENT, 2 * seconds)
        for _ in range(rounds):
            for (task, system), task_results in results.items():
                task_results.append(measures[system](task, seconds))
    return results


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser(
        "clients",
        "Compare the calls of a Python client with calls over HTTP, and with Restate. Results are "
        "medians over the rounds. A ratio divides two medians, and has the range of all rounds.",
        "a tenth of the time",
    )
    parser.add_argument(
        "--system", choices=SYSTEMS, action="append", help="measure only this system (repeatable)"
    )
    options = parser.options(arguments)
    names = options.system or SYSTEMS
    systems, versions = available(SYSTEMS[name] for name in SYSTEMS if name in names)
    if not systems:
        return 1
    print(setting(options.rounds, versions), flush=True)
    try:
        results = _measure(systems, options.rounds, SECONDS / (10 if options.quick else 1))
    except (Failed, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    print(f"\n{(markdown if options.markdown else text)(table(results))}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
