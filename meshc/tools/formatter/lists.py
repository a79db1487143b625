"""Documents of lists in brackets, of whatever kind."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import zip_longest
from typing import Final, NamedTuple

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import CODE
from meshc.tools.formatter.context import Formatter
from meshc.tools.formatter.document import (
    HARD,
    SPREAD,
    WORD,
    Doc,
    Group,
    IfBreak,
    Line,
    Nest,
    Part,
    is_hard,
    row,
)

_COMMA, _PIPE = CODE[","], CODE["|>"]


class Element(NamedTuple):
    """A member of a list: nodes with blanks between them, and the comma behind it, if any."""

    nodes: Sequence[Node]
    comma: int | None


class Shape(NamedTuple):
    """How a list is laid out. It stands on one line, unless there are comments in it;

    * if it `breaks`, it has one member a line where it is too wide, or one member needs several;
    * if it is `spread`, it always has, and no comma at the end.

    `pad` is a blank inside the brackets, if any. A `pliable` list is the one that gives way when it
    is the last argument of a call that is too wide.
    """

    breaks: bool = False
    spread: bool = False
    pad: str = ""
    pliable: bool = False


INLINE: Final = Shape()
ARGUMENTS: Final = Shape(breaks=True)
LITERAL: Final = Shape(breaks=True, pliable=True)
LINES: Final = Shape(spread=True)


def list_elements(cx: Formatter, listed: Node) -> list[Element]:
    """The members of `x x_more* ","?`, which may be optional, where `x_more = "," x`."""
    if not listed.children:
        return []
    if not listed.expr.name:
        listed = listed.children[0]
    first, more, *end = listed.children
    nodes = [first, *(one.children[-1] for one in more.children)]
    commas = [one.start if cx.kinds[one.start] == _COMMA else None for one in more.children]
    last = end[0].start if end and end[0].start < end[0].end else None
    return [Element((node,), at) for node, at in zip(nodes, [*commas, last], strict=True)]


def format_list(cx: Formatter, n: Node, at: int = 0, shape: Shape = INLINE) -> Part:
    """The list that begins with the part `at` of a rule: `"(" x? ")"`."""
    opening, members, closing = n.children[at : at + 3]
    return format_bracketed(cx, opening, list_elements(cx, members), closing, shape)


def format_bracketed(
    cx: Formatter,
    opening: Node,
    elements: list[Element],
    closing: Node,
    shape: Shape = INLINE,
    *,
    before: Part = "",
) -> Part:
    """A list in brackets; `before` stands behind the first bracket, in its line."""
    comments = cx.comments
    end = closing.start
    last_comma = elements[-1].comma if elements else None
    if last_comma is not None and shape.spread:
        comments.drop(last_comma, end)
        last_comma = None
    commented = _is_commented(cx, opening, elements, closing)
    if last_comma is not None and not commented:
        comments.drop(last_comma, end)
    head = row(cx.token(opening.start), before)
    above = [cx.comments_above(nodes[0].start) for nodes, _ in elements]
    members = [cx.spaced(nodes, "_" * len(nodes)) for nodes, _ in elements]
    commas = [cx.token(comma) if comma else "," for _, comma in elements[:-1]]
    if commented or shape.spread:
        if last_comma is not None:
            commas.append(cx.token(last_comma))
        return _one_a_line(cx, head, above, members, commas, end)
    close = cx.token(end)
    if not elements:
        return row(head, close)
    *others, last = members
    parts = [part for pair in zip(others, commas, strict=True) for part in (*pair, " ")]
    pad = " " if before or (isinstance(head, Doc) and head.ends == WORD) else shape.pad
    flat = row(head, pad, *parts), last, row(shape.pad, close)
    if not shape.breaks:
        return row(*flat)
    inner = [Line(" ") if part == " " else part for part in (*parts, last)]
    if last_comma is not None:
        inner.append(IfBreak(","))
    content = row(head, Nest(row(Line(pad), *inner)), Line(shape.pad), close)
    yields = not shape.pliable and not any(map(is_hard, others))
    hugged = flat if yields and _gives_way(cx, last, elements[-1]) else None
    return Group(content, hugged, pliable=shape.pliable)


def _is_commented(cx: Formatter, opening: Node, elements: list[Element], closing: Node) -> bool:
    """Whether there are comments between the members, or between them and the brackets."""
    near = cx.comments.near
    return (
        near(opening.start)
        or closing.start in cx.comments.above
        or any(near(nodes[0].start) or near(nodes[-1].end - 1) for nodes, _ in elements)
        or any(comma is not None and near(comma) for _, comma in elements)
    )


def _one_a_line(
    cx: Formatter,
    head: Part,
    above: list[list[Part]],
    members: list[Part],
    commas: list[Part],
    end: int,
) -> Part:
    """A list with one member a line, and the comments above them."""
    inner: list[Part] = []
    for comments, member, comma in zip_longest(above, members, commas, fillvalue=""):
        inner += [SPREAD, *comments, row(member, comma)]
    last = cx.comments_above(end, closing=True)
    if last:
        inner += [HARD, *last]
    return row(head, Nest(row(*inner)) if inner else "", SPREAD, cx.token(end))


def _gives_way(cx: Formatter, last: Part, element: Element) -> bool:
    """Whether the last argument of a call can have several lines while the others stay."""
    if not is_hard(last):
        return isinstance(last, Group) and last.pliable
    value = element.nodes[-1]
    if value.expr.name == "field":
        value = value.children[-1]
    return not _is_pipe(cx, value)


def _is_pipe(cx: Formatter, n: Node) -> bool:
    """Whether an expression is a chain with `|>` in it."""
    if n.expr.name == "full":
        return any(cx.kinds[more.start] == _PIPE for more in n.children[1].children)
    return n.expr.name == "simple" and _PIPE in cx.kinds[n.start : n.end]
