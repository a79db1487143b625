"""`Random`: numbers by chance (Mersenne Twister). Not for secrets: those are `Crypto`'s.

A process that has called `Random.seed` has a generator of its own, so that others do not change
what it gets; all others share one.
"""

from __future__ import annotations

import os
import sys
from _random import Random

from meshrt.library import mesh
from meshrt.values import NONE, List, Panic, Range, Some, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

__mesh_preemptible__ = True

_shared = Random()
# A process of the operating system that divides itself would go on with the same numbers in both.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_shared.seed)
# By the process that has called `seed`; by None in a program without processes.
_seeded: dict[Any, Random] = {}


def _generator() -> Random:
    return _seeded.get(_running(), _shared) if _seeded else _shared


def _running() -> Any:
    """The running process; None in a program that has none."""
    scheduler = sys.modules.get("meshrt.process.core.scheduler")
    return None if scheduler is None else scheduler.scheduler.running


def _below(generator: Random, limit: int) -> int:
    """A number from 0 up to, not including, `limit`, each as likely as the others."""
    bits = (limit - 1).bit_length()
    number = generator.getrandbits(bits)
    while number >= limit:
        number = generator.getrandbits(bits)
    return number


@mesh("Random.int", "(Range) -> Int")
def integer(numbers: Range) -> int:
    """One of the numbers of a range, which does not include its end: a die is `Random.int(1..7)`.
    Panics if the range is empty.

    Example: Random.int(3..4) == 3
    """
    if not numbers:
        raise Panic(f"Random.int: {numbers.start}..{numbers.stop} is empty")
    return numbers.start + _below(_generator(), numbers.stop - numbers.start)


@mesh("Random.float", "() -> Float")
def real() -> float:
    """A number from 0 up to, not including, 1.

    Example: Random.float() < 1.0
    """
    return _generator().random()


@mesh("Random.pick", "(List<T>) -> Option<T>")
def pick(items: List) -> Variant:
    """One of the elements; None of an empty list.

    Example: Random.pick(["tea"]) == Some("tea")
    """
    if not items:
        return NONE
    return Some(items.items[items.start + _below(_generator(), len(items))])


@mesh("Random.shuffle", "(List<T>) -> List<T>")
def shuffle(items: List) -> List:
    """The elements in any order.

    Example: Random.shuffle([1, 2, 3]).sort() == [1, 2, 3]
    """
    generator = _generator()
    mixed = items.to_python()
    for last in range(len(mixed) - 1, 0, -1):
        at = _below(generator, last + 1)
        mixed[last], mixed[at] = mixed[at], mixed[last]
    return List.adopt(mixed)


@mesh("Random.seed", "(Int) -> ()")
def seed(number: int) -> None:
    """From now on the calling process gets the same numbers in every run.

    Example: Random.seed(1) == ()
    """
    process = _running()
    if process is not None and process not in _seeded:
        process.at_exit(_seeded.pop)
    # Of a negative number `Random` takes the absolute value.
    _seeded[process] = Random(number % 2**64)
