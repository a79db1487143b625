"""Method dispatch tables, keyed by the class of the receiver."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any


class ByClass(dict[type, "Callable[..., Any]"]):
    """A dispatch table in which subclasses inherit the entry of their base class.

    A subclass is cached on its first lookup, so that later lookups are ordinary dict hits.
    """

    def __missing__(self, cls: type) -> Callable[..., Any]:
        for base in cls.__mro__[1:]:
            if base in self:
                method = self[cls] = self[base]
                return method
        raise KeyError(cls)
