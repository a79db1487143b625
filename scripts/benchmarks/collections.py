"""Benchmark of Mesh's immutable collections against Python's mutable ones.

    ./scripts/bench collections [--quick] [--rounds N]

Common operations (`scripts/benchmarks/collections.mpl`, compiled as by `meshc run`) are compared
with the idiomatic Python equivalents. The two versions run alternately in this process. Each round
yields a ratio of CPU time per element, and the table shows the medians.

`growth` is Mesh's time per element at 100,000 elements divided by that at 10,000. It is 1 if the
total time is linear.
"""

import argparse
import gc
import platform
import statistics
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from time import process_time
from typing import Any

from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from meshrt.system.loading.loader import install

PROGRAM = Path(__file__).with_suffix(".mpl")
SIZE = 100_000
QUICK = 1_000

Run = Callable[[Any], Any]

# ---------------------------------------------------------------- Python baselines


def append(n: int) -> list[int]:
    items = []
    for i in range(n):
        items.append(i)
    return items


def put(n: int) -> dict[int, int]:
    table = {}
    for i in range(n):
        table[i] = i
    return table


def put_text(n: int) -> dict[str, int]:
    table = {}
    for i in range(n):
        table[f"key{i}"] = i
    return table


def total(items: list[int]) -> int:
    result = 0
    for item in items:
        result += item
    return result


def newest(items: list[int]) -> list[int]:
    changed = items[::-1]
    for i in range(len(items)):
        changed[-1] += i
    return changed[::-1]


def stack(items: list[int]) -> int:
    left = items[::-1]
    while len(left) > 1:
        left.append(left.pop() + left.pop())
    return left[0]


def branches(items: list[int]) -> int:
    pairs = [(item, items) for item in items]
    result = 0
    for first, _ in pairs:
        result += first
    return result


def pipeline(items: list[int]) -> int:
    tripled = [n * 3 for n in items]
    even = [n for n in tripled if n % 2 == 0]
    result = 0
    for n in even:
        result += n
    return result


def text(n: int) -> int:
    result = ""
    for i in range(n):
        result += f"{i},"
    return len(result)


def numbers(n: int) -> list[int]:
    return list(range(n))


# ---------------------------------------------------------------- measurement


@dataclass(frozen=True)
class Task:
    """An operation to benchmark.

    Attributes:
        title: The row label.
        python: The baseline. The Mesh function has the same name.
        of_list: Whether the argument is a list of numbers instead of an element count.
    """

    title: str
    python: Run
    of_list: bool = False


TASKS = (
    Task("List.append", append),
    Task("Map.put, Int keys", put),
    Task("Map.put, String keys", put_text),
    Task("sum with head :: tail", total, of_list=True),
    Task("replace the head", newest, of_list=True),
    Task("pop two, push one", stack, of_list=True),
    Task("lists with a shared tail", branches, of_list=True),
    Task("map |> filter |> reduce", pipeline, of_list=True),
    Task("string concatenation", text),
)


@dataclass(frozen=True)
class Outcome:
    """The result of a task: nanoseconds per element, the median ratio and the growth factor."""

    mesh: float
    python: float
    ratio: float
    growth: float


def load() -> dict[str, Run]:
    """Compile the Mesh program and return its functions by name."""
    install(compile_program(discover(str(PROGRAM)))[0].codes)
    module = __import__("mesh.main", fromlist=["main"])
    return vars(module)


def nanoseconds(run: Run, argument: object, size: int) -> float:
    """Return the CPU time of one call, in nanoseconds per element."""
    gc.collect()
    start = process_time()
    run(argument)
    return (process_time() - start) * 1e9 / size


def same(mesh: Any, python: Any) -> bool:
    """Return whether the Mesh and Python results are equal, including their order."""
    if isinstance(python, list):
        return list(mesh) == python
    if isinstance(python, dict):
        return list(mesh.items()) == list(python.items())
    return bool(mesh == python)


def compare(task: Task, functions: dict[str, Run], size: int, rounds: int) -> Outcome:
    """Time both versions at `size` elements, and Mesh also at a tenth of that."""
    mesh = functions[task.python.__name__]

    def arguments(count: int) -> tuple[Any, Any]:
        return (functions["numbers"](count), numbers(count)) if task.of_list else (count, count)

    of_mesh, of_python = arguments(size)
    of_tenth = arguments(size // 10)[0]
    assert same(mesh(of_mesh), task.python(of_python)), task.title
    times: list[tuple[float, float, float]] = []
    for number in range(rounds):
        measured = [
            (mesh, of_mesh, size),
            (task.python, of_python, size),
            (mesh, of_tenth, size // 10),
        ]
        order = [0, 1, 2] if number % 2 else [2, 1, 0]
        found = {at: nanoseconds(*measured[at]) for at in order}
        times.append((found[0], found[1], found[2]))
    return Outcome(
        statistics.median(large for large, _, _ in times),
        statistics.median(python for _, python, _ in times),
        statistics.median(large / max(python, 1e-9) for large, python, _ in times),
        statistics.median(large / max(small, 1e-9) for large, _, small in times),
    )


def row(task: Task, outcome: Outcome) -> str:
    """Format one row of the results table."""
    return (
        f"{task.title:30}{outcome.mesh:>9.0f}{outcome.python:>11.0f}"
        f"{outcome.ratio:>8.2f}{outcome.growth:>9.2f}"
    )


def main(arguments: list[str]) -> int:
    """Benchmark all tasks and print the results."""
    parser = argparse.ArgumentParser(
        prog="bench collections",
        description="Compare the CPU time per element of Mesh and Python collections. "
        "Results are medians over the rounds.",
    )
    parser.add_argument("--quick", action="store_true", help=f"{QUICK} elements, three rounds")
    parser.add_argument(
        "--rounds", type=int, metavar="N", help="number of rounds (default: 15, or 3 with --quick)"
    )
    options = parser.parse_args(arguments)
    rounds = options.rounds if options.rounds is not None else 3 if options.quick else 15
    if rounds < 1:
        parser.error("--rounds must be at least 1")
    size = QUICK if options.quick else SIZE
    print(
        f"{platform.python_implementation()} {platform.python_version()}, "
        f"{platform.system()} {platform.machine()}; {size:,} elements; {rounds} rounds",
        flush=True,
    )
    print(f"{'':30}{'Mesh ns':>9}{'Python ns':>11}{'ratio':>8}{'growth':>9}")
    functions = load()
    for task in TASKS:
        print(row(task, compare(task, functions, size, rounds)), flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
