"""JSON Pointer (RFC 6901) lookups."""

lazy from typing import Any

from meshrt.values import NONE, Panic, Some, Variant
from meshrt.values.json.decode import JsonMismatch
from meshrt.values.json.parse import parse
from meshrt.values.json.strict_parser import JsonSyntaxError
lazy from meshrt.values.json.decode import Decoder

__mesh_preemptible__ = True

# This exceeds the depth of any document, so the unsplit rest of a longer path is never used.
_MAX_STEPS = 1000

# Cache of the most recent document and its parsed form. Consecutive lookups usually use the same
# document.
_last: tuple[str, Any] = ("null", None)


def find_part(document: str, path: str, decode: Decoder) -> Variant:
    """Decode the value at `path`. Return `None` if it is missing, null or of another type."""
    if path and not path.startswith("/"):
        raise Panic(f"Json.find: the path must start with `/`, got {path}")
    tree = _tree_of(document)
    for step in path.split("/", _MAX_STEPS)[1:]:
        if tree.__class__ is dict:
            tree = tree.get(step.replace("~1", "/").replace("~0", "~"))
        elif tree.__class__ is list and _is_index(step) and int(step) < len(tree):
            tree = tree[int(step)]
        else:
            return NONE
    if tree is None:
        return NONE
    try:
        return Some(decode(tree))
    except JsonMismatch:
        return NONE


def _tree_of(document: str) -> Any:
    global _last
    text, tree = _last
    if document != text:
        try:
            tree = parse(document)
        except JsonSyntaxError:
            tree = None
        _last = document, tree
    return tree


def _is_index(step: str) -> bool:
    """Return whether `step` is an array index: at most 19 digits, without leading zeros."""
    return (
        step.isdecimal() and step.isascii() and len(step) < 20 and (step[0] != "0" or step == "0")
    )
