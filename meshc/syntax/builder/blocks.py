"""Builder rules for blocks, closures, `if`, `case`, `receive` and loops."""

from collections.abc import Sequence

from parsimonious.nodes import Node

from meshc.syntax.builder.context import RULES, TreeBuilder, rule
from meshc.syntax.dedented_arms import arms_of_case
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.foreign_constructs import CONSTRUCT_HELP
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tree import (
    Arm,
    Block,
    Call,
    Case,
    Clause,
    Closure,
    ErrorExpr,
    Expr,
    For,
    If,
    Import,
    Int,
    Name,
    Param,
    Pattern,
    PWildcard,
    Receive,
    Span,
    Statement,
    While,
)
lazy from meshc.syntax.builder.bare_arms import rebuild

_ID, _SEMI, _NL, _ERROR = CODE["ID"], CODE[";"], CODE["NL"], CODE["ERROR"]


# ------------------------------------------------------------ blocks


def build_block(cx: TreeBuilder, n: Node) -> Block:
    """Build the `Block` for a `stmts` node."""
    return build_statements(cx, n.start, n.children)


def build_statements(cx: TreeBuilder, at: int, lines: list[Node]) -> Block:
    """Build a `Block` from `sep` and item nodes. `at` is the index of its first token."""
    statements = []
    first = last = None
    for line in lines:
        name = line.expr.name
        if name == "sep":
            continue
        statements.append(RULES[name](cx, line))
        if first is None:
            first = line
        last = line
    if first is None or last is None:
        where = cx.ends[at - 1] if at else cx.starts[at]
        return Block(Span(where, where), ())
    if any(s.__class__ in (Call, Name) for s in statements):
        _check_stray_words(cx.text, statements, cx.problems)
    return Block(Span(cx.starts[first.start], cx.ends[last.end - 1]), tuple(statements))


@rule("do_block")
def build_do_block(cx: TreeBuilder, n: Node) -> Block:
    return build_block(cx, n.children[1])


def build_expression_block(cx: TreeBuilder, n: Node) -> Block:
    """Wrap an expression in a `Block`, for use as the body of an arm or a closure."""
    return Block(cx.span(n), (cx.walk(n),))


@rule("lines")
def _lines(cx: TreeBuilder, n: Node) -> Block:
    return build_statements(cx, n.start, [n.children[0], *n.children[1].children])


@rule("arm_lines")
def _arm_lines(cx: TreeBuilder, n: Node) -> Block:
    lines = [n.children[0]]
    for more in n.children[1].children:
        lines.append(more.children[1] if more.expr.name == "arm_item" else more)
    return build_statements(cx, n.start, lines)


def _body(cx: TreeBuilder, n: Node) -> Block:
    """Build the body that follows an arrow: `"->" x` or `ARROW_NL x`."""
    content = n.children[1]
    if content.expr.name in ("do_block", "lines", "arm_lines"):
        block: Block = cx.walk(content)
        return block
    return build_expression_block(cx, content)


def _bare_span(cx: TreeBuilder, n: Node) -> Span:
    """Return the span of a node, excluding trailing separators."""
    end = n.end
    while cx.kinds[end - 1] in (_NL, _SEMI):
        end -= 1
    return Span(cx.starts[n.start], cx.ends[end - 1])


def _check_stray_words(text: str, statements: Sequence[Statement], problems: SyntaxErrors) -> None:
    """Report `from A import f as g`, `link pid`, `alias A.B` and `clustered(work) fn …`.

    The first three would parse as several statements. The last is the obsolete form of `@cluster`.
    Statement separators are optional, so the grammar alone does not reject these forms.
    """
    for at, statement in enumerate(statements):
        following = statements[at + 1] if at + 1 < len(statements) else None
        adjacent = following is not None and not any(
            separator in text[statement.span.end : following.span.start] for separator in "\n\r;"
        )
        if isinstance(statement, Import):
            if adjacent and isinstance(following, Name) and following.name == "as":
                module = ".".join(statement.path)
                message = "expected a module name after `as`"
                advice = f"write `import {module} as Name`"
                if statement.names is not None:
                    message = "an imported name cannot be renamed"
                    advice += ", and qualify the name with `Name.`"
                problems.report(
                    message,
                    following.span.start,
                    following.span.end,
                    label="`as` renames a module",
                    help=advice,
                )
            continue
        if adjacent and isinstance(statement, Name) and statement.name in ("link", "monitor"):
            message = f"expected `(` after `{statement.name}`"
            problems.report(message, *statement.span, help=f"write `{statement.name}(pid)`")
        if adjacent and isinstance(statement, Name) and statement.name in CONSTRUCT_HELP:
            message = f"there is no `{statement.name}` in Mesh"
            problems.report(message, *statement.span, help=CONSTRUCT_HELP[statement.name])
        callee = statement.callee if isinstance(statement, Call) else statement
        if isinstance(callee, Name) and callee.name == "clustered":
            if callee is statement and not adjacent:
                continue
            problems.report(
                "the `clustered` declaration has been removed",
                callee.span.start,
                callee.span.end,
                help="write `@cluster pub fn …` or `@cluster(N) pub fn …`",
            )


# ------------------------------------------------------------ closures


@rule("closure")
def _closure(cx: TreeBuilder, n: Node) -> Expr:
    span = cx.span(n)
    rest = n.children[1]
    if rest.expr.name == "bare_closure":
        return Closure(span, (Clause(span, (), None, build_block(cx, rest.children[1])),))
    params, guard, body = rest.children
    begin = cx.starts[rest.start]
    first_params, first_guard = _closure_params(cx, params), build_guard(cx, guard)
    if body.expr.name == "closure_do":
        block = build_block(cx, body.children[1])
        return Closure(span, (Clause(span, first_params, first_guard, block),))
    arrow, more, _ = body.children
    clauses = [
        Clause(Span(begin, _bare_span(cx, arrow).end), first_params, first_guard, _body(cx, arrow))
    ]
    for part in more.children:
        clause = part.children[1]
        params, guard, body = clause.children
        block = build_do_block(cx, body) if body.expr.name == "do_block" else _body(cx, body)
        clauses.append(
            Clause(
                _bare_span(cx, clause), _closure_params(cx, params), build_guard(cx, guard), block
            )
        )
    return Closure(span, tuple(clauses))


@rule("trailing")
def _trailing(cx: TreeBuilder, n: Node) -> Closure:
    _, bars, body, _ = n.children
    params: tuple[Param, ...] = ()
    if bars.children:
        params = tuple(cx.optional_spread(bars.children[0].children[1]))
    span = cx.span(n)
    return Closure(span, (Clause(span, params, None, build_block(cx, body)),))


def _closure_params(cx: TreeBuilder, n: Node) -> tuple[Param, ...]:
    if not n.children:
        return ()
    params = n.children[0]
    if params.expr.name == "params":
        return tuple(cx.optional_spread(params.children[1]))
    return tuple(cx.spread(params.children[1]))


def build_guard(cx: TreeBuilder, n: Node) -> Expr | None:
    """Build the condition of a `guard?` node, or return None if the guard is absent."""
    return cx.walk(n.children[0].children[1]) if n.children else None


# ------------------------------------------------------------ control flow


@rule("if")
def _if(cx: TreeBuilder, n: Node) -> Expr:
    _, condition, _, then, elifs, last, _ = n.children
    end = cx.ends[n.end - 1]
    orelse: Block | None = None
    if last.children:
        orelse = build_block(cx, last.children[0].children[1])
    for branch in reversed(elifs.children):
        _, _, other, _, block = branch.children
        span = Span(cx.starts[branch.start + 1], end)
        nested = If(span, cx.walk(other), build_block(cx, block), orelse)
        orelse = Block(span, (nested,))
    return If(cx.span(n), cx.walk(condition), build_block(cx, then), orelse)


@rule("case")
def _case(cx: TreeBuilder, n: Node) -> Expr:
    _, subject, _, lines, _ = n.children
    arms = arms_of_case(cx.text, cx.starts, lines)
    return Case(cx.span(n), cx.walk(subject), tuple(map(cx.walk, arms)))


def build_arms(cx: TreeBuilder, n: Node) -> tuple[Arm, ...]:
    return tuple(_arm(cx, arm) for arm in n.children if arm.expr.name == "arm")


@rule("arm")
def _arm(cx: TreeBuilder, n: Node) -> Arm:
    pattern, guard, body = n.children
    return Arm(_bare_span(cx, n), cx.walk(pattern), build_guard(cx, guard), _body(cx, body))


@rule("bare_arm")
def _bare_arm(cx: TreeBuilder, n: Node) -> Arm:
    span, guard = cx.span(n), build_guard(cx, n.children[1])
    broken = Block(Span(span.end, span.end), (ErrorExpr(span),))
    if _is_call(cx, n.start):
        advice = "a body of several statements starts on the line below its `->`"
        cx.problem(n, "expected an arm, found a call", help=advice)
        return Arm(span, PWildcard(span), guard, broken)
    pattern: Pattern = cx.walk(n.children[0])
    # Error recovery replaces a broken part with an ERROR token, which needs no second error.
    if _ERROR in cx.kinds[n.start : n.end]:
        return Arm(span, pattern, guard, broken)
    return Arm(span, pattern, guard, Block(pattern.span, (rebuild(cx, pattern),)))


def _is_call(cx: TreeBuilder, at: int) -> bool:
    """Return whether a call of a function, which looks like a pattern, starts at the token `at`."""
    while cx.kinds[at + 1] == CODE["."]:
        at += 2
    return cx.kinds[at : at + 2] == _ID + CODE["("] and cx.word(at)[:1].islower()


def build_timeout(cx: TreeBuilder, n: Node) -> Expr:
    """Build the timeout of a `receive` or an `assert_receive`, and reject a negative literal."""
    timeout: Expr = cx.walk(n)
    if isinstance(timeout, Int) and timeout.value < 0:
        cx.problem(
            n,
            "a timeout cannot be negative",
            help="to wait without a limit, write a `receive` without `after`; "
            "to check the mailbox without waiting, write 0",
        )
    return timeout


@rule("receive")
def _receive(cx: TreeBuilder, n: Node) -> Expr:
    *_, arms, after, _ = n.children
    timeout: Expr | None = None
    body: Block | None = None
    if after.children:
        _, milliseconds, timeout_body, _ = after.children[0].children
        timeout, body = build_timeout(cx, milliseconds), _body(cx, timeout_body)
    return Receive(cx.span(n), build_arms(cx, arms), timeout, body)


@rule("while")
def _while(cx: TreeBuilder, n: Node) -> Expr:
    return While(cx.span(n), cx.walk(n.children[1]), build_do_block(cx, n.children[2]))


@rule("for")
def _for(cx: TreeBuilder, n: Node) -> Expr:
    _, binding, _, iterable, guard, body = n.children
    braces = binding.expr.name == "for_names"
    pattern: Pattern | None = None
    indices: list[int] = []
    if braces:
        indices = cx.optional_words(binding.children[1])
    elif binding.end - binding.start == 1 and cx.kinds[binding.start] == _ID:
        indices = [binding.start]
    else:
        pattern = cx.walk(binding)
    return For(
        cx.span(n),
        tuple(cx.word(index) for index in indices),
        braces,
        pattern,
        cx.walk(iterable),
        build_guard(cx, guard),
        build_do_block(cx, body),
    )
