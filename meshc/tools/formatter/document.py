"""The pretty-printer's document model: text with possible line breaks.

The model follows C. Lindig's strict version of P. Wadler's "A prettier printer". It has text, line
breaks, indentation, and groups that are printed on one line if they fit. A part is a `Doc`, or a
`str` without newlines. Widths are computed during construction, so the printer never measures a
part twice.

Comments are parts too. `row`, which concatenates parts, ensures that a line break follows every
line comment.
"""

from collections.abc import Sequence
from typing import Final

# The kind of content at the start or end of a part: text, a line break, a line comment, or an
# inline block comment.
TEXT: Final = 0
LINE: Final = 1
COMMENT: Final = 2
WORD: Final = 3


class Doc:
    """The base class of documents. `width` is the width on one line. A `hard` one must break."""

    __slots__ = ("begins", "ends", "hard", "width")

    begins: int
    ends: int
    hard: bool
    width: int


type Part = str | Doc


class Seq(Doc):
    """A concatenation of parts. Use `row` to create one."""

    __slots__ = ("parts",)

    def __init__(self, parts: list[Part], width: int, hard: bool, begins: int, ends: int) -> None:
        self.parts = parts
        self.width = width
        self.hard = hard
        self.begins = begins
        self.ends = ends


class Line(Doc):
    """A possible line break.

    `flat` replaces it in a group that fits on one line, and in a string interpolation. `flat` is
    None if no replacement is valid. A `hard` break forces its group to break. `blank` adds an empty
    line.
    """

    __slots__ = ("blank", "flat")

    def __init__(self, flat: str | None, *, hard: bool = False, blank: bool = False) -> None:
        self.flat = flat
        self.hard = hard
        self.blank = blank
        self.width = len(flat or "")
        self.begins = self.ends = LINE


class Nest(Doc):
    """An indentation of `content` by one level. Directly nested `once` levels do not add up."""

    __slots__ = ("content", "once")

    def __init__(self, content: Part, *, once: bool = False) -> None:
        self.content = content
        self.once = once
        self.width = width(content)
        self.hard = is_hard(content)
        self.begins = content.begins if isinstance(content, Doc) else TEXT
        self.ends = content.ends if isinstance(content, Doc) else TEXT


class Group(Doc):
    """A part that is printed on one line if it fits and is not hard, and is broken otherwise.

    Attributes:
        hugged: An optional layout in three parts, which is tried before breaking the group. If the
            first part and the first line of the second part fit, only the second part breaks.
        huggable: Whether this group can be such a second part even without a hard break.
        wraps: If false, this group breaks only as such a second part, and not for its width.
        reserve: The number of columns that must remain free after the group.
    """

    __slots__ = ("content", "huggable", "hugged", "reserve", "wraps")

    def __init__(
        self,
        content: Part,
        hugged: tuple[Part, Part, Part] | None = None,
        *,
        huggable: bool = False,
        wraps: bool = True,
        reserve: int = 0,
    ) -> None:
        assert isinstance(content, Doc)
        self.content: Doc = content
        self.hugged = hugged
        self.huggable = huggable
        self.wraps = wraps
        self.reserve = reserve
        self.width = content.width
        self.hard = content.hard
        self.begins = content.begins
        self.ends = content.ends


class Raw(Doc):
    """Text that is copied verbatim, including newlines."""

    __slots__ = ("text",)

    def __init__(self, text: str) -> None:
        self.text = text
        self.width = len(text)
        self.hard = "\n" in text
        self.begins = self.ends = TEXT


class IfBreak(Doc):
    """Content that is printed only if the enclosing group is broken."""

    __slots__ = ("content",)

    def __init__(self, content: Part) -> None:
        self.content = content
        self.width = 0
        self.hard = False
        self.begins = self.ends = TEXT


class Comment(Doc):
    """A comment. Its width counts as zero, so a long comment never causes a line break."""

    __slots__ = ("text",)

    def __init__(self, text: str, edge: int, *, begins: int = TEXT) -> None:
        self.text = text
        self.width = 0
        self.hard = False
        self.begins = begins
        self.ends = edge


def width(part: Part) -> int:
    """Return the width of a part when it is printed on one line."""
    return len(part) if isinstance(part, str) else part.width


def is_hard(part: Part) -> bool:
    """Return whether a part contains a forced line break."""
    return not isinstance(part, str) and part.hard


def ends_in_comment(part: Part) -> bool:
    """Return whether a part ends in a line comment."""
    return not isinstance(part, str) and part.ends == COMMENT


HARD: Final = Line(None, hard=True)
"""An unconditional line break."""
SPREAD: Final = Line(" ", hard=True)
"""A forced line break that becomes a space inside a string interpolation."""
BLANK: Final = Line(None, hard=True, blank=True)
"""A line break followed by an empty line."""

_CLOSING: Final = ")]},;."


def row(*parts: Part) -> Part:
    """Concatenate parts.

    A line break is inserted after a line comment and before a comment that needs its own line. The
    remaining parts are then indented.
    """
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
    nonempty = [part for part in parts if part != ""]
    if len(nonempty) == 1:
        return nonempty[0]
    if comments:
        return _row_with_comments(nonempty)
    first, last = nonempty[0], nonempty[-1]
    return Seq(
        nonempty,
        total,
        hard,
        TEXT if isinstance(first, str) else first.begins,
        TEXT if isinstance(last, str) else last.ends,
    )


def _row_with_comments(parts: Sequence[Part]) -> Part:
    """Implement `row` for parts that start or end in comments. Spaces at breaks are dropped."""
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
        # An optional line break after a line comment must be taken.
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
    """Render a part without line breaks, or return None if it requires one."""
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
