"""The JSON decoder for `Decimal`."""

lazy from typing import Any

from meshrt.values.decimal import MAX_PARSED_LENGTH, Decimal, decimal_of
from meshrt.values.json.decode import OUT_OF_RANGE, JsonMismatch
from meshrt.values.json.numerals import Numeral, written_exponent

__mesh_preemptible__ = True

_MAX_EXPONENT = 1000
"""The exponent of a JSON number that is decoded as a `Decimal`, in either direction.

Limit (library, places): `Json.decode` returns an `Err`.

Without a limit, the 11 characters of `1e999999999` would expand to a gigabyte of digits.
"""


def json_to_decimal(tree: Any) -> Decimal:
    """Decode a number exactly. Raises JsonMismatch if it is too long or its exponent too large."""
    if tree.__class__ is int:
        return decimal_of(tree)
    if tree.__class__ is not Numeral:
        raise JsonMismatch("expected Decimal")
    text = tree.decode()
    if len(text) > MAX_PARSED_LENGTH:
        raise JsonMismatch(OUT_OF_RANGE)
    if "e" not in text and "E" not in text:
        return decimal_of(text)
    if abs(written_exponent(text)) > _MAX_EXPONENT:
        raise JsonMismatch(OUT_OF_RANGE)
    # A Decimal has no exponent, so write the digits out.
    return decimal_of(decimal_of(text).text())
