"""The document printer. It uses an explicit stack, so deep nesting costs no more than length."""

from typing import Final

from meshc.tools.formatter.document import (
    Comment,
    Group,
    IfBreak,
    Line,
    Nest,
    Part,
    Raw,
    Seq,
)

# The print modes: on one line, broken, or on a continuation line after a comment.
_FLAT: Final = 0
_SPREAD: Final = 1
_CONTINUED: Final = 2

_Entry = tuple[int, int, Part]


def render_document(document: Part, *, width: int, indent: int) -> str:
    """Render a document, within `width` columns where possible and `indent` spaces per level."""
    pieces: list[str] = []
    write = pieces.append
    column = 0
    margin = 0  # Pending indentation, which is deferred to avoid trailing spaces.
    todo: list[_Entry] = [(0, _SPREAD, document)]
    while todo:
        level, mode, part = todo.pop()
        if isinstance(part, str):
            if part:
                if margin:
                    write(" " * margin)
                    margin = 0
                write(part)
                column += len(part)
        elif isinstance(part, Seq):
            todo += [(level, mode, inner) for inner in reversed(part.parts)]
        elif isinstance(part, Line):
            if mode == _FLAT:
                todo.append((level, mode, part.flat or ""))
            else:
                write("\n\n" if part.blank else "\n")
                column = margin = level * indent
        elif isinstance(part, Nest):
            if not part.once:
                todo.append((level + 1, min(mode, _SPREAD), part.content))
            elif mode == _CONTINUED:
                todo.append((level, mode, part.content))
            else:
                todo.append((level + 1, _CONTINUED, part.content))
        elif isinstance(part, Group):
            fits = not part.wraps or column + part.width + part.reserve <= width
            if mode == _FLAT or (fits and not part.hard):
                todo.append((level, _FLAT, part.content))
            elif part.hugged and _begins_within(width - column, part.hugged):
                first, spread, last = part.hugged
                todo += [
                    (level, _FLAT, last),
                    (level, mode, _spread(spread)),
                    (level, _FLAT, first),
                ]
            else:
                todo.append((level, mode, part.content))
        elif isinstance(part, IfBreak):
            if mode != _FLAT:
                todo.append((level, mode, part.content))
        elif isinstance(part, Raw | Comment):
            if margin:
                write(" " * margin)
                margin = 0
            write(part.text)
            _, newline, after = part.text.rpartition("\n")
            column = len(after) if newline else column + len(after)
    return "".join(pieces)


def _begins_within(room: int, hugged: tuple[Part, Part, Part]) -> bool:
    """Return whether the first line of a hugged layout fits in `room` columns."""
    first, spread, _ = hugged
    todo: list[tuple[bool, Part]] = [(False, _spread(spread)), (True, first)]
    while todo and room >= 0:
        flat, part = todo.pop()
        if isinstance(part, str):
            room -= len(part)
        elif flat or (isinstance(part, Group) and not part.hard):
            room -= part.width
        elif isinstance(part, Line):
            return True
        elif isinstance(part, Seq):
            todo += [(False, inner) for inner in reversed(part.parts)]
        elif isinstance(part, Group) and part.hugged:
            first, spread, _ = part.hugged
            todo += [(False, _spread(spread)), (True, first)]
        elif isinstance(part, Nest | Group):
            todo.append((False, part.content))
        elif isinstance(part, Raw):
            text, newline, _ = part.text.partition("\n")
            room -= len(text)
            if newline:
                return room >= 0
    return room >= 0


def _spread(part: Part) -> Part:
    """Unwrap a group, so that it breaks even if it would fit on one line."""
    return part.content if isinstance(part, Group) and not part.hard else part
