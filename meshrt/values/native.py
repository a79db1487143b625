"""Detection of native values, which Python hashes, compares and orders exactly as Mesh does.

These are Ints, Strings, Bools and tuples of native values. Any other value may contain NaN or have
a user-defined order or equality.
"""

lazy from collections.abc import Sequence
lazy from typing import Any

__mesh_preemptible__ = True

_LEAVES = frozenset({int, str, bool})


def is_plain(value: Any) -> bool:
    """Return whether `value` is native."""
    if value.__class__ is not tuple:
        return value.__class__ in _LEAVES
    for part in value:  # noqa: SIM110 - a generator takes twice as long
        if part.__class__ not in _LEAVES and not is_plain(part):
            return False
    return True


def are_plain(values: Sequence[Any]) -> bool:
    """Return whether `values`, all of the same static type, are native. False if it is empty."""
    return bool(values) and (values[0].__class__ in _LEAVES or is_plain(values[0]))
