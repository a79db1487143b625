"""JSON Pointer (RFC 6901) lookups."""

lazy from typing import Any

from meshrt.values import NONE, Panic, Some, Variant
from meshrt.values.json.canonical import canonical, canonical_at_once
from meshrt.values.json.decode import JsonMismatch
from meshrt.values.json.numerals import Numeral, canonical_numeral
from meshrt.values.json.parse import MAX_SINGLE_SCAN, parse
from meshrt.values.json.parsed_documents import tree_of
lazy from meshrt.values.json.decode import Decoder

__mesh_preemptible__ = True

# This exceeds the depth of any document, so the unsplit rest of a longer path is never used.
_MAX_STEPS = 1000

# The last result of `normalize`, and the tree of its input. That tree still has the input's order
# of members and spelling of numbers.
_normalized: tuple[str, Any] = ("null", None)


def normalize(text: str) -> str:
    """Return a document in canonical form, ready for lookups. Raises JsonSyntaxError."""
    global _normalized
    tree = parse(text)
    if len(text) > MAX_SINGLE_SCAN:
        # The program may never look anything up, and a large tree would waste memory.
        return canonical(tree)
    document = canonical_at_once(tree)
    _normalized = document, tree
    return document


def find_part(document: str, path: str, decode: Decoder) -> Variant:
    """Decode the value at `path`. Return `None` if it is missing, null or of another type."""
    if path and path[0] != "/":
        raise Panic(f"Json.find: the path must start with `/`, got {path}")
    text, tree = _normalized
    if document is not text:
        part = _follow(tree_of(document), path)
    elif (part := _follow(tree, path)).__class__ is Numeral:
        part = canonical_numeral(part).encode()
    elif part.__class__ is dict or part.__class__ is list:
        # A Map would reveal the order of the input, and a Decimal its spelling.
        part = _follow(tree_of(document), path)
    if part is None:
        return NONE
    try:
        return Some(decode(part))
    except JsonMismatch:
        return NONE


def _follow(tree: Any, path: str) -> Any:
    """Return the part of `tree` at `path`, or None."""
    for step in path.split("/", _MAX_STEPS)[1:]:
        if tree.__class__ is dict:
            tree = tree.get(step.replace("~1", "/").replace("~0", "~"))
        elif tree.__class__ is list and _is_index(step) and int(step) < len(tree):
            tree = tree[int(step)]
        else:
            return None
    return tree


def _is_index(step: str) -> bool:
    """Return whether `step` is an array index: at most 19 digits, without leading zeros."""
    return (
        step.isdecimal() and step.isascii() and len(step) < 20 and (step[0] != "0" or step == "0")
    )
