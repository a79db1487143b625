"""Value previews for crash reports and observation: a bounded text, or only a name.

A preview stops reading its value at the limit, so its cost does not depend on the value's size. A
type's own `Debug` or `Display` takes precedence, because it may hide fields.
"""

from collections import deque
from collections.abc import Iterable
from itertools import chain, islice
from typing import Any, Final

from meshrt.process.core.pid import Pid
from meshrt.process.core.system_messages import content_of
from meshrt.system.redaction import abbreviate, redact_url
from meshrt.values import Atom, Variant
from meshrt.values.collections.dict_versions import DictVersion
from meshrt.values.containers import Container
from meshrt.values.printer import Printer

__mesh_preemptible__ = True

LIMIT: Final = 1000
"""The length of a message, of arguments or of a state in a crash report.

Limit (operating, characters): The text is truncated, and ends with `…`.
"""

UNAVAILABLE = sentinel("UNAVAILABLE")
"""A stand-in for a value that optimized code no longer holds in its ordinary form."""

_OUTLINE_LIMIT: Final = 4000
"""The length of a key's state in `meshc observe --show-values`.

Limit (operating, characters): The state is abbreviated.
"""

_STRING_LIMIT: Final = 200
"""The length of one string in `meshc observe --show-values`.

Limit (operating, characters): The string is abbreviated.
"""

_ITEM_LIMIT: Final = 10
"""The items of one collection in `meshc observe --show-values`.

Limit (operating, items): The others are only counted.
"""

_REORDER_LIMIT: Final = 10_000
"""The size of a map or a set whose first items `meshc observe --show-values` always shows.

Limit (operating, items): The output may have only its count.

An outline may have to restore the order of the items, which copies the collection.
"""

_BEING_CHANGED: Final = "(being changed)"
_TYPE_NAMES: Final = {"str": "String", "NoneType": "()"}


class _PreviewPrinter(Printer):
    def format_opaque(self, value: Any) -> str:
        return _BEING_CHANGED if _is_being_changed(value) else super().format_opaque(value)

    def redact(self, text: str) -> str:
        return redact_url(abbreviate(text, 2 * LIMIT))


_PRINTER: Final = _PreviewPrinter("mesh_inspect", "mesh_display")


def preview(values: Iterable[Any]) -> str:
    """Return `values`, separated by commas and cut at `LIMIT`. Raises what their `Debug` raises."""
    return _PRINTER.format(*map(content_of, values), limit=LIMIT)


class _Omitted:
    __slots__ = ("count",)

    def __init__(self, count: int) -> None:
        self.count = count


class _OutlinePrinter(Printer):
    def parts(self, value: Any, container: Container) -> Iterable[Any]:
        if not container.item_size:
            return container.parts(value)
        count = len(value)
        if count > _REORDER_LIMIT and isinstance(value, DictVersion) and not value.is_in_order:
            return [_Omitted(count)]
        first = islice(container.parts(value), _ITEM_LIMIT * container.item_size)
        return chain(first, [_Omitted(count - _ITEM_LIMIT)] if count > _ITEM_LIMIT else ())

    def format_with_impl(self, value: Any) -> str | None:
        # The impl may exist to hide the fields.
        cls = value.__class__
        return f"{cls.mesh_name}(…)" if cls.mesh_inspect or cls.mesh_display else None

    def format_opaque(self, value: Any) -> str:
        if isinstance(value, _Omitted):
            return f"… {value.count} more"
        is_ours = isinstance(value, Pid) or str(type(value).__module__).startswith("meshrt.values.")
        return super().format_opaque(value) if is_ours else f"<{type(value).__name__}>"

    def redact(self, text: str) -> str:
        return redact_url(abbreviate(text, _STRING_LIMIT))


def outline(value: Any) -> str:
    """Return the text of a value with the first items of each collection, at a bounded cost.

    It runs no code of the program. A value with its own `Debug` or `Display` has only its name.
    """
    # The margin lets `abbreviate` recognize a secret that crosses the limit.
    return abbreviate(_OutlinePrinter().format(value, limit=2 * _OUTLINE_LIMIT), _OUTLINE_LIMIT)


def _is_being_changed(value: Any) -> bool:
    return value is UNAVAILABLE or value.__class__ in (list, dict, deque)


def type_name(value: Any) -> str:
    """Return the name of a value's type."""
    cls = value.__class__
    if _is_being_changed(value):
        return _BEING_CHANGED
    if isinstance(value, Pid):
        return "Pid"
    name: str = getattr(cls, "mesh_source_type", "") or getattr(cls, "mesh_type", cls.__name__)
    name = name.rpartition(".")[2]
    return _TYPE_NAMES.get(name) or name[0].upper() + name[1:]


def message_name(message: Any) -> str:
    """Return the constructor or the leading atom of a message, or otherwise its type."""
    if isinstance(message, Variant):
        return message.mesh_name + ("(…)" if message.mesh_arity else "")
    message = content_of(message)
    if message.__class__ is tuple and message and message[0].__class__ is Atom:
        return f"(:{message[0].name}, …)"
    return f":{message.name}" if message.__class__ is Atom else type_name(message)
