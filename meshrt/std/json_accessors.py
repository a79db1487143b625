"""`Json`: access to one level of a value at a time. `Json.find` follows a whole path."""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import Err, Ok, Variant
from meshrt.values.byte_order_mark import without_mark
from meshrt.values.json.canonical import canonical, canonical_at_once
from meshrt.values.json.decode import (
    Decoder,
    JsonMismatch,
    json_element,
    json_field,
    json_items,
    json_members,
    json_to_bool,
    json_to_float,
    json_to_int,
    json_to_string,
)
from meshrt.values.json.encode import json_string
from meshrt.values.json.numerals import Numeral, canonical_numeral
from meshrt.values.json.parse import MAX_SINGLE_SCAN, parse
from meshrt.values.json.parsed_documents import MIN_KEPT_LENGTH, entry_of, remember
from meshrt.values.json.strict_parser import JsonSyntaxError
lazy from meshrt.values.json.parsed_documents import Entry

__mesh_preemptible__ = True

# Every number with this many digits is an Int.
_SAFE_DIGITS = 18

# The number of large parts whose strings are kept with a document.
_MAX_PARTS = 8


@mesh("JSON.object_get", "(Json, String) -> Result<Json, String>")
@mesh("Json.object_get", "(Json, String) -> Result<Json, String>")
def object_get(document: str, key: str) -> Variant:
    """Return a member of an object. `Json.find` looks up and decodes a member in one call.

    Returns `Err` if the value is not an object, or lacks the key.

    Example: Json.object_get(json { age: 7 }, "name")  # => Err("missing field: name")
    """
    entry = entry_of(document)
    try:
        return Ok(json_field(json_members(entry[1]), key, lambda tree: _part(entry, key, tree)))
    except JsonMismatch as mismatch:
        return Err(mismatch.text())


@mesh("JSON.array_get", "(Json, Int) -> Result<Json, String>")
@mesh("Json.array_get", "(Json, Int) -> Result<Json, String>")
def array_get(document: str, index: int) -> Variant:
    """Return the element of an array at a zero-based index.

    Returns `Err` if the value is not an array, or if the index is out of bounds. Repeated lookups
    in the same value share its parsed form. `Json.decode` reads a whole array faster.

    Example: Json.array_get(Json.parse("[4, 5]")?, 1)?  # prints as 5
    """
    entry = entry_of(document)
    try:
        return Ok(_part(entry, index, json_element(json_items(entry[1]), index)))
    except JsonMismatch as mismatch:
        return Err(mismatch.text())


@mesh("JSON.array_length", "(Json) -> Result<Int, String>")
@mesh("Json.array_length", "(Json) -> Result<Int, String>")
def array_length(document: str) -> Variant:
    """Return the number of elements of an array, or `Err` for another value.

    Example: Json.array_length(Json.parse("[4, 5]")?)  # => Ok(2)
    """
    try:
        return Ok(len(json_items(entry_of(document)[1])))
    except JsonMismatch as mismatch:
        return Err(mismatch.text())


@mesh("JSON.as_string", "(Json) -> Result<String, String>")
@mesh("Json.as_string", "(Json) -> Result<String, String>")
def as_string(document: str) -> Variant:
    """Return the text of a JSON string, or `Err` for another value.

    Example: Json.as_string(Json.parse("7")?)  # => Err("expected String")
    """
    text = document[1:-1]
    if document == f'"{text}"' and '"' not in text and "\\" not in text and text.isprintable():
        return Ok(text)
    return _scalar(document, json_to_string)


@mesh("JSON.as_int", "(Json) -> Result<Int, String>")
@mesh("Json.as_int", "(Json) -> Result<Int, String>")
def as_int(document: str) -> Variant:
    """Return a whole number in the range of Int, or `Err` for another value.

    Example: Json.as_int(Json.parse("7.5")?)  # => Err("expected Int")
    """
    if (
        len(document) <= _SAFE_DIGITS
        and document.isascii()
        and document.isdigit()
        and document[0] != "0"
    ):
        return Ok(int(document))
    result = _scalar(document, json_to_int)
    return result if result.__class__ is Ok else Err("expected Int")


@mesh("JSON.as_float", "(Json) -> Result<Float, String>")
@mesh("Json.as_float", "(Json) -> Result<Float, String>")
def as_float(document: str) -> Variant:
    """Return a number as the nearest Float, or `Err` for another value or an infinite result.

    Example: Json.as_float(Json.parse("7")?)  # => Ok(7.0)
    """
    return _scalar(document, json_to_float)


@mesh("JSON.as_bool", "(Json) -> Result<Bool, String>")
@mesh("Json.as_bool", "(Json) -> Result<Bool, String>")
def as_bool(document: str) -> Variant:
    """Return `true` or `false`, or `Err` for another value.

    Example: Json.as_bool(Json.parse("true")?)  # => Ok(true)
    """
    return _scalar(document, json_to_bool)


@mesh("JSON.is_null", "(Json) -> Bool")
@mesh("Json.is_null", "(Json) -> Bool")
def is_null(document: str) -> bool:
    """Return whether the value is `null`.

    Example: Json.is_null(Json.parse("null")?)  # => true
    """
    return document.strip() == "null"


@mesh("JSON.is_string", "(String, String) -> Bool")
@mesh("Json.is_string", "(String, String) -> Bool")
def is_string(text: str, key: str) -> bool:
    """Return whether `text` is a JSON object whose member `key` is a string.

    Example: Json.is_string("{\\"age\\":7}", "age")  # => false
    """
    tree = entry_of(without_mark(text))[1]
    return tree.__class__ is dict and tree.get(key).__class__ is str


def _part(parent: Entry, step: str | int, tree: Any) -> str:
    """Return the member or element `step` as a `Json` value, and cache it for the next lookup.

    The tree may be inexact, because the result is in canonical form.
    """
    cls = tree.__class__
    if cls is int:
        return str(tree)
    if cls is str:
        return json_string(tree)
    if cls is Numeral:
        return canonical_numeral(tree)
    whole, _, _, parts = parent
    if (document := parts.get(step)) is not None:
        return document
    document = canonical(tree) if len(whole) > MAX_SINGLE_SCAN else canonical_at_once(tree)
    if cls is dict or cls is list:
        remember(document, tree, False)
    if len(document) >= MIN_KEPT_LENGTH:
        # A loop that gets the same large part in each iteration would take quadratic time.
        if len(parts) >= _MAX_PARTS:
            parts.clear()
        parts[step] = document
    return document


def _scalar(document: str, decode: Decoder) -> Variant:
    # A scalar is not cached, because it would displace the document that it comes from.
    try:
        tree = None if document[:1] in "[{" else parse(document)
    except JsonSyntaxError:
        # A String converts to Json without a check.
        tree = None
    try:
        return Ok(decode(tree))
    except JsonMismatch as mismatch:
        return Err(mismatch.text())
