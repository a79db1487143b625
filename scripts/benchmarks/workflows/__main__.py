"""Benchmark of durable workflows: ./scripts/bench workflows [--quick] [--rounds N] [--system NAME]

A run receives an order of 1 to 8 items. Each step receives the order and returns a receipt, and the
caller checks the result. The systems take turns, and each has a store of its own in the temporary
directory (`TMPDIR`), which must be on a real disk. All stores flush each commit to disk.

A system is compared only with those that have their callers in the same place. DBOS is a library,
so its callers are in the OS process that runs the workflows, as Mesh callers are. Restate and
Temporal are servers, so their callers are asyncio tasks in a separate process, as are those of the
Python client of Mesh. The steps are Mesh code in Mesh, and Python code in the other systems.

The CPU time is that of all OS processes, including the store's. Measuring it needs Linux.

The other systems are large, so they are not in the `bench` group. Install `dbos`, `temporalio`, or
`restate-sdk aiohttp granian` in a virtual environment, and set MESH_BENCH_WORKFLOWS_PYTHON to its
interpreter. Put `temporal` and `restate-server` on the PATH. These servers run only in a network
namespace without outside access, which needs `unshare` and `ip`.
"""

import sys
from contextlib import ExitStack
from statistics import median
from typing import NamedTuple

from scripts.benchmarks import charts
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.workflows.systems import (
    SYSTEMS,
    Result,
    System,
    Task,
    available,
    running,
    take_turns,
)
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SECONDS = 1.5

SINGLE = Task("5 steps, 1 caller", "direct", 5, 1)
LONG = Task("25 steps, 1 caller", "direct", 25, 1)
CONCURRENT = Task("5 steps, 64 callers", "direct", 5, 64)
QUEUE = Task("1 step with a limit of 8, 64 callers", "queue", 1, 64)
TASKS = (SINGLE, LONG, CONCURRENT, QUEUE)


class Placement(NamedTuple):
    """The systems whose callers are in the same place, and their workloads.

    Attributes:
        mesh: The system whose results the ratios divide.
        peers: The systems that have a ratio.
        others: Further systems, which differ from `mesh` in more than the implementation.
    """

    title: str
    tasks: tuple[Task, ...]
    mesh: System
    peers: tuple[System, ...]
    others: tuple[System, ...]

    @property
    def systems(self) -> tuple[System, ...]:
        """All its systems, in the order of the report."""
        return (self.mesh, *self.peers, *self.others)


INSIDE = Placement(
    "Callers in the process of the workflows",
    TASKS,
    SYSTEMS["postgres"],
    (SYSTEMS["dbos"],),
    (SYSTEMS["sqlite"],),
)
SEPARATE = Placement(
    "Callers in a separate Python process",
    (SINGLE, CONCURRENT),
    SYSTEMS["client"],
    (SYSTEMS["restate"], SYSTEMS["temporal"]),
    # A local activity is not committed before the next one starts.
    (SYSTEMS["temporal-local"],),
)
PLACEMENTS = (INSIDE, SEPARATE)

Results = dict[Task, dict[System, list[Result]]]
"""The result of each round, by task and system."""


def _ratio(ours: list[float], theirs: list[float]) -> str:
    ratios = [a / b for a, b in zip(ours, theirs, strict=True) if b]
    return f"{median(ratios):.2f} ({min(ratios):.2f}-{max(ratios):.2f})" if ratios else ""


def table(placement: Placement, task: Task, results: Results) -> list[list[str]]:
    """Return a header and one row of medians per system. Each ratio is taken within a round."""
    lines = [[task.title, "ms/run", "CPU ms/run", "commits/run", "Mesh ÷ time", "Mesh ÷ CPU"]]
    for system in placement.systems:
        if not (rounds := results[task].get(system)):
            continue
        times, cpus, commits = map(list, zip(*rounds, strict=True))
        ratios = ["", ""]
        if system in placement.peers and (ours := results[task].get(placement.mesh)):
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
        if system in results[LONG] and rounds[0].commits is not None
    }


def chart(results: Results) -> str:
    """Return a chart of the time per run for one caller, and the CPU time per run for many."""

    def panel(title: str, task: Task, field: str) -> charts.Panel:
        groups = []
        for placement in PLACEMENTS:
            bars = [
                charts.Bar(system.title, [getattr(r, field) for r in rounds], not system.packages)
                for system in placement.systems
                if (rounds := results[task].get(system))
            ]
            groups += [charts.Group(bars, placement.title)] if bars else []
        subtitle = "Lower is better. Each group has its own scale."
        return charts.Panel(f"{title}: {task.title}", subtitle, groups)

    return charts.svg(
        [panel("ms per run", SINGLE, "time"), panel("CPU ms per run", CONCURRENT, "cpu")]
    )


def _measure(systems: list[System], rounds: int, seconds: float) -> Results:
    results: Results = {}
    with ExitStack() as stack:
        measures = {system: stack.enter_context(running(system)) for system in systems}
        for task in TASKS:
            wanted = [s for each in PLACEMENTS if task in each.tasks for s in each.systems]
            chosen = {system: measures[system] for system in wanted if system in systems}
            results[task] = take_turns(chosen, task, rounds, seconds)
    return results


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser(
        "workflows",
        "Compare durable workflows with DBOS, Restate and Temporal. Results are medians over the "
        "rounds. A ratio divides the result of Mesh on PostgreSQL by that of a system whose "
        "callers are in the same place.",
        "a tenth of the time",
    )
    parser.add_argument(
        "--system", choices=SYSTEMS, action="append", help="measure only this system (repeatable)"
    )
    charts.add_option(parser)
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
    show = markdown if options.markdown else text
    for placement in PLACEMENTS:
        if any(system in systems for system in placement.systems):
            print(f"\n{placement.title}:")
            for task in placement.tasks:
                print(f"\n{show(table(placement, task, results))}")
    print()
    for system, commits in commits_per_step(results).items():
        print(f"Commits per step ({system.title}): {commits:.2f}")
    if options.chart:
        options.chart.write_text(chart(results), encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
