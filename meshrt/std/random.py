"""`Random`: pseudorandom numbers (Mersenne Twister) that are not suitable for secrets.

Use `Crypto` for secure random data. A process that calls `Random.seed` gets its own generator, so
other processes do not affect its sequence. All other processes share one generator.

`Random.next_int` is a separate, pure generator, whose state the caller passes along.
"""

import os
import sys
from _random import Random
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Panic, Range, Some, Variant, wrap

__mesh_preemptible__ = True

# The constants of xorshift64*. The state 0 would never change, so another one replaces it.
_MASK = 2**64 - 1
_MULTIPLIER = 2685821657736338717
_STATE_FOR_ZERO = 0x9E3779B97F4A7C15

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


@mesh("Random.seed", "(Int) -> Int")
def seed(number: int) -> int:
    """Seed the generator of the calling process, so that its sequence is the same in every run.

    Returns a state for `Random.next_int`, which is `number` unless that is 0. Where `()` is
    expected, the call returns that instead.

    Example: Random.seed(1)
    """
    seed_process(number)
    return number or wrap(_STATE_FOR_ZERO)


def seed_process(number: int) -> None:
    """Create a generator for the running process. This is `Random.seed` without its result."""
    process = _running()
    if process is not None and process not in _seeded:
        process.at_exit(_seeded.pop)
    # `Random` would ignore the sign of a negative seed.
    _seeded[process] = Random(number % 2**64)


@mesh("Random.next_int", "(Int, Int, Int) -> (Int, Int)")
def next_int(state: int, low: int, high: int) -> tuple[int, int]:
    """Return the next state, and an Int from `low` to `high`, inclusive.

    The result depends only on the arguments. The algorithm is xorshift64* (Vigna, 2016), and any
    Int is a valid state. Panics if `low` is greater than `high`.

    Example: Random.next_int(42, 7, 7)  # => (1409286176, 7)
    """
    if low > high:
        raise Panic(f"Random.next_int: the minimum {low} is greater than the maximum {high}")
    state = state & _MASK or _STATE_FOR_ZERO
    state ^= state >> 12
    state ^= state << 25 & _MASK
    state ^= state >> 27
    return wrap(state), low + (state * _MULTIPLIER & _MASK) % (high - low + 1)


@mesh("Random.next_unit_ppm", "(Int) -> (Int, Int)")
def next_unit_ppm(state: int) -> tuple[int, int]:
    """Return the next state, and an Int from 0 to 999,999, like `Random.next_int`.

    Example: let (state, parts_per_million) = Random.next_unit_ppm(42)
    """
    return next_int(state, 0, 999_999)
