"""Benchmark of calls from Python to Mesh.

    python -m scripts.benchmarks.python.from_python ROUNDS CALLS

Prints each measurement's name and its nanoseconds per call.
"""

import importlib
import sys
from collections.abc import Callable
from pathlib import Path
from time import perf_counter_ns

import meshc.importer
from meshrt.python import run


def _measured(name: str, count: int, function: Callable[[], object]) -> None:
    start = perf_counter_ns()
    for _ in range(count):
        function()
    print(name, (perf_counter_ns() - start) / count)


def main(arguments: list[str]) -> None:
    """Run both measurements once per round."""
    rounds, calls = map(int, arguments)
    meshc.importer.install(Path(__file__).with_name("called.mpl"))
    called = importlib.import_module("called")

    def work() -> None:
        counter = called.Counter.start()
        for _ in range(rounds):
            _measured("called", calls, lambda: called.root(2.0))
            _measured("service", max(calls // 100, 1), lambda: counter.add(1))

    run(work)


if __name__ == "__main__":
    main(sys.argv[1:])
