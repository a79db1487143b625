"""Benchmark of streams: ./scripts/bench streams [--quick] [--rounds N] [--system NAME]

The Python code of a step emits the tokens of an async generator, and a task reads and checks them.
Both systems do so in one OS process, so Mesh uses no worker. The CPU time includes the generator,
the reader and PostgreSQL. The method and the installation of DBOS are those of `./scripts/bench
workflows`.
"""

import sys
from contextlib import ExitStack
from statistics import median

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.workflows import systems
from scripts.benchmarks.workflows.systems import Result, System, Task
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SECONDS = 3.0

MESH = System("mesh", "Mesh", "postgres")
SYSTEMS = (MESH, systems.SYSTEMS["dbos"])

# `Task.steps` is the number of tokens of a run.
TASKS = (
    Task("500 tokens without a pause, 1 run", "direct", 500, 1),
    Task("100 tokens 10 ms apart, 1 run", "paced", 100, 1),
    Task("100 tokens 10 ms apart, 32 runs", "paced", 100, 32),
)


def command(system: System, location: str) -> list[str]:
    """Return the command that starts a system on the store at `location`."""
    if system.packages:
        return systems.peer_command(__package__, system, location)
    return [sys.executable, "-m", f"{__package__}.mesh_side"]


def comparison(task: Task, results: dict[System, list[Result]]) -> list[list[str]]:
    """Return a header and one row of medians for each system."""
    cpu = {system: median(r.cpu for r in rounds) / task.steps for system, rounds in results.items()}
    lines = [[task.title, "values/s", "CPU ms/value", "commits/value", "Mesh ÷ CPU"]]
    for system, rounds in results.items():
        rate = median(1000 * task.steps / r.time for r in rounds)
        commits = median(r.commits for r in rounds) / task.steps
        has_ratio = MESH in cpu and system != MESH and cpu[system]
        ratio = f"{cpu[MESH] / cpu[system]:.2f}" if has_ratio else ""
        lines.append([system.title, f"{rate:.0f}", f"{cpu[system]:.3f}", f"{commits:.3f}", ratio])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser("streams", "Compare the streams of workflows with DBOS.", "one run per caller")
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
    seconds = 0 if options.quick else SECONDS
    try:
        with ExitStack() as stack:
            measures = {s: stack.enter_context(systems.running(s, command)) for s in chosen}
            for task in TASKS:
                results = systems.take_turns(measures, task, options.rounds, seconds)
                print(f"\n{show(comparison(task, results))}", flush=True)
    except (Failed, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
