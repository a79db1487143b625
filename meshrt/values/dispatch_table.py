"""Method dispatch tables, keyed by the class of the receiver."""

from __future__ import annotations

from meshrt.values.panic import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any


class ByClass(dict[type, "Callable[..., Any]"]):
    """A dispatch table in which subclasses inherit the entry of their base class.

    A subclass is cached on its first lookup, so that later lookups are ordinary dict hits.
    """

    _deferred: tuple[tuple[Callable[[], type], Callable[..., Any]], ...] = ()

    def defer(self, find_class: Callable[[], type], method: Callable[..., Any]) -> None:
        """Add an entry for a Python class, which is imported only when a lookup fails."""
        self._deferred += ((find_class, method),)

    def __missing__(self, cls: type) -> Callable[..., Any]:
        for find_class, method in self._deferred:
            try:
                self[find_class()] = method
            except Panic:
                # The package is not installed, so the receiver is not one of its objects.
                continue
        for base in cls.__mro__:
            if base in self:
                method = self[cls] = self[base]
                return method
        raise KeyError(cls)
