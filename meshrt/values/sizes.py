"""Size checks that stop at their limit, so that a huge value is not encoded to measure it."""

from collections.abc import Iterator
from itertools import islice
from math import inf
from typing import Any, Final

from meshrt.values.containers import container_of

__mesh_preemptible__ = True

WORD: Final = 8
"""The `nominal_size` of a value without data or parts."""

# The number of parts from which the size of a collection is estimated.
_SAMPLE: Final = 8


def exceeds(value: object, limit: int) -> bool:
    """Return True only if the term and the JSON of `value` have more than `limit` bytes.

    The check counts a byte for each leaf and each character, so a value may be several times as
    large and still pass. It visits at most `limit` leaves.
    """
    return _count(value, limit, None) > limit


def seems_to_exceed(value: object, limit: int) -> bool:
    """Estimate the result of `exceeds` from the first items of each collection."""
    return _count(value, limit, _SAMPLE) > limit


def nominal_size(value: object, limit: float = inf) -> int:
    """Return the size of `value` in bytes, or any number above `limit` if it is larger.

    The value and each of its parts count a word. A string adds its length in UTF-8, and bytes add
    their length. The result does not depend on how Python represents the value.
    """
    size = 0
    pending: list[Iterator[object]] = [iter((value,))]
    while pending and size <= limit:
        for part in pending[-1]:
            size += WORD
            if isinstance(part, str) and not part.isascii() and len(part) <= limit:
                size += len(part.encode(errors="surrogatepass"))
            elif isinstance(part, str | bytes):
                size += len(part)
            elif (container := container_of(part.__class__)) is not None:
                pending.append(iter(container.parts(part)))
                break
            if size > limit:
                break
        else:
            pending.pop()
    return size


def _count(value: object, limit: int, sample: int | None) -> float:
    size = 0.0
    # Each part represents `weight` parts of the value.
    pending: list[tuple[Iterator[Any], float]] = [(iter((value,)), 1.0)]
    while pending and size <= limit:
        parts, weight = pending[-1]
        for part in parts:
            cls = part.__class__
            if cls is str or cls is bytes:
                size += weight * (len(part) + 1)
            elif cls is int or (container := container_of(cls)) is None:
                size += weight
            else:
                inner = iter(container.parts(part))
                if sample and container.item_size:
                    inner = islice(inner, sample)
                    weight *= max(1, container.item_size * len(part) / sample)
                pending.append((inner, weight))
                break
            if size > limit:
                break
        else:
            pending.pop()
    return size
