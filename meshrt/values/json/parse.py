"""The JSON parser, which lets the `json` module's C scanner do most of the work.

The scanner accepts more than JSON (NaN and lone surrogates), recurses on the C stack and cannot be
preempted. It therefore gets only short, checked chunks of the input. `strict_parser.Reader` parses
the rest and reports all errors.
"""

from itertools import accumulate
lazy from collections.abc import Callable
lazy from json import JSONDecoder
lazy from json.decoder import scanstring  # type: ignore[attr-defined]
lazy from typing import Any

from meshrt.values.json.numerals import integer_or_numeral
from meshrt.values.json.strict_parser import MAX_DEPTH, Reader

type Scanner = Callable[[str, int], tuple[Any, int]]

__mesh_preemptible__ = True

MAX_SINGLE_SCAN = 1 << 19
"""The length in characters up to which a document is scanned in one call, in at most 30 ms."""

WINDOW = 1 << 16
"""The number of characters of a longer document that are scanned in one call."""

_WHITESPACE = " \t\n\r"
# Up to this length, converting each integer in Python is cheaper than checking the text first.
_SHORT = 200
_NO_MARKS = bytes(set(range(256)) - set(b'[]{}"'))
_STEPS = bytes.maketrans(b"[]{}", b"\x01\xff\x01\xff")
_SQUARE = bytes.maketrans(b"{}", b"[]")
_SHAPES = bytes.maketrans(b"123456789]} \t\n\r", b"000000000,,,,,,")

# The key is the function that converts integers.
_scanners: dict[Callable[[str], Any], Scanner] = {}


def parse(text: str) -> Any:
    """Parse a document. Raises JsonSyntaxError."""
    if len(text) <= MAX_SINGLE_SCAN:
        document = text.strip(_WHITESPACE)
        if not _is_too_deep(document):
            scanned = _scan(document)
            if scanned is not None and scanned[1] == len(document):
                return scanned[0]
    return _WindowReader(text).document()


def _scan(text: str) -> tuple[Any, int] | None:
    """Return the value at the start of `text` and its end, or None if `Reader` has to decide."""
    if "\\ud" in text or "\\uD" in text:
        return None
    integer = int if len(text) > _SHORT and _has_only_small_integers(text) else integer_or_numeral
    try:
        return (_scanners.get(integer) or _scanner(integer))(text, 0)
    except ValueError, StopIteration:
        return None


def _has_only_small_integers(text: str) -> bool:
    """Return True if no integer in `text` can have 19 digits or be -0."""
    shape = text.encode("utf-8", "surrogatepass").translate(_SHAPES) + b","
    return b"0000000000000000000" not in shape and b"-0," not in shape


def _reject_constant(_name: str) -> Any:
    raise ValueError


def _scanner(integer: Callable[[str], Any]) -> Scanner:
    decoder = JSONDecoder(
        parse_int=integer, parse_float=str.encode, parse_constant=_reject_constant
    )
    scan: Scanner = decoder.scan_once  # type: ignore[attr-defined]
    _scanners[integer] = scan
    return scan


def _is_too_deep(text: str) -> bool:
    """Return whether arrays and objects are nested deeper than MAX_DEPTH."""
    if text.count("[") + text.count("{") <= MAX_DEPTH:
        return False
    # Most strings contain no brackets, and removing them first makes the split cheap.
    marks = _without_escapes(text).translate(None, _NO_MARKS).replace(b'""', b"")
    return max(_depths(b"".join(marks.split(b'"')[::2]))) > MAX_DEPTH


def _without_escapes(text: str) -> bytes:
    """Return one byte for each character, with quotes only at the ends of strings."""
    data = text.encode("latin-1", "replace")
    return data.replace(b"\\\\", b"__").replace(b'\\"', b"__") if b"\\" in data else data


def _depths(text: bytes) -> list[int]:
    """Return 0 followed by the nesting depth after each bracket. `text` must contain no strings."""
    steps = text.translate(_STEPS, _NO_MARKS + b'"')
    return list(accumulate(memoryview(steps).cast("b"), initial=0))


def _whole_elements(window: str, spare_depth: int) -> int:
    """Return the length of the complete elements or members at the start of `window`.

    Return 0 if there are none, or if the window is nested deeper than `spare_depth`. The result is
    arbitrary for invalid JSON, which the scanner rejects afterwards.
    """
    parts = _without_escapes(window).split(b'"')
    # Each string becomes a single quote.
    skeleton = b'"'.join(parts[::2]).translate(_SQUARE)
    depths = _depths(skeleton)
    if max(depths) > spare_depth:
        return 0
    if -1 in depths:
        # The container closes inside the window, and the scanner stops there.
        return len(window)
    # The last element is incomplete. Find its opening bracket, and the comma before that.
    brackets = depths[::-1].index(0)
    opening = (brackets + depths[-1]) // 2
    comma = skeleton.rsplit(b"[", opening)[0].rfind(b",")
    if comma < 0:
        return 0
    strings = skeleton.count(b'"', 0, comma)
    return comma + strings + sum(map(len, parts[1 : 2 * strings : 2]))


class _WindowReader(Reader):
    """A reader that passes strings, and runs of elements, to the C scanner."""

    _next_attempt = 0

    def _run(self, brackets: str, depth: int) -> Any:
        start = self._at
        if start < self._next_attempt:
            return None
        # An attempt costs time in proportion to the window, even if it gains nothing.
        self._next_attempt = start + WINDOW // 32
        window = self._text[start : start + WINDOW]
        length = _whole_elements(window, MAX_DEPTH - depth)
        scanned = _scan(brackets[0] + window[:length] + brackets[1]) if length else None
        if scanned is None or not scanned[0]:
            return None
        self._at += scanned[1] - len(brackets)
        return scanned[0]

    def _string(self) -> str:
        string: str
        try:
            string, end = scanstring(self._text, self._at)
            if not string.isascii():
                string.encode()  # Fails for a lone surrogate.
        except ValueError:
            return super()._string()
        self._at = end
        return string
