"""Python baselines for the multicore benchmark.

    python -m scripts.benchmarks.cores.peers METHOD STEPS ITEMS [warm]

Prints the time for the whole batch in microseconds.
"""

import os
import sys
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from time import perf_counter


def spin(steps: int) -> int:
    """Run one work item, a CPU-bound loop of `steps` iterations."""
    found = 7
    while steps:
        found = (found * 31 + steps) % 1000003
        steps -= 1
    return found


def _none() -> Callable[[list[int]], list[int]]:
    return lambda pieces: [spin(steps) for steps in pieces]


def _executor() -> Callable[[list[int]], list[int]]:
    cores = len(os.sched_getaffinity(0))
    executor = ProcessPoolExecutor(cores)
    return lambda pieces: list(
        executor.map(spin, pieces, chunksize=max(1, len(pieces) // (16 * cores)))
    )


def _joblib() -> Callable[[list[int]], list[int]]:
    from joblib import Parallel, delayed

    parallel = Parallel(n_jobs=len(os.sched_getaffinity(0)))
    return lambda pieces: list(parallel(delayed(spin)(steps) for steps in pieces))


WAYS = {"none": _none, "executor": _executor, "joblib": _joblib}


def main(way: str, steps: int, count: int, warm: bool) -> None:
    """Run the batch and print its duration."""
    run = None if not warm else WAYS[way]()
    if run is not None:
        run([20000] * 150)
    began = perf_counter()
    # A cold run includes the time to start the workers.
    run = run or WAYS[way]()
    assert len(run([steps] * count)) == count
    print(round((perf_counter() - began) * 1e6))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4:] == ["warm"])
