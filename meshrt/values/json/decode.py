"""Decoding of parsed JSON documents into typed Mesh values.

For a type with `deriving(Json)`, the compiler generates a decoder from the functions here. Each
takes a document and returns a value or raises `JsonMismatch`. The exception collects its path as it
propagates, so successful decoding does not pay for tracking it. `decode_json` is the entry point
for programs.

Programs can observe the error messages, so they must stay stable. An error in a nested value is
prefixed with its path: `$.items[2].price: expected Float`.

An error at the root has no path: `expected Object` or `missing field: id`.
"""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.values import NONE, Err, List, Map, Ok, Panic, Some, Variant
from meshrt.values.byte_order_mark import without_mark
from meshrt.values.json.canonical import canonical
from meshrt.values.json.encode import json_string
from meshrt.values.json.numerals import Numeral, exact_int
from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError

type Decoder = Callable[[Any], Any]

__mesh_preemptible__ = True

OUT_OF_RANGE = "number out of range"


class JsonMismatch(Exception):
    """A document that does not match the expected type.

    `path` lists the steps to the invalid value, innermost first.
    """

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.path: list[str] = []

    def text(self) -> str:
        """Return the error message for the program, prefixed with the path."""
        if not self.path:
            return str(self)
        return f"${''.join(reversed(self.path))}: {self}"


def decode_json(text: str, decode: Decoder) -> Variant:
    """Parse `text` and decode it with `decode`. Return `Ok(value)` or `Err(message)`."""
    try:
        return Ok(decode(parse(without_mark(text))))
    except JsonSyntaxError as error:
        return Err(str(error))
    except JsonMismatch as mismatch:
        return Err(mismatch.text())


# ---------------------------------------------------------------- scalar values


def json_to_int(tree: Any) -> int:
    """Decode a number that equals a 64-bit integer, such as `1`, `1.0` or `1e3`."""
    if tree.__class__ is int:
        number: int = tree
        return number
    if tree.__class__ is not Numeral:
        raise JsonMismatch("expected Int")
    exact = exact_int(tree)
    if exact is None:
        raise JsonMismatch("expected Int, found a number with a fraction or more than 64 bits")
    return exact


def json_to_float(tree: Any) -> float:
    """Decode a number as the nearest Float. A number that would become infinite is an error."""
    if tree.__class__ is not Numeral and tree.__class__ is not int:
        raise JsonMismatch("expected Float")
    number = float(tree)
    if number - number:
        raise JsonMismatch(OUT_OF_RANGE)
    return number


def json_to_bool(tree: Any) -> bool:
    if tree is True or tree is False:
        return tree is True
    raise JsonMismatch("expected Bool")


def json_to_string(tree: Any) -> str:
    if tree.__class__ is str:
        text: str = tree
        return text
    raise JsonMismatch("expected String")


def json_to_json(tree: Any) -> str:
    """Decode any part of a document as a `Json` value."""
    return canonical(tree)


def json_to_unknown(_tree: Any) -> Any:
    """Panic. This is the placeholder decoder for a target type that could not be inferred."""
    raise Panic("cannot decode JSON: the target type is unknown; add a type annotation")


# ---------------------------------------------------------------- composite values


def json_to_option(tree: Any, decode: Decoder) -> Variant:
    return NONE if tree is None else Some(decode(tree))


def json_to_list(tree: Any, decode: Decoder) -> List:
    if tree.__class__ is not list:
        raise JsonMismatch("expected Array")
    items: list[Any] = []
    try:
        for item in tree:
            items.append(decode(item))
    except JsonMismatch as mismatch:
        mismatch.path.append(f"[{len(items)}]")
        raise
    return List.adopt(items)


def json_to_tuple(tree: object, *decoders: Decoder) -> tuple[object, ...]:
    """Decode an array that has exactly one element for each of the `decoders`."""
    elements = json_items(tree)
    if len(elements) != len(decoders):
        raise JsonMismatch(f"expected {len(decoders)} elements, found {len(elements)}")
    items: list[object] = []
    try:
        for decode in decoders:
            items.append(decode(elements[len(items)]))
    except JsonMismatch as mismatch:
        mismatch.path.append(f"[{len(items)}]")
        raise
    return tuple(items)


def json_to_map(tree: Any, decode: Decoder) -> Map:
    pairs: list[tuple[str, Any]] = []
    for key, value in json_members(tree).items():
        try:
            pairs.append((key, decode(value)))
        except JsonMismatch as mismatch:
            mismatch.path.append(_step(key))
            raise
    return Map.from_pairs(pairs)


def json_members(tree: Any) -> dict[str, Any]:
    """Return the members of an object. Raises JsonMismatch for any other value."""
    if tree.__class__ is not dict:
        raise JsonMismatch("expected Object")
    members: dict[str, Any] = tree
    return members


def json_field(members: dict[str, Any], name: str, decode: Decoder) -> Any:
    """Decode a required member of an object."""
    try:
        value = members[name]
    except KeyError:
        raise JsonMismatch(f"missing field: {name}") from None
    try:
        return decode(value)
    except JsonMismatch as mismatch:
        mismatch.path.append(_step(name))
        raise


def json_optional_field(members: dict[str, Any], name: str, decode: Decoder) -> Variant:
    """Decode an optional member as an Option, which is `None` if the member is absent or null."""
    if members.get(name) is None:
        return NONE
    return Some(json_field(members, name, decode))


def json_payload(members: dict[str, Any], index: int, decode: Decoder) -> Any:
    """Decode the payload field at `index` of an encoded variant."""
    element = json_element(json_field(members, "fields", json_items), index)
    try:
        return decode(element)
    except JsonMismatch as mismatch:
        mismatch.path += (f"[{index}]", ".fields")
        raise


def json_no_variant(type_name: str) -> JsonMismatch:
    """Return the error for an unknown variant tag."""
    return JsonMismatch(f"unknown variant for {type_name}")


def json_items(tree: Any) -> list[Any]:
    """Return the elements of an array. Raises JsonMismatch for any other value."""
    if tree.__class__ is not list:
        raise JsonMismatch("expected Array")
    items: list[Any] = tree
    return items


def json_element(items: list[Any], index: int) -> Any:
    """Return an element of an array. Raises JsonMismatch if `index` is out of bounds."""
    if not 0 <= index < len(items):
        raise JsonMismatch(f"array index {index} out of bounds (length {len(items)})")
    return items[index]


def _step(key: str) -> str:
    return f".{key}" if key.isidentifier() else f"[{json_string(key)}]"
