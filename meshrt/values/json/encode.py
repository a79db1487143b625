"""Encoding of Mesh values as canonical JSON.

For a struct or variant with `deriving(Json)`, the compiler generates the method `mesh_to_json` as a
single f-string that calls the functions here. In generic code, `json_value` dispatches on the
value's class instead.

No function here recurses through C code, so only the call depth limits the nesting of a value.
"""

from _json import encode_basestring  # The `json` module would import `re`.
from types import NoneType
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.values import List, Map, NoneVariant, Panic, Some, float_text
from meshrt.values.collections.chunked import CHUNK_SIZE, join, join_values, sorted_in_chunks

__mesh_preemptible__ = True

json_string = encode_basestring
"""Return its argument as a quoted and escaped JSON string."""

type Encoder = Callable[[Any], str]
"""A function that returns the JSON text of the values of one type."""


def with_arguments(encode: Encoder, *arguments: Encoder) -> Encoder:
    """Attach the encoders of its type's arguments to the new function `encode`, and return it.

    `meshrt.values.json.part_encoders` reads them.
    """
    encode.__dict__["mesh_arguments"] = arguments
    return encode


def json_float(number: float) -> str:
    """Return the shortest digits that parse back to `number`.

    Magnitudes below 1e-5 and from 1e16 have an exponent. Raises Panic for NaN and the infinities.
    """
    text = repr(number)
    if text.endswith(("n", "f")):
        raise Panic(f"cannot encode {float_text(number)} as JSON, which has only finite numbers")
    mantissa, marker, exponent = text.partition("e-")
    if not marker:
        return text
    if exponent != "05":
        return f"{mantissa}e-{exponent.lstrip('0')}"
    sign = "-" if mantissa.startswith("-") else ""
    return f"{sign}0.0000{mantissa.lstrip('-').replace('.', '')}"


def json_array(texts: list[str]) -> str:
    """Return the array of elements that are already encoded."""
    return f"[{','.join(texts) if len(texts) <= CHUNK_SIZE else join(texts, ',')}]"


def json_object(members: list[tuple[str, str]]) -> str:
    """Return the object of keys and encoded values, sorted by key."""
    if len(members) > CHUNK_SIZE:
        return "{" + join_values(_member, sorted_in_chunks(members), ",") + "}"
    return "{" + ",".join([f"{json_string(key)}:{text}" for key, text in sorted(members)]) + "}"


def _member(member: tuple[str, str]) -> str:
    return f"{json_string(member[0])}:{member[1]}"


def _list(items: List | tuple[object, ...]) -> str:
    return json_array([json_value(item) for item in items])


def _map(entries: Map) -> str:
    return json_object([(key, json_value(value)) for key, value in entries.pairs()])


_ENCODERS: dict[type, Encoder] = {
    str: json_string,
    int: int.__repr__,
    float: json_float,
    bool: lambda value: "true" if value else "false",
    NoneType: lambda _: "null",
    NoneVariant: lambda _: "null",
    Some: lambda option: json_value(option._0),
    List: _list,
    tuple: _list,
    Map: _map,
}


def json_value(value: Any) -> str:
    """Encode a value whose static type is unknown. Every string is quoted, even a `Json` value.

    Raises Panic if the value has no JSON representation.
    """
    cls = value.__class__
    encoder = _ENCODERS.get(cls) or getattr(cls, "mesh_to_json", None)
    if encoder is None:
        raise Panic(f"Json.encode: a value of type {cls.__name__} has no JSON form")
    text: str = encoder(value)
    return text
