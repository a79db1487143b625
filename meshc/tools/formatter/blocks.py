"""Documents of what stands in lines: statements, arms, members, and the expressions that hold
them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import TypeAlias

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import kind_set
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
from meshc.tools.formatter.expressions import ExpressionRules
from meshc.tools.formatter.lists import ARGUMENTS

SEPARATORS = kind_set("NL ;")
_NEXT = Line("; ", hard=True)
_EXPRESSIONS = frozenset(("simple", "full"))

# Whether an empty line stands between two neighbours, if they are on several lines or not, and
# there was one or not.
Blanks: TypeAlias = Callable[[tuple[Node, bool], tuple[Node, bool], bool], bool]


def as_written(_: tuple[Node, bool], __: tuple[Node, bool], blank: bool) -> bool:
    """At most one empty line, where there was one."""
    return blank


def never(_: tuple[Node, bool], __: tuple[Node, bool], ___: bool) -> bool:
    """No empty lines."""
    return False


class BlockRules(ExpressionRules):
    """Blocks, closures and control flow."""

    def body(
        self,
        nodes: Iterable[Node],
        closing: int | None = None,
        blanks: Blanks = as_written,
        *,
        between: Line = _NEXT,
    ) -> Part:
        """Statements or members in lines of their own, one level deeper, and the comments above
        the token that closes them. `between` is the line end between two."""
        parts: list[Part] = []
        comments = self.comments
        previous: tuple[Node, bool] | None = None
        for n in nodes:
            if self.kinds[n.start] in SEPARATORS:
                continue
            own = comments.above.get(n.start)
            blank = own[0].blank if own else n.start in comments.blank
            above = self.comments_above(n.start)
            part = self.part(n)
            this = n, is_hard(part)
            if previous is None:
                parts.append(SPREAD)
            else:
                parts.append(BLANK if blanks(previous, this, blank) else between)
            parts += [*above, part]
            previous = this
        if closing in comments.above:
            blank = comments.above[closing][0].blank and previous is not None
            parts += [BLANK if blank else HARD, *self.comments_above(closing, closing=True)]
        return Nest(row(*parts)) if parts else ""

    def do_block(self, n: Node, blanks: Blanks = as_written) -> Part:
        """`do … end`"""
        opening, statements, end = n.children
        inside = self.body(statements.children, end.start, blanks)
        return row(self.token(opening.start), inside, SPREAD, self.token(end.start))

    def on_do_block(self, n: Node) -> Part:
        return self.do_block(n)

    # ------------------------------------------------------------ closures

    def on_closure(self, n: Node) -> Part:
        word, rest = n.children
        start = self.token(word.start)
        if rest.expr.name == "bare_closure":
            arrow, statements, end = rest.children
            return self.closure_block(row(start, " ", self.part(arrow)), statements.children, end)
        params, guard, body = rest.children
        head = self.with_blanks(start, params, guard)
        if body.expr.name == "closure_do":
            opening, statements, end = body.children
            return self.closure_block(row(head, " ", self.part(opening)), statements.children, end)
        arrow, more, end = body.children
        if not more.children:
            head = row(head, " ", self.token(arrow.start))
            return self.closure_block(head, self.behind_arrow(arrow), end, between=HARD)
        clauses = [self.clause(head, arrow)]
        for one in more.children:
            bar, clause = one.children
            params, guard, body = clause.children
            head = self.with_blanks(self.token(bar.start), params, guard)
            clauses.append(self.clause(head, body))
        gap = HARD if any(map(is_hard, clauses)) else " "
        parts = [part for clause in clauses for part in (clause, gap)]
        return row(*parts, self.token(end.start))

    def clause(self, head: Part, body: Node) -> Part:
        """One of several clauses of a closure. What needs several lines stands below the arrow."""
        if body.expr.name == "do_block":
            return row(head, " ", self.part(body))
        head = row(head, " ", self.token(body.start))
        nodes = self.behind_arrow(body)
        if not self.is_alone(nodes):
            return row(head, self.body(nodes, between=HARD))
        part = self.part(nodes[0])
        return row(head, Nest(row(HARD, part))) if is_hard(part) else row(head, " ", part)

    def closure_block(
        self, head: Part, statements: Sequence[Node], end: Node, *, between: Line = _NEXT
    ) -> Part:
        """The closure that begins with `head`, up to its `do` or `->`. A single statement stays in
        its line, unless it is a literal with braces or needs several lines."""
        nodes = [n for n in statements if self.kinds[n.start] not in SEPARATORS]
        comments = self.comments
        commented = end.start in comments.above or ends_in_comment(head)
        if not nodes and not commented:
            return row(head, " ", self.token(end.start))
        if commented or not self.is_alone(nodes, any_kind=between is _NEXT):
            inside = self.body(nodes, end.start, between=between)
            return row(head, inside, SPREAD, self.token(end.start))
        statement = self.part(nodes[0])
        braces = between is _NEXT and _is_literal(nodes[0])
        spread = braces or is_hard(statement) or ends_in_comment(statement)
        line = SPREAD if spread else Line(" ")
        content = row(head, Nest(row(line, statement)), line, self.token(end.start))
        return Group(content, pliable=True, wraps=not isinstance(statement, str))

    def on_param_list(self, n: Node) -> Part:
        """The parameters of `fn a, b -> …`"""
        return self.names(n)

    def names(self, n: Node) -> Part:
        """`x, x`, without a comma at the end."""
        first, more, last = n.children
        if last.start < last.end:
            following = last.end
            while self.kinds[following] in SEPARATORS:
                following += 1
            self.comments.drop(last.start, following)
        return row(self.part(first), *map(self.part, more.children))

    on_names = names

    # ------------------------------------------------------------ arrows

    def is_alone(self, nodes: Sequence[Node], *, any_kind: bool = False) -> bool:
        """Whether these are a single expression, or statement of `any_kind`, without a comment
        above it, which can stand in the line of what precedes it."""
        if len(nodes) != 1 or nodes[0].start in self.comments.above:
            return False
        return any_kind or nodes[0].expr.name in _EXPRESSIONS

    def behind_arrow(self, n: Node) -> Sequence[Node]:
        """The statements behind the arrow with which a node begins."""
        content = n.children[1]
        if content.expr.name in ("lines", "arm_lines"):
            return self.lines_of(content)
        return [content]

    def lines_of(self, n: Node) -> list[Node]:
        """The statements of `item line*` or of `arm_lines`."""
        first, more = n.children
        nodes = [first]
        for one in more.children:
            if self.kinds[one.start] not in SEPARATORS:
                nodes.append(one.children[1] if one.expr.name == "arm_item" else one)
        return nodes

    def arrow(self, n: Node) -> Part:
        """An arrow and what stands behind it: a value or block in its line, statements below."""
        arrow = self.token(n.start)
        nodes = self.behind_arrow(n)
        if nodes[0].expr.name == "do_block" or self.is_alone(nodes):
            return self.with_blanks(arrow, nodes[0])
        return row(arrow, self.body(nodes, between=HARD))

    on_arm_value = on_arm_value_lines = on_after_lines = arrow

    def on_arm(self, n: Node) -> Part:
        pattern, guard, body = n.children
        return self.with_blanks(self.part(pattern), guard, body)

    def on_after(self, n: Node) -> Part:
        return self.spaced(n.children, "___")

    # ------------------------------------------------------------ control

    def on_if(self, n: Node) -> Part:
        word, condition, do, statements, branches, last, end = n.children
        parts = [self.spaced((word, condition, do), "___")]
        for branch in branches.children:
            parts += [self.body(statements.children, branch.start), SPREAD]
            parts.append(self.spaced(branch.children[:4], "____"))
            statements = branch.children[4]
        if last.children:
            otherwise = last.children[0]
            parts += [self.body(statements.children, otherwise.start), SPREAD]
            word, statements = otherwise.children
            parts.append(self.token(word.start))
        parts += [self.body(statements.children, end.start), SPREAD, self.token(end.start)]
        return row(*parts)

    def on_case(self, n: Node) -> Part:
        *head, arms, end = n.children
        return self.arms(self.spaced(head, "___"), arms.children, end)

    def on_receive(self, n: Node) -> Part:
        word, do, arms, after, end = n.children
        return self.arms(self.spaced((word, do), "__"), [*arms.children, *after.children], end)

    def arms(self, head: Part, arms: Sequence[Node], end: Node) -> Part:
        """`head`, arms below it, and `end`."""
        inside = self.body(arms, end.start, never, between=HARD)
        return row(head, inside, SPREAD, self.token(end.start))

    def on_trailing(self, n: Node) -> Part:
        """The closure behind a call: `do |x| … end`"""
        do, params, statements, end = n.children
        inside = self.body(statements.children, end.start)
        head = self.with_blanks(self.token(do.start), params)
        return row(head, inside, SPREAD, self.token(end.start))

    def on_call(self, n: Node) -> Part:
        call = self.listed(n, shape=ARGUMENTS)
        return self.with_blanks(call, n.children[3])


def _is_literal(n: Node) -> bool:
    """Whether an expression is a struct or map written out."""
    if n.expr.name != "full" or n.children[1].children:
        return False
    prefixes, postfix = n.children[0].children
    primary, suffixes = postfix.children
    if prefixes.children:
        return False
    if suffixes.children:
        return bool(suffixes.children[-1].expr.name == "struct_body")
    return bool(primary.expr.name == "map")
