"""Documents: texts with the places where lines may end.

The algebra is that of C. Lindig's strict version of P. Wadler's "A prettier printer": texts,
lines, indentation, and groups that stand on one line if they fit. A part is a `str`, which has no
line end in it, or a `Doc`. Widths are summed up when parts are put together, so that the printer
never measures anything twice.

Comments are parts too. `row`, by which parts are put side by side, sees to it that nothing ever
stands behind a comment in its line: what follows goes on in the next one.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, TypeAlias

# What a part begins or ends with: text, a line end, a comment that needs the line for itself, or
# a comment that is a word among others.
TEXT: Final = 0
LINE: Final = 1
COMMENT: Final = 2
WORD: Final = 3


class Doc:
    """`width` is that on one line; `hard` parts cannot stand on one line."""

    __slots__ = ("begins", "ends", "hard", "width")

    begins: int
    ends: int
    hard: bool
    width: int


Part: TypeAlias = str | Doc


class Seq(Doc):
    """Parts one behind the other; made by `row`."""

    __slots__ = ("parts",)

    def __init__(self, parts: list[Part], width: int, hard: bool, begins: int, ends: int) -> None:
        self.parts = parts
        self.width = width
        self.hard = hard
        self.begins = begins
        self.ends = ends


class Line(Doc):
    """A line end. In a group on one line, or in a hole of a string, `flat` stands there instead;
    a `hard` one always ends the line, and `flat` is None where nothing could stand for it.
    `blank` adds an empty line."""

    __slots__ = ("blank", "flat")

    def __init__(self, flat: str | None, *, hard: bool = False, blank: bool = False) -> None:
        self.flat = flat
        self.hard = hard
        self.blank = blank
        self.width = len(flat or "")
        self.begins = self.ends = LINE


class Nest(Doc):
    """Lines that begin in here stand one level deeper. `once`: but not deeper than those of
    another such part around it."""

    __slots__ = ("content", "once")

    def __init__(self, content: Part, *, once: bool = False) -> None:
        self.content = content
        self.once = once
        self.width = width(content)
        self.hard = is_hard(content)
        self.begins = content.begins if isinstance(content, Doc) else TEXT
        self.ends = content.ends if isinstance(content, Doc) else TEXT


class Group(Doc):
    """On one line if it fits and nothing in it is hard, else its lines end.

    `hugged`, where given, are three parts that are tried before that: if the first and the line
    on which the second begins fit, only the second is spread over lines. A `pliable` group can
    be such a second part although it has no hard line; one that does not `wrap` is spread in no
    other case. `reserve` is the number of columns that must remain free after the group.
    """

    __slots__ = ("content", "hugged", "pliable", "reserve", "wraps")

    def __init__(
        self,
        content: Part,
        hugged: tuple[Part, Part, Part] | None = None,
        *,
        pliable: bool = False,
        wraps: bool = True,
        reserve: int = 0,
    ) -> None:
        assert isinstance(content, Doc)
        self.content: Doc = content
        self.hugged = hugged
        self.pliable = pliable
        self.wraps = wraps
        self.reserve = reserve
        self.width = content.width
        self.hard = content.hard
        self.begins = content.begins
        self.ends = content.ends


class Raw(Doc):
    """Text that is copied, line ends included."""

    __slots__ = ("text",)

    def __init__(self, text: str) -> None:
        self.text = text
        self.width = len(text)
        self.hard = "\n" in text
        self.begins = self.ends = TEXT


class IfBreak(Doc):
    """Text that stands only where the group around it is not on one line."""

    __slots__ = ("content",)

    def __init__(self, content: Part) -> None:
        self.content = content
        self.width = 0
        self.hard = False
        self.begins = self.ends = TEXT


class Comment(Doc):
    """A comment, which has no width: its length never breaks a line."""

    __slots__ = ("text",)

    def __init__(self, text: str, edge: int, *, begins: int = TEXT) -> None:
        self.text = text
        self.width = 0
        self.hard = False
        self.begins = begins
        self.ends = edge


def width(part: Part) -> int:
    """The width of a part on one line."""
    return len(part) if isinstance(part, str) else part.width


def is_hard(part: Part) -> bool:
    """Whether a part cannot stand on one line."""
    return not isinstance(part, str) and part.hard


def ends_in_comment(part: Part) -> bool:
    """Whether nothing can follow a part in its line."""
    return not isinstance(part, str) and part.ends == COMMENT


HARD: Final = Line(None, hard=True)
"""Always a line end."""
SPREAD: Final = Line(" ", hard=True)
"""A line end, for which a blank stands in the holes of strings."""
BLANK: Final = Line(None, hard=True, blank=True)
"""A line end and an empty line."""

_CLOSING: Final = ")]},;."


def row(*parts: Part) -> Part:
    """Parts side by side. Behind a comment, and before one that stands on a line of its own, the
    line ends, and the rest is indented."""
    total, hard, only_text, comments = 0, False, True, False
    for part in parts:
        if part.__class__ is str:
            total += len(part)
        else:
            assert isinstance(part, Doc)
            only_text = False
            total += part.width
            hard = hard or part.hard
            comments = comments or part.begins == COMMENT or part.ends > LINE
    if only_text:
        return "".join(parts)  # type: ignore[arg-type]
    kept = [part for part in parts if part != ""]
    if len(kept) == 1:
        return kept[0]
    if comments:
        return _row_with_comments(kept)
    first, last = kept[0], kept[-1]
    return Seq(
        kept,
        total,
        hard,
        TEXT if isinstance(first, str) else first.begins,
        TEXT if isinstance(last, str) else last.ends,
    )


def _row_with_comments(parts: Sequence[Part]) -> Part:
    """`row` where comments are at the edges of parts. A blank at a new line end vanishes."""
    outer: list[Part] = []
    target = outer
    hard, before, gap = False, TEXT, False
    begins: int | None = None
    for part in parts:
        if part == " ":
            gap = True
            continue
        first = TEXT if isinstance(part, str) else part.begins
        if begins is None:
            begins = first
            if gap and first not in (LINE, COMMENT):
                target.append(" ")
        elif (before == COMMENT and first != LINE) or (first == COMMENT and before != LINE):
            if target is outer:
                target = []
            target.append(HARD)
            hard = True
        elif first != LINE and (gap or (before == WORD and not _closes(part))):
            target.append(" ")
        # A line end that depends on a group must be one behind a comment.
        hard = hard or before == COMMENT or is_hard(part)
        gap = False
        target.append(part)
        before = TEXT if isinstance(part, str) else part.ends
    if gap:
        target.append(" ")
    total = sum(map(width, outer))
    if target is not outer:
        rest = Seq(target, sum(map(width, target)), True, LINE, before)
        outer.append(Nest(rest, once=True))
    return Seq(outer, total, hard, begins or TEXT, before)


def _closes(part: Part) -> bool:
    return isinstance(part, IfBreak) or (isinstance(part, str) and part[0] in _CLOSING)


def on_one_line(part: Part) -> str | None:
    """A part as text without line ends of its own, or None if that cannot be."""
    pieces: list[str] = []
    todo: list[Part] = [part]
    while todo:
        part = todo.pop()
        if isinstance(part, str):
            pieces.append(part)
        elif isinstance(part, Seq):
            todo.extend(reversed(part.parts))
        elif isinstance(part, Line):
            if part.flat is None:
                return None
            pieces.append(part.flat)
        elif isinstance(part, Nest | Group):
            todo.append(part.content)
        elif isinstance(part, Raw):
            pieces.append(part.text)
        elif isinstance(part, Comment):
            if part.ends != WORD:
                return None
            pieces.append(part.text)
    return "".join(pieces)
