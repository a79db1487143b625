"""Decimals out of JSON documents. A program that reads any imports this, and from then on its
documents keep the digits of their numbers."""

from __future__ import annotations

from meshrt.json.decode import JsonMismatch, read_with
from meshrt.json.parse import parse_numerals
from meshrt.json.strict_parser import Numeral
from meshrt.values import float_text
from meshrt.values.decimal import Decimal, decimal_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

__mesh_preemptible__ = True

read_with(parse_numerals)


def json_to_decimal(tree: Any) -> Decimal:
    """Of a number with an exponent the digits that a Float shows."""
    if tree.__class__ is Numeral:
        return decimal_of(tree.text)
    if tree.__class__ is int:
        return decimal_of(tree)
    if tree.__class__ is float:
        return decimal_of(float_text(tree))
    raise JsonMismatch("expected Decimal")
