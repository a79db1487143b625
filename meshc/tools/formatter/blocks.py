"""Layout of blocks: statements, arms, members, and the expressions that contain them."""

from collections.abc import Callable, Iterable, Sequence
from itertools import pairwise

from parsimonious.nodes import Node

from meshc.syntax.dedented_arms import arms_of_case
from meshc.syntax.leading_minus import looks_like_subtraction
from meshc.syntax.token_kinds import kind_set
from meshc.tools.formatter.context import Formatter, rule
from meshc.tools.formatter.document import (
    BLANK,
    HARD,
    SPREAD,
    Group,
    Line,
    Nest,
    Part,
    ends_in_comment,
    is_hard,
    row,
)
from meshc.tools.formatter.lists import ARGUMENTS, format_list

SEPARATORS = kind_set("NL ;")
_NEXT = Line("; ", hard=True)
_EXPRESSIONS = frozenset(("simple", "full"))

# A policy that decides whether an empty line separates two adjacent nodes. It receives each node
# with a flag for whether it is multi-line, and whether the source had an empty line there.
type Blanks = Callable[[tuple[Node, bool], tuple[Node, bool], bool], bool]


def as_written(_: tuple[Node, bool], __: tuple[Node, bool], blank: bool) -> bool:
    """Preserve an empty line from the source, collapsing several into one."""
    return blank


def never(_: tuple[Node, bool], __: tuple[Node, bool], ___: bool) -> bool:
    """Remove all empty lines."""
    return False


def format_body(
    cx: Formatter,
    nodes: Iterable[Node],
    closing: int | None = None,
    blanks: Blanks = as_written,
    *,
    between: Line = _NEXT,
) -> Part:
    """Lay out statements or members on separate, indented lines.

    The comments above the token `closing` are included. `between` is the line break that separates
    two nodes.
    """
    parts: list[Part] = []
    comments = cx.comments
    previous: tuple[Node, bool] | None = None
    for n in nodes:
        if cx.kinds[n.start] in SEPARATORS:
            continue
        comment_lines = comments.above.get(n.start)
        blank = comment_lines[0].blank if comment_lines else n.start in comments.blank
        above = cx.comments_above(n.start)
        start = cx.starts[n.start]
        if previous and looks_like_subtraction(cx.text, cx.starts[previous[0].start], start):
            cx.spaced_minuses.add(n.start)
        part = cx.part(n)
        this = n, is_hard(part)
        if previous is None:
            parts.append(SPREAD)
        else:
            parts.append(BLANK if blanks(previous, this, blank) else between)
        parts += [*above, part]
        previous = this
    if closing in comments.above:
        blank = comments.above[closing][0].blank and previous is not None
        parts += [BLANK if blank else HARD, *cx.comments_above(closing, closing=True)]
    return Nest(row(*parts)) if parts else ""


@rule("do_block")
def format_do_block(cx: Formatter, n: Node, blanks: Blanks = as_written) -> Part:
    """Lay out `do … end`."""
    opening, statements, end = n.children
    inside = format_body(cx, statements.children, end.start, blanks)
    return row(cx.token(opening.start), inside, SPREAD, cx.token(end.start))


# ------------------------------------------------------------ closures


@rule("closure")
def _closure(cx: Formatter, n: Node) -> Part:
    word, rest = n.children
    start = cx.token(word.start)
    if rest.expr.name == "bare_closure":
        arrow, statements, end = rest.children
        return _closure_block(cx, row(start, " ", cx.part(arrow)), statements.children, end)
    params, guard, body = rest.children
    head = cx.with_spaces(start, params, guard)
    if body.expr.name == "closure_do":
        opening, statements, end = body.children
        return _closure_block(cx, row(head, " ", cx.part(opening)), statements.children, end)
    arrow, more, end = body.children
    if not more.children:
        head = row(head, " ", cx.token(arrow.start))
        return _closure_block(cx, head, _after_arrow(cx, arrow), end, between=HARD)
    clauses = [_clause(cx, head, arrow)]
    for alternative in more.children:
        bar, clause = alternative.children
        params, guard, body = clause.children
        head = cx.with_spaces(cx.token(bar.start), params, guard)
        clauses.append(_clause(cx, head, body))
    gap = HARD if any(map(is_hard, clauses)) else " "
    parts = [part for clause in clauses for part in (clause, gap)]
    return row(*parts, cx.token(end.start))


def _clause(cx: Formatter, head: Part, body: Node) -> Part:
    """Lay out one clause of a multi-clause closure. A multi-line body starts below the arrow."""
    if body.expr.name == "do_block":
        return row(head, " ", cx.part(body))
    head = row(head, " ", cx.token(body.start))
    nodes = _after_arrow(cx, body)
    if not _is_single_expression(cx, nodes):
        return row(head, format_body(cx, nodes, between=HARD))
    part = cx.part(nodes[0])
    return row(head, Nest(row(HARD, part))) if is_hard(part) else row(head, " ", part)


def _closure_block(
    cx: Formatter, head: Part, statements: Sequence[Node], end: Node, *, between: Line = _NEXT
) -> Part:
    """Lay out a single-clause closure. `head` is the part up to its `do` or `->`.

    A single statement stays on the same line, unless it is a struct or map literal or needs several
    lines.
    """
    nodes = [n for n in statements if cx.kinds[n.start] not in SEPARATORS]
    comments = cx.comments
    commented = end.start in comments.above or ends_in_comment(head)
    if not nodes and not commented:
        return row(head, " ", cx.token(end.start))
    if commented or not _is_single_expression(cx, nodes, any_kind=between is _NEXT):
        inside = format_body(cx, nodes, end.start, between=between)
        return row(head, inside, SPREAD, cx.token(end.start))
    statement = cx.part(nodes[0])
    braces = between is _NEXT and _is_literal(nodes[0])
    spread = braces or is_hard(statement) or ends_in_comment(statement)
    line = SPREAD if spread else Line(" ")
    content = row(head, Nest(row(line, statement)), line, cx.token(end.start))
    return Group(content, huggable=True, wraps=not isinstance(statement, str))


@rule("names", "param_list", "bar_list")
def _names(cx: Formatter, n: Node) -> Part:
    """Format `x, x` without a trailing comma, as in `fn a, b -> …`."""
    first, more, last = n.children
    if last.start < last.end:
        following = last.end
        while cx.kinds[following] in SEPARATORS:
            following += 1
        cx.comments.drop(last.start, following)
    return row(cx.part(first), *map(cx.part, more.children))


# ------------------------------------------------------------ arrows


def _is_single_expression(cx: Formatter, nodes: Sequence[Node], *, any_kind: bool = False) -> bool:
    """Return whether `nodes` is a single expression with no comment above it.

    Such a body can stay on the line of its header. With `any_kind`, any statement qualifies.
    """
    if len(nodes) != 1 or nodes[0].start in cx.comments.above:
        return False
    return any_kind or nodes[0].expr.name in _EXPRESSIONS


def _after_arrow(cx: Formatter, n: Node) -> Sequence[Node]:
    """Return the statements that follow the arrow at the start of `n`."""
    content = n.children[1]
    if content.expr.name in ("lines", "arm_lines"):
        return _lines_of(cx, content)
    return [content]


def _lines_of(cx: Formatter, n: Node) -> list[Node]:
    """Return the statements of a `lines` or `arm_lines` node."""
    first, more = n.children
    nodes = [first]
    for element in more.children:
        if cx.kinds[element.start] not in SEPARATORS:
            nodes.append(element.children[1] if element.expr.name == "arm_item" else element)
    return nodes


@rule("arm_value", "arm_value_lines", "after_lines")
def _arrow(cx: Formatter, n: Node) -> Part:
    """Lay out an arrow and its body. A value or `do` stays on the line, and statements do not.

    A single `return` stays where it is written.
    """
    arrow = cx.token(n.start)
    nodes = _after_arrow(cx, n)
    is_inline = n.expr.name == "arm_value"
    may_join = is_inline or n.start not in cx.arrows_above_bare_arms
    is_single = may_join and _is_single_expression(cx, nodes, any_kind=is_inline)
    if nodes[0].expr.name == "do_block" or is_single:
        return cx.with_spaces(arrow, nodes[0])
    return row(arrow, format_body(cx, nodes, between=HARD))


# ------------------------------------------------------------ control flow


@rule("if")
def _if(cx: Formatter, n: Node) -> Part:
    word, condition, do, statements, branches, last, end = n.children
    parts = [cx.join_with_spacing((word, condition, do), "___")]
    for branch in branches.children:
        parts += [format_body(cx, statements.children, branch.start), SPREAD]
        parts.append(cx.join_with_spacing(branch.children[:4], "____"))
        statements = branch.children[4]
    if last.children:
        otherwise = last.children[0]
        parts += [format_body(cx, statements.children, otherwise.start), SPREAD]
        word, statements = otherwise.children
        parts.append(cx.token(word.start))
    parts += [format_body(cx, statements.children, end.start), SPREAD, cx.token(end.start)]
    return row(*parts)


@rule("case")
def _case(cx: Formatter, n: Node) -> Part:
    *head, lines, end = n.children
    arms = list(arms_of_case(cx.text, cx.starts, lines))
    for above, arm in pairwise(arms):
        if above.expr.name == "arm" and arm.expr.name == "bare_arm":
            cx.arrows_above_bare_arms.add(above.children[2].start)
    return _arms(cx, cx.join_with_spacing(head, "___"), arms, end)


@rule("receive")
def _receive(cx: Formatter, n: Node) -> Part:
    *head, arms, after, end = n.children
    return _arms(cx, cx.join_with_spacing(head, "___"), [*arms.children, *after.children], end)


@rule("after")
def _after(cx: Formatter, n: Node) -> Part:
    *parts, _separators = n.children
    return cx.join_with_spacing(parts, "___")


def _arms(cx: Formatter, head: Part, arms: Sequence[Node], end: Node) -> Part:
    """Lay out `head`, the indented arms, and `end`."""
    inside = format_body(cx, arms, end.start, never, between=HARD)
    return row(head, inside, SPREAD, cx.token(end.start))


@rule("trailing")
def _trailing(cx: Formatter, n: Node) -> Part:
    """Lay out a trailing closure, `do |x| … end`."""
    do, params, statements, end = n.children
    inside = format_body(cx, statements.children, end.start)
    head = cx.with_spaces(cx.token(do.start), params)
    return row(head, inside, SPREAD, cx.token(end.start))


@rule("call")
def _call(cx: Formatter, n: Node) -> Part:
    call = format_list(cx, n, shape=ARGUMENTS)
    return cx.with_spaces(call, n.children[3])


def _is_literal(n: Node) -> bool:
    """Return whether an expression is a struct or map literal."""
    if n.expr.name != "full" or n.children[1].children:
        return False
    prefixes, postfix = n.children[0].children
    primary, suffixes = postfix.children
    if prefixes.children:
        return False
    if suffixes.children:
        return bool(suffixes.children[-1].expr.name == "struct_body")
    return bool(primary.expr.name == "map")
