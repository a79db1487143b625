"""Source lines as a diagnostic quotes them.

A *cell* is a terminal column. Tabs expand to multiples of four, wide East Asian characters take two
cells, and combining characters take none.
"""

import re
import unicodedata
from collections.abc import Iterable

from meshrt.system.redaction import hide_url_credentials
from meshrt.system.terminal import cell_width, escape_controls, is_control

MAX_LINE = 200
"""The length of a source line that a diagnostic quotes whole.

Limit (tools, characters): The diagnostic quotes only the relevant parts of the line.
"""

_CONTEXT = 40
_TAB = 4
_OMISSION = "…"


class Excerpt:
    """A line as shown. Of a long line, it has only the characters around the 0-based `columns`.

    Attributes:
        text: The printable text, without the credentials of URLs.
        width: The number of cells of `text`.
    """

    def __init__(self, line: str, columns: Iterable[int]) -> None:
        self._length = len(line)
        self._cells: dict[int, int] = {}
        self.width = 0
        pieces: list[str] = []
        # Masking needs the whole line, because a part may have a password without its URL.
        line = _mask_passwords(line)
        following = 0
        for column in _shown_columns(len(line), columns):
            if column > following:
                pieces.append(_OMISSION)
                self.width += 1
            self._cells[column] = self.width
            following = column + 1
            if column < len(line):
                piece, width = _shown(line[column], self.width)
                pieces.append(piece)
                self.width += width
        if following < len(line):
            pieces.append(_OMISSION)
            self.width += 1
        self.text = "".join(pieces).rstrip()

    def cell(self, column: int) -> int:
        """Return the cell at which one of the constructor's `columns` starts."""
        return self._cells[min(column, self._length)]


def _shown_columns(length: int, columns: Iterable[int]) -> Iterable[int]:
    """Return the columns to show, in order. The column `length` is the end of the line."""
    if length <= MAX_LINE:
        return range(length + 1)
    near = {column + offset for column in columns for offset in range(-_CONTEXT, _CONTEXT)}
    return sorted(column for column in near if 0 <= column <= length)


def _shown(char: str, cell: int) -> tuple[str, int]:
    """Return the text and the width of a character that starts at `cell`."""
    if char == "\t":
        width = _TAB - cell % _TAB
        return " " * width, width
    if char.isprintable():
        return char, cell_width(char)
    if is_control(char):
        escaped = escape_controls(char)
        return escaped, len(escaped)
    return ("", 0) if unicodedata.category(char) == "Cf" else ("\N{REPLACEMENT CHARACTER}", 1)


def _mask_passwords(line: str) -> str:
    """Hide the credentials of URLs in a source line. Interpolations are code, and stay visible."""
    masked = hide_url_credentials(line, keep_length=True)
    if masked == line:
        return line
    chars = list(masked)
    for code in re.finditer(r"\$\{[^{}]*\}", line):
        chars[code.start() : code.end()] = code[0]
    return "".join(chars)
