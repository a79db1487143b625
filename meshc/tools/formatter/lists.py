"""Layout of comma-separated lists in brackets."""

from collections.abc import Sequence
from itertools import zip_longest
from typing import Final, NamedTuple

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import CODE
from meshc.tools.formatter.context import Formatter, rule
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
    """A list element: its space-separated nodes, and the token index of its comma, if any."""

    nodes: Sequence[Node]
    comma: int | None


class Shape(NamedTuple):
    """The layout of a list. By default, a list stays on one line unless it contains comments.

    Attributes:
        breaks: Use one line per element if the list is too wide or an element is multi-line.
        spread: Always use one line per element, without a trailing comma.
        pad: The space, if any, inside the brackets.
        huggable: As the last argument of a call that is too wide, break instead of the call.
    """

    breaks: bool = False
    spread: bool = False
    pad: str = ""
    huggable: bool = False


INLINE: Final = Shape()
ARGUMENTS: Final = Shape(breaks=True)
LITERAL: Final = Shape(breaks=True, huggable=True)
LINES: Final = Shape(spread=True)


def list_elements(cx: Formatter, listed: Node) -> list[Element]:
    """Return the elements of a possibly optional `x x_more* ","?`, where `x_more = "," x`."""
    if not listed.children:
        return []
    if not listed.expr.name:
        listed = listed.children[0]
    first, more, *end = listed.children
    nodes = [first, *(element.children[-1] for element in more.children)]
    commas = [
        element.start if cx.kinds[element.start] == _COMMA else None for element in more.children
    ]
    last = end[0].start if end and end[0].start < end[0].end else None
    return [Element((node,), at) for node, at in zip(nodes, [*commas, last], strict=True)]


@rule("type_args", "bound_args", "type_params", "variant_fields", "for_names")
@rule("pat_tuple", "pat_args", "pat_list")
def format_list(cx: Formatter, n: Node, at: int = 0, shape: Shape = INLINE) -> Part:
    """Lay out the list `"(" x? ")"` that starts at child `at` of `n`."""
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
    """Lay out a bracketed list. `before` follows the opening bracket on the same line."""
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
    members = [cx.join_with_spacing(nodes, "_" * len(nodes)) for nodes, _ in elements]
    commas = [cx.token(comma) if comma else "," for _, comma in elements[:-1]]
    if commented or shape.spread:
        if last_comma is not None:
            commas.append(cx.token(last_comma))
        return _one_per_line(cx, head, above, members, commas, end)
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
    yields = not shape.huggable and not any(map(is_hard, others))
    hugged = flat if yields and _can_hug(cx, last, elements[-1]) else None
    return Group(content, hugged, huggable=shape.huggable)


def _is_commented(cx: Formatter, opening: Node, elements: list[Element], closing: Node) -> bool:
    """Return whether a comment between the elements or brackets forces a line break."""
    has_breaking_comment = cx.comments.has_breaking_comment
    return (
        has_breaking_comment(opening.start)
        or closing.start in cx.comments.above
        or any(
            has_breaking_comment(nodes[0].start) or has_breaking_comment(nodes[-1].end - 1)
            for nodes, _ in elements
        )
        or any(comma is not None and has_breaking_comment(comma) for _, comma in elements)
    )


def _one_per_line(
    cx: Formatter,
    head: Part,
    above: list[list[Part]],
    members: list[Part],
    commas: list[Part],
    end: int,
) -> Part:
    """Lay out a list with one element per line, each below its comments."""
    inner: list[Part] = []
    for comments, member, comma in zip_longest(above, members, commas, fillvalue=""):
        inner += [SPREAD, *comments, row(member, comma)]
    last = cx.comments_above(end, closing=True)
    if last:
        inner += [HARD, *last]
    return row(head, Nest(row(*inner)) if inner else "", SPREAD, cx.token(end))


def _can_hug(cx: Formatter, last: Part, element: Element) -> bool:
    """Return whether a call's last argument can break while the others stay on the first line."""
    if not is_hard(last):
        return isinstance(last, Group) and last.huggable
    value = element.nodes[-1]
    if value.expr.name == "field":
        value = value.children[-1]
    return not _is_pipe(cx, value)


def _is_pipe(cx: Formatter, n: Node) -> bool:
    """Return whether an expression is an operator chain that contains `|>`."""
    if n.expr.name == "full":
        return any(cx.kinds[more.start] == _PIPE for more in n.children[1].children)
    return n.expr.name == "simple" and _PIPE in cx.kinds[n.start : n.end]
