"""The formatter's entry points: format a file, or compute the edits that format it."""

import re
from typing import NamedTuple

from meshc.source import Source
from meshc.syntax.nesting_limit import TREE_LIMIT, recursion_limit
from meshc.syntax.parser import parse_concrete
from meshc.tools.formatter.context import Formatter
from meshc.tools.formatter.equivalence import same
from meshc.tools.formatter.items import format_file
from meshc.tools.formatter.printer import render_document

# `splitlines` also splits at characters that editors do not treat as newlines.
_LINE = re.compile(r"[^\r\n]*(?:\r\n?|\n)|[^\r\n]+")

_ADDED = re.compile(r"[\s,;]+")


class Style(NamedTuple):
    """`width` is the line length in characters, and `indent` the number of spaces per level."""

    width: int = 100
    indent: int = 2


class FormatterBug(Exception):
    """An internal error: the formatted source would not be the same program."""


@recursion_limit(TREE_LIMIT)
def format_source(source: Source, style: Style = Style()) -> str | None:  # noqa: B008
    """Return the canonical formatting of a file, or None if it has syntax errors.

    Raises FormatterBug if the result would not parse to the same AST.
    """
    parsed = parse_concrete(source)
    if parsed is None:
        return None
    cx = Formatter(source.text, parsed.tokens)
    document = format_file(cx, [item for chunk in parsed.chunks for item in chunk.children])
    text = render_document(document, width=style.width, indent=style.indent)
    text = text + "\n" if text else text
    if text != source.text:
        again = parse_concrete(Source(source.path, text))
        if again is None or not same(parsed.module, again.module):
            raise FormatterBug(f"formatting '{source.path}' would change the program")
    return text


class Edit(NamedTuple):
    """A replacement of the zero-based lines `first:last` with `text`."""

    first: int
    last: int
    text: str


def edits(source: Source, style: Style = Style()) -> list[Edit] | None:  # noqa: B008
    """Return the minimal whole-line edits that format a file, in source order.

    Returns None if the file has syntax errors. Raises FormatterBug, like `format_source`.
    """
    text = format_source(source, style)
    if text is None:
        return None
    old, new = _LINE.findall(source.text), _LINE.findall(text)
    line_edits = []
    read = emitted = 0  # The number of lines consumed from `old` and from `new`.
    ahead = 0  # The weight consumed from `old`, minus the weight consumed from `new`.
    while read < len(old) or emitted < len(new):
        first, start = read, emitted
        while first == read or start == emitted or ahead:
            if read < len(old) and (ahead <= 0 or emitted == len(new)):
                ahead += _weight(old[read])
                read += 1
            elif emitted < len(new):
                ahead -= _weight(new[emitted])
                emitted += 1
            else:
                break
        last, end = read, emitted
        while first < last and start < end and old[first] == new[start]:
            first, start = first + 1, start + 1
        while first < last and start < end and old[last - 1] == new[end - 1]:
            last, end = last - 1, end - 1
        if first < last or start < end:
            line_edits.append(Edit(first, last, "".join(new[start:end])))
    return line_edits


def _weight(line: str) -> int:
    """Count the characters in a line that formatting never adds or removes.

    The old and new source are aligned wherever their running totals are equal.
    """
    return len(_ADDED.sub("", line))
