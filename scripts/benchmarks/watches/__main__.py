"""Benchmark of watches: ./scripts/bench watches [--quick] [--rounds N] [--system NAME]

A board of cards runs on one Mesh node, as a sharded service and as an entity on PostgreSQL. It also
runs in FastAPI on uvicorn, with Redis from conda-forge. Both stores flush each write to disk. Edits
are POST requests, and watchers are WebSockets without compression that appear in the presence.

An edit moves or rewrites a random card of 1 to 60 words. The watchers apply and check every
message. Each edit waits for the previous one, so no watcher skips a value, and the latency includes
the client's time to read all sockets. Mesh pings a watcher every 30 seconds, and uvicorn every 20.

The CPU time and the memory are those of the server and its store. Measuring them needs Linux.
"""

import resource
import sys
from collections import defaultdict
from collections.abc import Sequence
from contextlib import ExitStack, closing
from statistics import median

from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.watches.browsers import Board
from scripts.benchmarks.watches.measurements import (
    ENTITY,
    FASTAPI,
    SHARDED,
    edit_cost,
    idle_cost,
    serving,
    write_cost,
)
from scripts.benchmarks.workflows.systems import System, available
from tests.support.conda_forge import Missing
from tests.support.postgres import databases

SYSTEMS = (SHARDED, ENTITY, FASTAPI)

CARDS = (10, 5000)
WATCHERS = 100
EDITS = 200

WRITERS = 32
EDITS_PER_WRITER = 100

IDLE_WATCHERS = 10_000
# The watchers of each board, by the name of the part.
IDLE_PARTS = {"idle": 10, "idle-alone": 1}
# This is a multiple of the intervals of all pings, which come in bursts.
IDLE_SECONDS = 60.0

EDIT_COLUMNS = ("CPU ms/edit", "ms to the last watcher", "bytes/watcher")
WRITE_COLUMNS = ("CPU ms/edit", "edits/s")
IDLE_COLUMNS = ("% of a core", "MB")

Results = dict[tuple[str, System], list[Sequence[float]]]
"""The figures of each round, by workload and system."""


def table(title: str, columns: Sequence[str], results: Results) -> list[list[str]]:
    """Return a header and rows of medians, each with its ratio to the median of FastAPI."""
    medians = {key: [*map(median, zip(*rounds, strict=True))] for key, rounds in results.items()}
    lines = [[title, "system", *(cell for column in columns for cell in (column, "÷ FastAPI"))]]
    for (workload, system), figures in medians.items():
        baseline = medians.get((workload, FASTAPI)) if system != FASTAPI else None
        line = [workload, system.title]
        for at, figure in enumerate(figures):
            ratio = f"{figure / baseline[at]:.2f}" if baseline and baseline[at] else ""
            line += [f"{figure:,.{2 if 0 < figure < 1 else 1}f}", ratio]
        lines.append(line)
    return lines


def _edits(systems: Sequence[System], rounds: int, count: int) -> Results:
    results: Results = defaultdict(list)
    with ExitStack() as stack:
        servers = [stack.enter_context(serving(system)) for system in systems]
        for cards in CARDS:
            for number in range(rounds):
                for server in servers:
                    # Watchers that waited for their next turn would not answer pings.
                    with closing(Board(server.port, f"{cards}-{number}", cards)) as board:
                        board.join(WATCHERS)
                        board.edit(count // 10, seed=rounds)
                        cost = edit_cost(server, board, count, seed=number)
                    results[f"{cards:,} cards", server.system].append(cost)
    return results


def _writes(systems: Sequence[System], rounds: int, count: int) -> Results:
    results: Results = defaultdict(list)
    cards = max(CARDS)
    with ExitStack() as stack:
        servers = [stack.enter_context(serving(system)) for system in systems]
        for number in range(rounds):
            for server in servers:
                with closing(Board(server.port, f"writers-{number}", cards)) as board:
                    board.edit_together(WRITERS, count // 10, seed=rounds)
                    cost = write_cost(server, board, WRITERS, count, seed=number)
                results[f"{cards:,} cards", server.system].append(cost)
    return results


def _idle(
    systems: Sequence[System], rounds: int, boards: int, watchers: int, seconds: float
) -> Results:
    results: Results = defaultdict(list)
    for _ in range(rounds):
        for system in systems:
            with serving(system) as server:
                cost = idle_cost(server, boards, watchers, seconds)
            results[f"{watchers} on each of {boards:,} boards", system].append(cost)
    return results


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser(
        "watches",
        "Compare a board with watchers in Mesh and in FastAPI with Redis. Results are medians over "
        "the rounds, and a ratio divides two medians. A round of idle watchers takes ten minutes.",
        "a tenth of the edits, the idle watchers and their time",
        rounds=3,
    )
    names, parts = [system.name for system in SYSTEMS], ["edits", "writers", *IDLE_PARTS]
    parser.add_argument(
        "--system", choices=names, action="append", help="measure only this system (repeatable)"
    )
    parser.add_argument(
        "--only", choices=parts, action="append", help="measure only this part (repeatable)"
    )
    options = parser.options(arguments)
    systems, versions = available(s for s in SYSTEMS if s.name in (options.system or names))
    if not systems:
        return 1
    print(setting(options.rounds, versions), flush=True)
    show = markdown if options.markdown else text
    scale = 10 if options.quick else 1
    # A watcher takes a file descriptor here, and one in the server, which inherits the limit.
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    try:
        for part in options.only or parts:
            if part == "edits":
                results = _edits(systems, options.rounds, EDITS // scale)
                lines = table(f"{WATCHERS} watchers", EDIT_COLUMNS, results)
            elif part == "writers":
                results = _writes(systems, options.rounds, EDITS_PER_WRITER // scale)
                lines = table(f"{WRITERS} writers", WRITE_COLUMNS, results)
            else:
                watchers = IDLE_PARTS[part]
                boards = IDLE_WATCHERS // scale // watchers
                results = _idle(systems, options.rounds, boards, watchers, IDLE_SECONDS / scale)
                lines = table("idle watchers", IDLE_COLUMNS, results)
            print(f"\n{show(lines)}", flush=True)
    except (Failed, Missing, OSError, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
