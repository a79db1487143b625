"""Memory estimation by sampling."""

import sys
from collections import deque
from collections.abc import Callable
from itertools import count

import pytest
import trio

from meshrt.process.observe import memory
from meshrt.process.observe.memory import Meter

COUNT = 20_000
TEXT = sys.getsizeof("x" * 500)


def measured(value: object) -> tuple[int, int]:
    """Return the estimate, and the number of objects that were visited."""
    seen: dict[int, object] = {}
    return trio.run(Meter(600).size, [value], seen), len(seen)


@pytest.mark.parametrize("collection", [list, tuple, deque, set, dict.fromkeys])
def test_large_collection_is_estimated_from_a_sample(collection: Callable[..., object]) -> None:
    value = collection(f"{number:500}" for number in range(COUNT))
    size, visited = measured(value)
    assert size == pytest.approx(COUNT * TEXT + sys.getsizeof(value), rel=0.05)
    assert visited < 500


def test_nested_records_are_estimated_from_a_sample() -> None:
    value = [[(0, f"{row}{column}".ljust(500)) for column in range(100)] for row in range(200)]
    size, visited = measured(value)
    assert size == pytest.approx(COUNT * (TEXT + sys.getsizeof((0, 0)) + 8), rel=0.1)
    assert visited < 5000


def test_value_that_all_elements_share_is_counted_once() -> None:
    shared = "x" * 5_000_000
    assert 5_000_000 < measured([(shared, str(number)) for number in range(COUNT)])[0] < 9_000_000


def test_failing_python_object_and_cycle_are_measured() -> None:
    class Hostile:
        def __sizeof__(self) -> int:
            raise RuntimeError

    value: list[object] = [Hostile()]
    value.append(value)
    assert measured(value) == (sys.getsizeof(value), 2)


def test_long_chain_lets_other_tasks_run_and_stops_at_the_timeout(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    ticks = count()
    monkeypatch.setattr(memory, "monotonic", lambda: next(ticks) / 1000)
    chain: object = None
    for _ in range(2000):
        chain = (chain,)
    seen: dict[int, object] = {}
    progress = set()

    async def watch() -> None:
        while True:
            progress.add(len(seen))
            await trio.lowlevel.checkpoint()

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(watch)
            await Meter(0.5).size([chain], seen)
            nursery.cancel_scope.cancel()

    trio.run(main)
    assert len(progress) > 10 and len(seen) < 500
