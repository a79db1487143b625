"""Benchmark of large entities: ./scripts/bench states [--quick] [--rounds N] [--store NAME]

One caller edits an entity with 10 items and larger ones in turn. An item has about 90 bytes, except
in the map of numbers. A new program then activates the largest entities.

The CPU time is that of all OS processes, including the store's. Measuring it needs Linux.
"""

import os
import subprocess
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from typing import NamedTuple

from scripts.benchmarks.entities.__main__ import STORES, Store, read_line, store_factory
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting
from scripts.benchmarks.remote.sides import Failed
from tests.support.conda_forge import Missing
from tests.support.cpu_time import cpu_seconds
from tests.support.postgres import databases

PROGRAM = Path(__file__).with_name("states.mpl")
SIZES = (10, 5000, 100_000, 600_000)
EDITS = 1000

KINDS = {
    "put": "`Map.put`",
    "move": "`Map.delete` and `Map.put`",
    "slide": "`List.append` and `List.drop`",
    "replace": "`List.set`",
    "add": "`Map.put` of a number",
}


class Answer(NamedTuple):
    """The number that the program has printed for a command, and the CPU seconds that it took."""

    number: int
    cpu: float


class Program(NamedTuple):
    """A running `states.mpl`."""

    process: subprocess.Popen[str]
    store: Store

    def ask(self, *words: object) -> Answer:
        """Run a command. Raises `Failed`."""
        before = cpu_seconds(self.process.pid, *self.store.pids)
        print(*words, file=self.process.stdin, flush=True)
        number = int(read_line(self.process))
        return Answer(number, cpu_seconds(self.process.pid, *self.store.pids) - before)


@contextmanager
def running(store: Store) -> Iterator[Program]:
    """Start the program, and wait until it has used its store."""
    command = [sys.executable, "-m", "meshc", "run", str(PROGRAM)]
    # All of the entities stay in memory.
    environment = os.environ | {"MESH_STORE": store.url, "MESH_ENTITIES_MAX_MB": "512"}
    pipe = subprocess.PIPE
    with subprocess.Popen(
        command, env=environment, stdin=pipe, stdout=pipe, stderr=pipe, text=True
    ) as process:
        program = Program(process, store)
        program.ask("list", 1)
        yield program


def edit_table(
    program: Program, title: str, sizes: Sequence[int], edits: int, rounds: int
) -> list[list[str]]:
    """Return a header, and for each kind of edit its time at the first size and the ratios."""
    lines = [[title, f"CPU µs at {sizes[0]}", *(f"÷ at {size:,}" for size in sizes[1:])]]
    for kind, name in KINDS.items():
        for size in sizes:
            program.ask(kind, size, 0, 20)
        firsts = range(edits, edits * (rounds + 1), edits)
        times = [[program.ask(kind, size, n, edits).cpu for size in sizes] for n in firsts]
        # The clock has ticks of 10 ms.
        ratios = zip(
            *([time / max(row[0], 0.01) for time in row[1:]] for row in times), strict=True
        )
        base = median(row[0] for row in times) * 1e6 / edits
        lines.append([name, f"{base:,.0f}", *(f"{median(each):.2f}" for each in ratios)])
    return lines


def activation_table(store: Store, sizes: Sequence[int]) -> list[list[str]]:
    """Return a header, and the cost of the first call of each large entity in a new program."""
    lines = [["Activation", "CPU µs per item", "Longest pause, ms"]]
    for kind in ("map", "list"):
        for size in sizes:
            with running(store) as program:
                pause, cpu = program.ask(kind, size)
            lines.append([f"{kind} of {size:,}", f"{cpu * 1e6 / size:.1f}", f"{pause}"])
    return lines


def main(arguments: list[str]) -> int:
    """Run the benchmark."""
    parser = Parser(
        "states",
        "Compare an edit of a large entity with one of 10 items, and time its activation. "
        "Results are medians over the rounds.",
        "at most 100,000 items",
    )
    parser.add_argument("--store", choices=STORES, help="measure only this store")
    options = parser.options(arguments)
    sizes = SIZES[:3] if options.quick else SIZES
    render = markdown if options.markdown else text
    print(setting(options.rounds), flush=True)
    try:
        for kind in [options.store] if options.store else STORES:
            with store_factory(kind) as empty_store, empty_store() as store:
                with running(store) as program:
                    lines = edit_table(program, STORES[kind], sizes, EDITS, options.rounds)
                print(f"\n{render(lines)}", flush=True)
                print(f"\n{render(activation_table(store, sizes[2:]))}", flush=True)
    except (Failed, Missing, databases.Unavailable) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
