"""Formatting of encoded terms as Mesh expressions, without the program's type definitions.

`meshrt.cluster.terms.codec` describes the encoding. The data is untrusted.
"""

from collections.abc import Iterable
from typing import Any

import msgpack

from meshrt.cluster.terms import codec as terms
from meshrt.values import List, Map, Queue, Set
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.calendar.iso8601 import format_instant
from meshrt.values.containers import CONTAINERS
from meshrt.values.printer import format_atom, format_scalar

_COLLECTIONS = {terms.LIST: List, terms.SET: Set, terms.QUEUE: Queue}


class _Formatted(str):
    """A value that is already formatted, as opposed to a string that needs quotes."""


def term_text(data: bytes) -> str:
    """Format an encoded term. Return a description in angle brackets if it is corrupt."""
    try:
        return value_text(
            msgpack.unpackb(
                data,
                use_list=False,
                strict_map_key=False,
                object_pairs_hook=lambda pairs: _Formatted(_tagged_text(list(pairs))),
                max_array_len=terms.MAX_ARRAY,
                max_map_len=terms.MAX_ARRAY,
                max_ext_len=0,
            )
        )
    except ValueError, TypeError, OverflowError, RecursionError:
        return f"<{len(data)} bytes of corrupt data>"


def value_text(value: Any) -> str:
    """Format a scalar or a tuple."""
    if isinstance(value, _Formatted):
        return value
    if isinstance(value, tuple):
        return _enclosed(tuple, _format_values(value))
    return format_scalar(value)


def _tagged_text(pairs: list[tuple[Any, Any]]) -> str:
    match pairs:
        case [(terms.STRUCT, str(name)), *fields]:
            fields_text = ", ".join(f"{_plain(key)}: {value_text(value)}" for key, value in fields)
            return f"{_plain(name)} {{ {fields_text} }}"
        case [(terms.VARIANT, str()), (0, str(name)), *payload]:
            return _plain(name) + (
                f"({_format_values(part for _, part in payload)})" if payload else ""
            )
        case [(terms.MAP, _), *_]:
            parts = [value_text(item) for _, piece in pairs for item in piece]
            entries = map(" => ".join, zip(parts[::2], parts[1::2], strict=True))
            return _enclosed(Map, ", ".join(entries))
        case [(tag, _), *_] if tag in _COLLECTIONS:
            items = (item for _, piece in pairs for item in piece)
            return _enclosed(_COLLECTIONS[tag], _format_values(items))
        case [(terms.RANGE, (int(start), int(stop)))]:
            return f"{start}..{stop}"
        case [(terms.ATOM, str(name))]:
            return format_atom(name)
        case [(terms.DECIMAL, str(digits))]:
            return digits
        case [(terms.INSTANT, int(count))]:
            return format_instant(from_microseconds(count))
        case [(terms.SQL, None | "")]:
            return '""'
        case [(terms.SQL, (bytes(), str(text)))]:
            return value_text(text)
    raise ValueError("unknown type tag")


def _enclosed(cls: type, text: str) -> str:
    opening, closing = CONTAINERS[cls].brackets
    return opening + text + closing


def _format_values(values: Iterable[Any]) -> str:
    return ", ".join(map(value_text, values))


def _plain(name: object) -> str:
    """Remove the fingerprint from the name of a type, a variant or a field."""
    return str(name).partition("#")[0]
