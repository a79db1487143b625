"""Conversion between string offsets and LSP positions.

An LSP position is a zero-based line and a column in UTF-16 or UTF-8 code units.
"""

from bisect import bisect_right
from typing import Any

from meshc.source import Source, Span

UTF_16 = "utf-16"


class Positions:
    """The position converter for one document."""

    def __init__(self, text: str, encoding: str = UTF_16) -> None:
        self.text = text
        self._source = Source("", text)
        self._wide = encoding == UTF_16
        self._starts = self._source.line_starts()

    def _units(self, text: str) -> int:
        if text.isascii():
            return len(text)
        if self._wide:
            return sum(2 if ord(letter) > 0xFFFF else 1 for letter in text)
        return len(text.encode("utf-8", "surrogatepass"))

    def position(self, offset: int) -> dict[str, int]:
        """Convert an offset to an LSP position."""
        line = bisect_right(self._starts, offset) - 1
        return {"line": line, "character": self._units(self.text[self._starts[line] : offset])}

    def range(self, span: Span | tuple[int, int]) -> dict[str, Any]:
        return {"start": self.position(span[0]), "end": self.position(span[1])}

    def edit(self, span: Span | tuple[int, int], text: str) -> dict[str, Any]:
        """Return the LSP edit that replaces `span` with `text`."""
        return {"range": self.range(span), "newText": text}

    def offset(self, position: dict[str, int]) -> int:
        """Convert an LSP position to an offset, clamped to the end of the line or document."""
        line, units = position["line"], position["character"]
        if line >= len(self._starts):
            return len(self.text)
        start = self._starts[max(line, 0)]
        content = self._source.line_text(line + 1)
        if content.isascii():
            return start + min(max(units, 0), len(content))
        at = 0
        while at < len(content) and units > 0:
            units -= self._units(content[at])
            at += 1
        return start + at

    def span(self, range_: dict[str, Any]) -> Span:
        return Span(self.offset(range_["start"]), self.offset(range_["end"]))
