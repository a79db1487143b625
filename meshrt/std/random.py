"""`Random`: pseudorandom numbers (Mersenne Twister) that are not suitable for secrets.

Use `Crypto` for secure random data. A process that calls `Random.seed` gets its own generator, so
other processes do not affect its sequence. All other processes share one generator.
"""

import os
import sys
from _random import Random
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Panic, Range, Some, Variant

__mesh_preemptible__ = True

_shared = Random()
# Without reseeding, a forked OS process would repeat its parent's sequence.
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_shared.seed)
# Generators of the processes that called `seed`. The key is None in a program without processes.
_seeded: dict[Any, Random] = {}


def _generator() -> Random:
    return _seeded.get(_running(), _shared) if _seeded else _shared


def _running() -> Any:
    """Return the running process, or None in a program without processes."""
    scheduler = sys.modules.get("meshrt.process.core.scheduler")
    return None if scheduler is None else scheduler.scheduler.running


def _below(generator: Random, limit: int) -> int:
    """Return a uniformly distributed integer in `range(limit)`."""
    bits = (limit - 1).bit_length()
    number = generator.getrandbits(bits)
    while number >= limit:
        number = generator.getrandbits(bits)
    return number


@mesh("Random.int", "(Range) -> Int")
def integer(numbers: Range) -> int:
    """Return a uniformly distributed Int from a range, which excludes its end.

    For example, `Random.int(1..7)` rolls a die. Panics if the range is empty.

    Example: let die = Random.int(1..7)
    """
    if not numbers:
        raise Panic(f"Random.int: {numbers.start}..{numbers.stop} is empty")
    return numbers.start + _below(_generator(), numbers.stop - numbers.start)


@mesh("Random.float", "() -> Float")
def real() -> float:
    """Return a uniformly distributed Float that is at least 0 and less than 1.

    Example: let angle = Random.float() * 360.0
    """
    return _generator().random()


@mesh("Random.pick", "(List<T>) -> Option<T>")
def pick(items: List) -> Variant:
    """Return a random element of a list, or `None` if the list is empty.

    Example: let drink = Random.pick(["tea", "coffee"])
    """
    if not items:
        return NONE
    return Some(items.items[items.start + _below(_generator(), len(items))])


@mesh("Random.shuffle", "(List<T>) -> List<T>")
def shuffle(items: List) -> List:
    """Return the elements in random order.

    Example: let turn_order = Random.shuffle(["ada", "bob", "eve"])
    """
    generator = _generator()
    mixed = items.to_python()
    for last in range(len(mixed) - 1, 0, -1):
        at = _below(generator, last + 1)
        mixed[last], mixed[at] = mixed[at], mixed[last]
    return List.adopt(mixed)


@mesh("Random.seed", "(Int) -> ()")
def seed(number: int) -> None:
    """Seed the generator of the calling process, so that its sequence is the same in every run.

    Example: Random.seed(1)
    """
    process = _running()
    if process is not None and process not in _seeded:
        process.at_exit(_seeded.pop)
    # `Random` would ignore the sign of a negative seed.
    _seeded[process] = Random(number % 2**64)
