"""Benchmark of durable workflows: ./scripts/bench workflows [--quick] [--rounds N] [--system NAME]

A run receives an order of 1 to 8 items. Each step receives the order and returns a receipt, and the
caller checks the result. The systems take turns, and each has a store of its own in the temporary
directory (`TMPDIR`), which must be on a real disk. All stores flush each commit to disk.

The CPU time is that of all OS processes, including the store's. Measuring it needs Linux.

The other systems are large, so they are not in the `bench` group. Install `dbos`, `temporalio`, or
`restate-sdk aiohttp granian` in a virtual environment, and set MESH_BENCH_WORKFLOWS_PYTHON to its
interpreter. Put `temporal` and `restate-server` on the PATH. These servers run only in a network
namespace without outside access, which needs `unshare` and `ip`.
"""

from __future__ import annotations

import sys
from contextlib import ExitStack
from statistics import median

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.workflows.systems import SYSTEMS, Result, System, Task, available, running
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SECONDS = 1.5

SINGLE = Task("5 steps, 1 caller", "direct", 5, 1)
LONG = Task("25 steps, 1 caller", "direct", 25, 1)
CONCURRENT = Task("5 steps, 64 callers", "direct", 5, 64)
QUEUE = Task("1 step with a limit of 8, 64 callers", "queue", 1, 64)
TASKS = (SINGLE, LONG, CONCURRENT, QUEUE)

REFERENCE = SYSTEMS["postgres"]

Results = dict[Task, dict[System, list[Result]]]
"""The result of each round, by task and system."""


def _ratio(ours: list[float], theirs: list[float]) -> str:
    ratios = [a / b for a, b in zip(ours, theirs, strict=True) if b]
    return f"{median(ratios):.2f} ({min(ratios):.2f}-{max(ratios):.2f})" if ratios else ""


def table(task: Task, results: dict[System, list[Result]]) -> list[list[str]]:
    """Return a header and one row of medians per system. Each ratio is taken within a round."""
    lines = [[task.title, "ms/run", "CPU ms/run", "commits/run", "Mesh ÷ time", "Mesh ÷ CPU"]]
    for system, rounds in results.items():
        times, cpus, commits = map(list, zip(*rounds, strict=True))
        ratios = ["", ""]
        if system.packages and (ours := results.get(REFERENCE)):
            ratios = [_ratio([r.time for r in ours], times), _ratio([r.cpu for r in ours], cpus)]
        lines.append(
            [
                system.title,
                f"{median(times):.2f}",
                f"{median(cpus):.2f}" if sys.platform == "linux" else "",
                "" if None in commits else f"{median(commits):.2f}",
                *ratios,
            ]
        )
    return lines


def commits_per_step(results: Results) -> dict[System, float]:
    """Return the commits that one more step adds to a run, for the systems that count them."""
    return {
        system: median(
            (long.commits - short.commits) / (LONG.steps - SINGLE.steps)
            for short, long in zip(rounds, results[LONG][system], strict=True)
        )
        for system, rounds in results[SINGLE].items()
        if rounds[0].commits is not None
    }


def _measure(systems: list[System], rounds: int, seconds: float) -> Results:
    results: Results = {}
    with ExitStack() as stack:
        measures = {system: stack.enter_context(running(system)) for system in systems}
        for task in TASKS:
            results[task] = {s: [] for s in systems if s.has_queue or task.mode != "queue"}
            # The warm-up fills connection pools and caches of statements.
            for system in results[task]:
                measures[system](task, seconds / 3)
            for _ in range(rounds):
                for system, system_results in results[task].items():
                    system_results.append(measures[system](task, seconds))
    return results


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser(
        "workflows",
        "Compare durable workflows with DBOS, Restate and Temporal. Results are medians over the "
        "rounds. A ratio divides the result of Mesh on PostgreSQL by that of another system.",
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
    for task, task_results in results.items():
        if task_results:
            print(f"\n{(markdown if options.markdown else text)(table(task, task_results))}")
    print()
    for system, commits in commits_per_step(results).items():
        print(f"Commits per step ({system.title}): {commits:.2f}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
