"""`parse`: the document that a text describes, read by the C code of Python's json module.

That code accepts more than JSON (NaN, lone surrogates, numbers beyond Floats) and recurses
on the C stack; what might be concerned, and all that it refuses, goes to the exact reader.
"""

from __future__ import annotations

from itertools import accumulate

from meshrt.json.strict_parser import DEEPEST, Numeral, Reader, number_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Number = Callable[[str], Any]
    Scanner = Callable[[str, int], tuple[Any, int]]

__mesh_preemptible__ = True

_BLANK = " \t\n\r"
# In a text of so many characters the numbers take less time than to look at them first.
_SHORT = 200
_NO_MARKS = bytes(set(range(256)) - set(b'[]{}"'))
_STEPS = bytes.maketrans(b"[]{}", b"\x01\xff\x01\xff")


def _finite(digits: str) -> float:
    number = float(digits)
    if number - number != 0:
        raise OverflowError
    return number


def _refuse(_name: str) -> Any:
    raise ValueError


def _all_digits(digits: str) -> int | float:
    if len(digits) > 400:
        raise OverflowError
    return int(digits)


def numeral(digits: str) -> int | float | Numeral:
    """A number without exponent as it is written, unless it is an Int; one with an exponent is a
    Float, as it could have any number of digits."""
    if "e" in digits or "E" in digits:
        return _finite(digits)
    if len(digits) < 19 and "." not in digits:
        return number_of(digits)
    return Numeral(digits)


# By the function that reads integers.
_scanners: dict[Number, Scanner] = {}

_SHAPES = bytes.maketrans(b"123456789E]} \t\n\r", b"000000000e,,,,,,")


def _has_ordinary_numbers(text: str) -> bool:
    """Whether C code is sure to read the numbers as `number_of` and `_finite` do, which saves a
    call for each: none is long, has an exponent, or may be -0."""
    shape = text.encode("utf-8", "surrogatepass").translate(_SHAPES) + b","
    return b"0000000000000000000" not in shape and b"0e" not in shape and b"-0," not in shape


def parse(text: str) -> Any:
    """The document in `text`. Raises JsonSyntaxError."""
    if len(text) > _SHORT and _has_ordinary_numbers(text):
        return _parse(text, int, float)
    return _parse(text, number_of, _finite)


def parse_digits(text: str) -> Any:
    """As `parse`, but an integer keeps all its digits. Raises JsonSyntaxError."""
    return _parse(text, _all_digits, _finite)


class _NumeralReader(Reader):
    def number(self, digits: str, whole: bool) -> Any:
        try:
            return numeral(digits)
        except OverflowError:
            return super().number(digits, whole)


def parse_numerals(text: str) -> Any:
    """As `parse`, but numbers are Numerals where they could lose digits. Raises JsonSyntaxError."""
    return _parse(text, numeral, numeral, _NumeralReader)


def _parse(text: str, integer: Number, other: Number, reader: type[Reader] = Reader) -> Any:
    document = text.strip(_BLANK)
    if "\\ud" not in document and "\\uD" not in document and not _deep(document):
        scan = _scanners.get(integer) or _scanner(integer, other)
        try:
            tree, end = scan(document, 0)
            if end == len(document):
                return tree
        except (ValueError, ArithmeticError, StopIteration):
            pass
    return reader(text).document()


def _scanner(integer: Number, other: Number) -> Scanner:
    # Imported here, with the `re` that comes along: many programs only write JSON.
    from json import JSONDecoder

    decoder = JSONDecoder(parse_int=integer, parse_float=other, parse_constant=_refuse)
    scan: Scanner = decoder.scan_once  # type: ignore[attr-defined]
    _scanners[integer] = scan
    return scan


def _deep(text: str) -> bool:
    """Whether arrays and objects are nested deeper than they may be. Looks at brackets
    outside of strings, without a step of Python for each."""
    if text.count("[") + text.count("{") <= DEEPEST:
        return False
    if "\\" in text:
        # A backslash is legal in strings only; without escapes, quotes stand at their ends.
        text = text.replace("\\\\", "").replace('\\"', "")
    marks = text.encode("utf-8", "surrogatepass").translate(None, _NO_MARKS)
    # Nothing is left of most strings; two that meet here can be one.
    marks = marks.replace(b'""', b"")
    if b'"' in marks:
        marks = b"".join(marks.split(b'"')[::2])
    steps = memoryview(marks.translate(_STEPS)).cast("b")
    return max(accumulate(steps), default=0) > DEEPEST
