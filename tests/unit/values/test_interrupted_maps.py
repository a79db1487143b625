"""`KeyboardInterrupt` during an operation on a map whose versions share one dict."""

import sys
from collections.abc import Callable
from itertools import count
from typing import Any

import pytest

from meshrt.values import Map, Some


def is_interrupted(action: Callable[[Map], object], table: Map, point: int) -> bool:
    """Run `action(table)`, interrupting it at the `point`-th opportunity for a signal handler.

    Return False if the action finished before that point.
    """
    points = count()

    def hook(_frame: object, event: str, _argument: object) -> None:
        if event in ("call", "c_return") and next(points) == point:
            raise KeyboardInterrupt

    try:
        sys.setprofile(hook)
        action(table)
    except KeyboardInterrupt:
        return True
    finally:
        sys.setprofile(None)
    return False


@pytest.mark.parametrize("key", [int, Some], ids=["hashed in C", "hashed in Python"])
def test_an_interrupt_does_not_damage_an_older_version(key: Callable[[int], Any]) -> None:
    pairs = [(key(n), n) for n in range(14)]

    def change_and_read(table: Map) -> None:
        table.put(key(20), 0).put(key(21), 0).delete(key(3)).put(key(3), 0)
        table.pairs()

    for point in count():
        table = Map.from_pairs(pairs)
        if not is_interrupted(change_and_read, table, point):
            break
        assert table.pairs() == pairs
        # After a lost claim, every read would work on a new copy.
        assert table.ordered_entries() is table.entries
    assert point > 20
