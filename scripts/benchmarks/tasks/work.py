"""The tasks, the inputs and the clock that all systems in `bench tasks` share."""

from collections.abc import Callable, Sequence
from time import perf_counter, thread_time
from typing import Any

import numpy as np

ARRAY_BYTES = 10_000_000
TASK_SECONDS = 0.01


def empty(number: int) -> int:
    """Return twice the number."""
    return 2 * number


def compute(number: int) -> int:
    """Return twice the number after `TASK_SECONDS` of CPU time."""
    end = thread_time() + TASK_SECONDS
    while thread_time() < end:
        sum(range(2000))
    return 2 * number


def scale(array: np.ndarray) -> np.ndarray:
    """Return twice the array."""
    return 2 * array


TASKS: dict[str, Callable[[Any], Any]] = {
    "empty": empty,
    "empty-python": empty,
    "compute": compute,
    "arrays": scale,
}


class Batch:
    """The inputs of one measurement, which all differ. Creating the batch starts the clock."""

    def __init__(self, workload: str, count: int) -> None:
        self.items: list[Any] = list(range(count))
        if workload == "arrays":
            random = np.random.default_rng()
            self.items = [random.random(ARRAY_BYTES // 8) for _ in range(count)]
        self._began = perf_counter()

    def rate(self, results: Sequence[Any]) -> float:
        """Return the tasks per second so far. Raises `ValueError` if a result is wrong."""
        seconds = perf_counter() - self._began
        for item, result in zip(self.items, results, strict=True):
            if not np.array_equal(result, 2 * item):
                raise ValueError("a task has returned a wrong result")
        return len(results) / seconds
