"""Value previews for crash reports: a bounded text, or only a name.

A preview stops reading its value at the limit, so its cost does not depend on the value's size. A
type's own `Debug` or `Display` takes precedence, because it may hide fields.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from typing import Any, Final

from meshrt.process.core.system_messages import SystemMessage, content_of
from meshrt.system.redaction import redact_url
from meshrt.values import Atom, Variant, display
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set

__mesh_preemptible__ = True

LIMIT: Final = 1000
"""The maximum number of characters of a preview, without the final `…`."""

UNAVAILABLE: Final = object()
"""A stand-in for a value that optimized code no longer holds in its ordinary form."""

_TYPE_NAMES: Final = {"str": "String", "NoneType": "()", "Process": "Pid", "RemotePid": "Pid"}


class _Full(Exception):
    """The preview has reached its limit."""


class _Writer:
    def __init__(self) -> None:
        self.text = ""

    def add(self, text: str) -> None:
        # Redact first, because a URL that is cut inside its password is no longer recognized.
        self.text += redact_url(text[: 2 * LIMIT]) if len(text) > 8 else text
        if len(self.text) > LIMIT:
            raise _Full

    def items(self, opening: str, items: Iterable[Any], closing: str, pairs: bool = False) -> None:
        self.add(opening)
        for at, item in enumerate(items):
            self.add(", " if at else "")
            if pairs:
                self.value(item[0])
                self.add(" => ")
            self.value(item[1] if pairs else item)
        self.add(closing)

    def value(self, value: Any) -> None:
        cls = value.__class__
        own = getattr(cls, "mesh_inspect", None) or getattr(cls, "mesh_display", None)
        if own is not None:
            self.add(own(value))
        elif value is UNAVAILABLE or cls in (list, dict, deque):
            self.add("(being changed)")
        elif cls is str:
            self.add(f'"{value[: 2 * LIMIT]}"')
        elif cls is Atom:
            self.add(f":{value.name}")
        elif cls is SystemMessage:
            self.value(value.content)
        elif cls is tuple:
            self.items("(", value, ")")
        elif cls is List or cls is Queue:
            self.items("[" if cls is List else "Queue[", value, "]")
        elif cls is Map:
            self.items("%{", value.items(), "}", pairs=True)
        elif cls is Set:
            self.items("#{", value.cursor(), "}")
        elif hasattr(cls, "mesh_debug_layout"):
            # A layout alternates between punctuation and fields.
            for at, token in enumerate(value.mesh_lay_out(cls.mesh_debug_layout)):
                (self.value if at % 2 else self.add)(token)
        else:
            self.add(display(value))


def preview(values: Iterable[Any]) -> str:
    """Return `values`, separated by commas and cut at `LIMIT`. Raises what their `Debug` raises."""
    writer = _Writer()
    try:
        writer.items("", values, "")
    except _Full:
        return writer.text[:LIMIT] + "…"
    return writer.text


def type_name(value: Any) -> str:
    """Return the name of a value's type."""
    cls = value.__class__
    if value is UNAVAILABLE or cls in (list, dict, deque):
        return "(being changed)"
    name: str = getattr(cls, "mesh_type", cls.__name__).rpartition(".")[2]
    return _TYPE_NAMES.get(name) or name[0].upper() + name[1:]


def message_name(message: Any) -> str:
    """Return the constructor or the leading atom of a message, or otherwise its type."""
    if isinstance(message, Variant):
        return message.mesh_name + ("(…)" if message.mesh_arity else "")
    message = content_of(message)
    if message.__class__ is tuple and message and message[0].__class__ is Atom:
        return f"(:{message[0].name}, …)"
    return f":{message.name}" if message.__class__ is Atom else type_name(message)
