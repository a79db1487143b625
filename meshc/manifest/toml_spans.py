"""Source spans of TOML keys and values, which `tomllib` does not provide."""

import re
import tomllib
from typing import NamedTuple

from meshc.source import Span

Path = tuple[str, ...]

_GAP = re.compile(r"(?:[ \t\r\n]|#[^\n]*)*")
_BARE = re.compile(r"[A-Za-z0-9_-]+")
_STRING = re.compile(
    r'"""(?:[^"\\]|\\[\s\S]|"(?!""))*"{3,5}'
    r"|'''[\s\S]*?'{3,5}"
    r'|"(?:[^"\\\n]|\\.)*"'
    r"|'[^'\n]*'"
)
_OTHER = re.compile(r"[^,\]}\r\n#]*[^,\]}\s#]")


class KeySpan(NamedTuple):
    """The spans of a key and its value. For a `[table]`, both are the name in the header."""

    key: Span
    value: Span


def places(text: str) -> dict[Path, KeySpan]:
    """Return the spans of all keys in a valid TOML document, by key path.

    The key of an array element is its index, as a string.
    """
    scanner = _Scanner(text)
    scanner.document()
    return scanner.spans


class _Scanner:
    """A TOML scanner whose current offset is `at`. It assumes that the input is valid."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.at = 0
        self.spans: dict[Path, KeySpan] = {}

    def document(self) -> None:
        table: Path = ()
        while self._next():
            if self.text[self.at] != "[":
                self._pair(table)
                continue
            double = self.text.startswith("[[", self.at)
            self._skip("[[" if double else "[")
            table, span = self._key()
            self._note(table, 0, span, span)
            self._skip("]]" if double else "]")

    def _pair(self, table: Path) -> None:
        key, span = self._key()
        self._skip("=")
        self._note(table + key, len(table), span, self._value(table + key))

    def _note(self, path: Path, recorded_length: int, key: Span, value: Span) -> None:
        """Record the spans for `path` and for the tables that a dotted key creates implicitly.

        The first `recorded_length` components of `path` are already recorded.
        """
        for length in range(recorded_length + 1, len(path) + 1):
            self.spans.setdefault(path[:length], KeySpan(key, value))

    def _key(self) -> tuple[Path, Span]:
        parts: list[str] = []
        start = self.at
        while True:
            quoted = _STRING.match(self.text, self.at)
            match = quoted or _BARE.match(self.text, self.at)
            assert match is not None
            parts.append(tomllib.loads(f"key = {match[0]}")["key"] if quoted else match[0])
            self.at = end = match.end()
            self._next()
            if self.text[self.at] != ".":
                return tuple(parts), Span(start, end)
            self._skip(".")

    def _value(self, path: Path) -> Span:
        start = self.at
        first = self.text[start]
        if first in "[{":
            self._skip(first)
            count = 0
            while self.text[self.at] not in "]}":
                if first == "{":
                    self._pair(path)
                else:
                    element = self._value((*path, str(count)))
                    self._note((*path, str(count)), len(path), element, element)
                    count += 1
                self._next()
                self._skip(",")
            self.at += 1
        else:
            match = _STRING.match(self.text, start) or _OTHER.match(self.text, start)
            assert match is not None
            self.at = match.end()
        return Span(start, self.at)

    def _skip(self, mark: str) -> None:
        """Skip `mark` if it is present, and then any whitespace and comments."""
        if self.text.startswith(mark, self.at):
            self.at += len(mark)
        self._next()

    def _next(self) -> bool:
        """Skip whitespace and comments, and return whether any input remains."""
        gap = _GAP.match(self.text, self.at)
        assert gap is not None
        self.at = gap.end()
        return self.at < len(self.text)
