"""Layout of operator chains and method chains.

A chain that is too wide breaks at all of its lowest-precedence operators, or before all of its
method calls. An operand or an argument list breaks only if it is still too wide after that.
"""

from collections.abc import Sequence
from itertools import pairwise
from typing import NamedTuple

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import CODE, CONTROL_KEYWORDS, PRECEDENCE, kind_set
from meshc.tools.formatter.context import Formatter, rule
from meshc.tools.formatter.document import (
    COMMENT,
    HARD,
    SPREAD,
    Doc,
    Group,
    Line,
    Nest,
    Part,
    ends_in_comment,
    is_hard,
    row,
)

_PIPE, _RANGE, _ID = CODE["|>"], CODE[".."], CODE["ID"]
_LOGICAL = kind_set("and && or ||")
# These cannot start a continuation line, so the line breaks after them.
_TRAILING = kind_set("- ::")
_BEFORE_HEADER = kind_set(*CONTROL_KEYWORDS, "in when")
# The tokens that can follow the expression of a header, with the columns that they need.
_AFTER_HEADER = {CODE[name]: 3 for name in ("do", "->", "ARROW_NL")} | {
    CODE["="]: 2,
    CODE["when"]: 0,
}
_SPACE, _NOTHING = Line(" "), Line("")


class _ChainContext(NamedTuple):
    """The surroundings of a chain.

    The continuation lines of a `header`, such as a condition, are indented twice to set them apart
    from the body. `reserve` is the width of the `do`, `->` or `=` after the chain.
    """

    header: bool = False
    reserve: int = 0

    def indent(self, lines: Part) -> Part:
        """Indent the continuation lines of a chain."""
        return Nest(Nest(lines) if self.header else lines)


def _chain_context(cx: Formatter, n: Node) -> _ChainContext:
    reserve = _AFTER_HEADER.get(cx.kinds[n.end])
    if reserve is None:
        return _ChainContext()
    return _ChainContext(cx.kinds[n.start - 1] in _BEFORE_HEADER, reserve)


def _starts_with_comment(part: Part) -> bool:
    return isinstance(part, Doc) and part.begins == COMMENT


def format_operators(cx: Formatter, n: Node, operands: list[Part], operators: list[int]) -> Part:
    """Lay out the expression `n`. `operators` are the indices of the tokens between `operands`."""
    return _operators(cx, operands, operators, _chain_context(cx, n)) if operators else operands[0]


@rule("expr_body")
def _expression_body(cx: Formatter, n: Node) -> Part:
    """Lay out `= expression`. An operator chain moves to the next line before it breaks."""
    equals, value = n.children
    sign, body = cx.token(equals.start), cx.part(value)
    if value.expr.name == "full":
        is_chain = bool(value.children[1].children)
    else:
        is_chain = any(kind in PRECEDENCE for kind in cx.kinds[value.start + 1 : value.end])
    if not is_chain or is_hard(body) or ends_in_comment(sign):
        return row(sign, " ", body)
    return Group(row(sign, Nest(row(_SPACE, body))))


def _operators(
    cx: Formatter, operands: list[Part], operators: list[int], context: _ChainContext
) -> Part:
    """Split a chain at its lowest-precedence operators, and lay out the operands recursively."""
    if not operators:
        return operands[0]
    levels = [PRECEDENCE[cx.kinds[operator]] for operator in operators]
    weakest = min(levels)
    splits = [at for at, level in enumerate(levels) if level == weakest]
    first, *others = [
        _operators(
            cx,
            operands[start + 1 : end + 1],
            operators[start + 1 : end],
            _ChainContext(reserve=context.reserve if end == len(operators) else 0),
        )
        for start, end in pairwise([-1, *splits, len(operators)])
    ]
    kinds = {cx.kinds[operators[at]] for at in splits}
    pairs = list(zip([cx.token(operators[at]) for at in splits], others, strict=True))
    if _RANGE in kinds:
        return row(first, *(part for pair in pairs for part in pair))
    if _PIPE in kinds:
        stages = [part for sign, stage in pairs for part in (SPREAD, sign, " ", stage)]
        return row(first, Nest(row(*stages)))

    commented = False
    links: list[Part] = []
    for before, (sign, operand) in zip([first, *others], pairs, strict=False):
        comment_before = ends_in_comment(before) or _starts_with_comment(sign)
        comment_after = ends_in_comment(sign) or _starts_with_comment(operand)
        commented = commented or comment_before or comment_after
        if comment_before or not (comment_after or kinds & _TRAILING):
            links += [HARD if comment_before else _SPACE, row(sign, " ", operand)]
        else:
            links += [" ", sign, HARD if comment_after else _SPACE, operand]
    rest = context.indent(row(*links))
    if commented:
        return Group(row(first, rest))
    flat = [part for sign, operand in pairs for part in (" ", sign, " ", operand)]
    *middle, last = flat
    hugs = is_hard(last) or (len(pairs) == 1 and isinstance(last, Group) and last.huggable)
    hugs = hugs and not any(map(is_hard, middle))
    if kinds & _LOGICAL or splits[0] > 0:
        hugged = (row(first, *middle), last, "") if hugs and not is_hard(first) else None
        return Group(row(first, rest), hugged, reserve=context.reserve)
    # If the first operand spans several lines, a short remainder stays on its last line.
    hugged = (row(*middle), last, "") if hugs else None
    return row(first, Group(rest, hugged, reserve=context.reserve))


def format_postfix(cx: Formatter, n: Node, primary: Node, suffixes: Sequence[Node]) -> Part:
    """Lay out the expression `n`, an operand with its calls, fields, indexes and `?`."""
    pieces: list[list[Part]] = [[cx.part(primary)]]
    # `List.map(…)` names a function of a module, and is not a method call.
    is_module = cx.kinds[primary.start] == _ID and cx.word(primary.start)[0].isupper()
    calls = 0
    for at, suffix in enumerate(suffixes):
        name = suffix.expr.name
        following = suffixes[at + 1].expr.name if at + 1 < len(suffixes) else ""
        if name == "member_access" and following == "call" and not is_module:
            pieces.append([])
        is_module = is_module and name == "member_access" and cx.word(suffix.end - 1)[0].isupper()
        if name == "call":
            calls += 1
        if name == "struct_body":
            pieces[-1].append(" ")
        pieces[-1].append(cx.part(suffix))
    if calls < 2 or len(pieces) == 1:
        return row(*(part for piece in pieces for part in piece))
    first, *links = parts = [row(*piece) for piece in pieces]
    commented = any(ends_in_comment(a) or _starts_with_comment(b) for a, b in pairwise(parts))
    line = HARD if commented else _NOTHING
    context = _chain_context(cx, n)
    rest = context.indent(row(*(part for link in links for part in (line, link))))
    *middle, last = links
    hugs = is_hard(last) and not commented and not any(map(is_hard, middle))
    hugged = (row(*middle), last, "") if hugs else None
    return row(first, Group(rest, hugged, reserve=context.reserve))
