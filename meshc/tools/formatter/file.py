"""Formatting a text, and what changes by it."""

from __future__ import annotations

import re
from typing import NamedTuple

from meshc.source import Source
from meshc.syntax.nesting_limit import TREE_LIMIT, recursion_limit
from meshc.syntax.parser import parse_concrete
from meshc.tools.formatter.context import Formatter
from meshc.tools.formatter.equivalence import same
from meshc.tools.formatter.items import format_file
from meshc.tools.formatter.printer import printed

# `splitlines` would end lines at further characters, which editors do not.
_LINE = re.compile(r"[^\r\n]*(?:\r\n?|\n)|[^\r\n]+")

_ADDED = re.compile(r"[\s,;]+")


class Style(NamedTuple):
    """`width` is the line length in characters, and `indent` the number of spaces per level."""

    width: int = 100
    indent: int = 2


class FormattingDefect(Exception):
    """The formatted text would be another program; a defect of the formatter."""


@recursion_limit(TREE_LIMIT)
def formatted(source: Source, style: Style = Style()) -> str | None:  # noqa: B008
    """The text of a file in the one form that `meshc fmt` knows, or None if it does not parse.

    Raises FormattingDefect instead of ever giving a text that means something else.
    """
    parsed = parse_concrete(source)
    if parsed is None:
        return None
    cx = Formatter(source.text, parsed.tokens)
    document = format_file(cx, [item for chunk in parsed.chunks for item in chunk.children])
    text = printed(document, width=style.width, indent=style.indent)
    text = text + "\n" if text else text
    if text != source.text:
        again = parse_concrete(Source(source.path, text))
        if again is None or not same(parsed.module, again.module):
            raise FormattingDefect(f"formatting '{source.path}' would change the program")
    return text


class Edit(NamedTuple):
    """The lines from `first` up to but not including `last`, counted from 0, become `text`."""

    first: int
    last: int
    text: str


def edits(source: Source, style: Style = Style()) -> list[Edit] | None:  # noqa: B008
    """What formatting changes, as few whole lines as possible, from the top; None if the file does
    not parse. Raises FormattingDefect as `formatted` does."""
    text = formatted(source, style)
    if text is None:
        return None
    old, new = _LINE.findall(source.text), _LINE.findall(text)
    found = []
    read = written = 0  # lines of each
    ahead = 0  # characters that have been read and not yet written
    while read < len(old) or written < len(new):
        first, start = read, written
        while first == read or start == written or ahead:
            if read < len(old) and (ahead <= 0 or written == len(new)):
                ahead += _weight(old[read])
                read += 1
            elif written < len(new):
                ahead -= _weight(new[written])
                written += 1
            else:
                break
        last, end = read, written
        while first < last and start < end and old[first] == new[start]:
            first, start = first + 1, start + 1
        while first < last and start < end and old[last - 1] == new[end - 1]:
            last, end = last - 1, end - 1
        if first < last or start < end:
            found.append(Edit(first, last, "".join(new[start:end])))
    return found


def _weight(line: str) -> int:
    """How many characters of a line formatting neither adds nor removes. Lines of the old and the
    new text belong together where as many of them precede."""
    return len(_ADDED.sub("", line))
