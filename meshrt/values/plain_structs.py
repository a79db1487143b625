"""Structs whose fields C code hashes and compares. They are keys of a table's dict as they are, which is in use while
this code runs: so this module does not allow pre-emption."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any


def compare_plainly(cls: Any, fields: Callable[[Any], object]) -> None:
    """Let the values of a class be equal, and hashed, by what `fields` gives."""
    cls.__eq__ = lambda self, other: other.__class__ is cls and fields(self) == fields(other)
    cls.__hash__ = lambda self: hash(fields(self))
