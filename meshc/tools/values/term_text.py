"""Formatting of encoded terms as Mesh expressions, without the program's type definitions.

`meshrt.cluster.terms.codec` describes the encoding. The data is untrusted.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any, NamedTuple

import msgpack

from meshrt.cluster.terms import codec as terms
from meshrt.durable.entities.pages import terms as pages
from meshrt.values import List, Map, Queue, Set
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.calendar.iso8601 import format_instant
from meshrt.values.containers import CONTAINERS
from meshrt.values.printer import format_atom, format_scalar

_COLLECTIONS = {terms.LIST: List, terms.MAP: Map, terms.SET: Set, terms.QUEUE: Queue}


class _Formatted(str):
    """A value that is already formatted, as opposed to a string that needs quotes."""


class _Page(NamedTuple):
    """The formatted parts of a page, and whether its collection has further pages."""

    parts: tuple[Any, ...]
    is_continued: bool


def term_text(data: bytes, read_page: Callable[[int], bytes | None] = lambda _id: None) -> str:
    """Format an encoded term. Return a description in angle brackets if it is corrupt.

    In the root of a paged state, a large collection has only the items of its first page, and then
    `…`. `read_page` returns the page with an id, or None to leave out those items too.
    """

    def unpack(data: bytes) -> Any:
        return msgpack.unpackb(
            data,
            use_list=False,
            strict_map_key=False,
            object_pairs_hook=format_pairs,
            max_array_len=terms.MAX_ARRAY,
            max_map_len=terms.MAX_ARRAY,
            max_ext_len=0,
        )

    def format_pairs(pairs: Iterable[tuple[Any, Any]]) -> object:
        match listed := list(pairs):
            case [(pages.ROOT, _), (0, state)]:
                return state
            case [(pages.PAGE, _), (0, following), (1, tuple(parts))]:
                return _Page(parts, following != 0)
            case [(pages.REFERENCE, (kind, int(first)))]:
                page = _Page((), True) if (row := read_page(first)) is None else unpack(row)
                if not isinstance(page, _Page):
                    raise ValueError("not a page")
                return _Formatted(_collection_text(kind, page.parts, page.is_continued))
        return _Formatted(_tagged_text(listed))

    try:
        return value_text(unpack(data))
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
        case [(tag, _), *_] if tag in _COLLECTIONS:
            return _collection_text(tag, [part for _, piece in pairs for part in piece], False)
        case [(terms.RANGE, (int(start), int(stop)))]:
            return f"{start}..{stop}"
        case [(terms.ATOM, str(name))]:
            return format_atom(name)
        case [(terms.DECIMAL, str(digits))] | [(terms.WIDE, (str(), str(digits)))]:
            return digits
        case [(terms.INSTANT, int(count))]:
            return format_instant(from_microseconds(count))
        case [(terms.SQL, None | "")]:
            return '""'
        case [(terms.SQL, (bytes(), str(text)))]:
            return value_text(text)
    raise ValueError("unknown type tag")


def _collection_text(tag: int, parts: Sequence[Any], is_abbreviated: bool) -> str:
    if tag not in _COLLECTIONS:
        raise ValueError("unknown collection")
    items = list(map(value_text, parts))
    if tag == terms.MAP:
        items = list(map(" => ".join, zip(items[::2], items[1::2], strict=True)))
    return _enclosed(_COLLECTIONS[tag], ", ".join([*items, "…"] if is_abbreviated else items))


def _enclosed(cls: type, text: str) -> str:
    opening, closing = CONTAINERS[cls].brackets
    return opening + text + closing


def _format_values(values: Iterable[Any]) -> str:
    return ", ".join(map(value_text, values))


def _plain(name: object) -> str:
    """Remove the fingerprint from the name of a type, a variant or a field."""
    return str(name).partition("#")[0]
