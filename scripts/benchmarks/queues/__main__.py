"""Benchmark of job queues: ./scripts/bench queues [--quick] [--rounds N]

A producer enqueues a batch of jobs with varying orders, and then checks each result. A job has one
step. The CPU time includes the producer, the workers and PostgreSQL, which flushes each commit.
`./scripts/bench workflows` describes how to install DBOS.

Each system reads lines of the form `MODE 1 BATCH MILLISECONDS`, runs batches until the time is
over, and replies with the number of jobs and the microseconds that they took. MODE is `tenants` for
a limit of 2 for each of 50 tenants, and otherwise selects one limit of 64.
"""

import sys
from contextlib import ExitStack
from pathlib import Path

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.workflows.__main__ import Placement, table
from scripts.benchmarks.workflows.systems import (
    SYSTEMS,
    System,
    Task,
    available,
    peer_command,
    running,
    take_turns,
)
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SECONDS = 2.0
BATCH = 500

TASKS = (
    Task("One limit of 64", "limit", 1, BATCH),
    Task("A limit of 2 for each of 50 tenants", "tenants", 1, BATCH),
)
COMPARISON = Placement("", TASKS, SYSTEMS["postgres"], (SYSTEMS["dbos"],), (SYSTEMS["sqlite"],))


def _command(system: System, location: str) -> list[str]:
    if system.packages:
        return peer_command(str(__package__), system, location)
    return [sys.executable, "-m", "meshc", "run", str(Path(__file__).with_name("queues.mpl"))]


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser(
        "queues",
        "Compare job queues with DBOS. Results are medians over the rounds, and a run is one job.",
        "a tenth of the time and of the jobs",
    )
    names = [system.name for system in COMPARISON.systems]
    parser.add_argument(
        "--system", choices=names, action="append", help="measure only this system (repeatable)"
    )
    options = parser.options(arguments)
    systems, versions = available(SYSTEMS[name] for name in options.system or names)
    print(setting(options.rounds, versions), flush=True)
    divisor = 10 if options.quick else 1
    try:
        with ExitStack() as stack:
            measures = {each: stack.enter_context(running(each, _command)) for each in systems}
            for task in TASKS:
                sized = task._replace(callers=BATCH // divisor)
                results = {task: take_turns(measures, sized, options.rounds, SECONDS / divisor)}
                show = markdown if options.markdown else text
                print(f"\n{show(table(COMPARISON, task, results))}", flush=True)
    except (Failed, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    return 0 if systems else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
