"""Serialization of parsed documents as canonical JSON."""

lazy from typing import Any

from meshrt.values.collections.chunked import CHUNK_SIZE, join_values, sorted_in_chunks
from meshrt.values.json.encode import json_float, json_string
from meshrt.values.json.numerals import Numeral, canonical_numeral

__mesh_preemptible__ = True


def canonical(tree: Any) -> str:
    """Serialize a document without whitespace and with members sorted by key."""
    cls = tree.__class__
    if cls is str:
        return json_string(tree)
    if cls is int:
        return str(tree)
    if cls is Numeral:
        return canonical_numeral(tree)
    if cls is list:
        if len(tree) > CHUNK_SIZE:
            return f"[{join_values(canonical, tree, ',')}]"
        return f"[{','.join([canonical(item) for item in tree])}]"
    if cls is dict:
        if len(tree) > CHUNK_SIZE:
            return _large_object(tree)
        members = [f"{json_string(key)}:{canonical(tree[key])}" for key in sorted(tree)]
        return "{" + ",".join(members) + "}"
    if cls is float:
        return json_float(tree)
    if tree is None:
        return "null"
    return "true" if tree else "false"


def _large_object(members: dict[str, Any]) -> str:
    keys = sorted_in_chunks(list(members))
    text = join_values(lambda key: f"{json_string(key)}:{canonical(members[key])}", keys, ",")
    return "{" + text + "}"
