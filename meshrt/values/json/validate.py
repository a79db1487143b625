"""Validation of text that becomes a `Json` value."""

from meshrt.values import Panic
from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError

__mesh_preemptible__ = True


def is_valid(text: str) -> bool:
    """Return whether `text` is exactly one JSON value (RFC 8259)."""
    try:
        parse(text)
    except JsonSyntaxError:
        return False
    return True


def string_to_json(text: str) -> str:
    """Return `text` unchanged. Raises Panic unless it is exactly one JSON value."""
    try:
        parse(text)
    except JsonSyntaxError as error:
        raise Panic(
            f"a String that is used as Json is not valid JSON: {error}; quote it with "
            "`Json.encode`, or check it with `Json.parse`"
        ) from None
    return text
