"""Serialization of parsed documents as canonical JSON.

The `json` module's C encoder does the work. It cannot be preempted, so a large document reaches it
in pieces.
"""

from _json import make_encoder  # The `json` module would import `re`.
from gc import get_referents
from types import NoneType
lazy from typing import Any

from meshrt.values.collections.chunked import CHUNK_SIZE, join, sorted_in_chunks
from meshrt.values.json.encode import json_float, json_string
from meshrt.values.json.numerals import Numeral, canonical_numeral

__mesh_preemptible__ = True

# A `float` is missing because the encoder writes small ones in another form than `json_float`.
_PARSED = frozenset({dict, list, str, int, Numeral, bool, NoneType})

_PIECES = 16

# The encoder cannot write text verbatim. A numeral is therefore written as a string inside this
# wrapper, which is then removed. Valid JSON cannot contain either half, not even in a string.
_WRAPPER_START, _WRAPPER_END = '["",NaN,"', '",NaN,""]'
_NAN = float("nan")


def _wrapped(numeral: Numeral) -> tuple[object, ...]:
    return "", _NAN, canonical_numeral(numeral), _NAN, ""


# The last three arguments are `sort_keys`, `skipkeys` and `allow_nan`.
_encode = make_encoder(None, _wrapped, json_string, None, ":", ",", True, False, True)


def canonical(tree: Any) -> str:
    """Serialize a document without whitespace and with members sorted by key.

    The document may also contain finite floats.
    """
    cls = tree.__class__
    if cls is str:
        return json_string(tree)
    if cls is float:
        return json_float(tree)
    if (cls is not list and cls is not dict) or _fits_one_call(tree):
        return canonical_at_once(tree)
    if cls is list:
        if len(tree) == 1:
            return f"[{canonical(tree[0])}]"
        return f"[{join([canonical(items)[1:-1] for items in _pieces(tree)], ',')}]"
    keys = sorted_in_chunks(list(tree))
    if len(keys) == 1:
        return f"{{{json_string(keys[0])}:{canonical(tree[keys[0]])}}}"
    texts = [canonical({key: tree[key] for key in piece})[1:-1] for piece in _pieces(keys)]
    return f"{{{join(texts, ',')}}}"


def canonical_at_once(tree: Any) -> str:
    """Serialize a short result of the parser like `canonical`, without preemption."""
    return "".join(_encode(tree, 0)).replace(_WRAPPER_START, "").replace(_WRAPPER_END, "")


def _fits_one_call(tree: Any) -> bool:
    """Return whether a document has at most `CHUNK_SIZE` values, and no floats."""
    level, count = [tree], 0
    while level:
        count += len(level)
        if count > CHUNK_SIZE or not _PARSED.issuperset(map(type, level)):
            return False
        # This lists the items of all lists and dicts on the level in one call.
        level = get_referents(*level)
    return True


def _pieces(items: list[Any]) -> list[list[Any]]:
    """Split two or more items into several lists."""
    size = min(len(items) // _PIECES + 1, CHUNK_SIZE // _PIECES)
    return [items[at : at + size] for at in range(0, len(items), size)]
