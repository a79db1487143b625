"""Values that C code hashes, compares and orders as the language does: Ints, Strings, Bools, and
tuples of such. All others may be NaN somewhere, or have an order or equality of the program's
own."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Sequence
    from typing import Any

__mesh_preemptible__ = True

_LEAVES = frozenset({int, str, bool})


def is_plain(value: Any) -> bool:
    """Whether it is such a value."""
    if value.__class__ is not tuple:
        return value.__class__ in _LEAVES
    for part in value:  # noqa: SIM110 - a generator takes twice as long
        if part.__class__ not in _LEAVES and not is_plain(part):
            return False
    return True


def are_plain(values: Sequence[Any]) -> bool:
    """Whether the values, which are of one static type, are such; not if there are none."""
    return bool(values) and (values[0].__class__ in _LEAVES or is_plain(values[0]))
