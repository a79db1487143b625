"""JSON Pointer (RFC 6901) lookups."""

lazy from typing import Any

from meshrt.values import NONE, Panic, Some, Variant
from meshrt.values.json.canonical import canonical, canonical_at_once
from meshrt.values.json.decode import JsonMismatch
from meshrt.values.json.numerals import Numeral, canonical_numeral
from meshrt.values.json.parse import MAX_SINGLE_SCAN, parse
from meshrt.values.json.parsed_documents import entry_of, remember
lazy from meshrt.values.json.decode import Decoder

__mesh_preemptible__ = True

# This exceeds the depth of any document, so the unsplit rest of a longer path is never used.
_MAX_STEPS = 1000


def normalize(text: str) -> str:
    """Return a document in canonical form, ready for lookups. Raises JsonSyntaxError."""
    tree = parse(text)
    document = canonical(tree) if len(text) > MAX_SINGLE_SCAN else canonical_at_once(tree)
    remember(document, tree, False)
    return document


def find_part(document: str, path: str, decode: Decoder) -> Variant:
    """Decode the value at `path`. Return `None` if it is missing, null or of another type."""
    steps = path.split("/", _MAX_STEPS)
    if steps.pop(0):
        raise Panic(f"Json.find: the path must start with `/`, got {path}")
    if "~" in path:
        steps = [step.replace("~1", "/").replace("~0", "~") for step in steps]
    _, tree, is_exact, _ = entry_of(document)
    part = _follow(tree, steps)
    if not is_exact:
        # A Map would reveal the order of the input, and a Decimal its spelling.
        cls = part.__class__
        if cls is Numeral:
            part = canonical_numeral(part).encode()
        elif cls is dict or cls is list:
            part = _follow(entry_of(document, True)[1], steps)
    if part is None:
        return NONE
    try:
        return Some(decode(part))
    except JsonMismatch:
        return NONE


def _follow(tree: Any, steps: list[str]) -> Any:
    """Return the part of `tree` that the keys and indexes in `steps` lead to, or None."""
    for step in steps:
        if tree.__class__ is dict:
            tree = tree.get(step)
        elif (
            tree.__class__ is list
            # An index has at most 19 ASCII digits, without leading zeros.
            and (step.isdecimal() and step.isascii() and len(step) < 20)
            and (step[0] != "0" or step == "0")
            and (index := int(step)) < len(tree)
        ):
            tree = tree[index]
        else:
            return None
    return tree
