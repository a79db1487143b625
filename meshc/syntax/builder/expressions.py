"""Builder rules for expressions. Expressions that contain blocks are in `blocks`.

The grammar parses operators and operands as a flat list. Dijkstra's shunting-yard algorithm then
folds the list by precedence. All binary operators except `::` are left-associative.
"""

from bisect import bisect_left

from parsimonious.nodes import Node

from meshc.syntax import literals
from meshc.syntax.builder.context import RULES, TreeBuilder, rule
from meshc.syntax.token_kinds import CODE, NAME, PRECEDENCE, kind_set
from meshc.syntax.tree import (
    Atom,
    Binary,
    Bool,
    Break,
    Call,
    Continue,
    ErrorExpr,
    Expr,
    Field,
    FieldInit,
    Float,
    Index,
    Int,
    Interpolation,
    Json,
    List,
    Map,
    Name,
    Pipe,
    Regex,
    SelfPid,
    SelfValue,
    Send,
    Span,
    Spawn,
    String,
    StructLiteral,
    StructUpdate,
    Try,
    Tuple,
    Unary,
    Unit,
)

_SYNONYMS = {"++": "<>", "&&": "and", "||": "or"}
_OPERATOR = {kind: _SYNONYMS.get(NAME[kind], NAME[kind]) for kind in PRECEDENCE}
_PIPE, _SLOT, _MINUS, _DOT = CODE["|>"], CODE["SLOT"], CODE["-"], CODE["."]
_CONS = CODE["::"]
_PIPES = frozenset((_PIPE, _SLOT))
_CONTINUES_STAGE = (PRECEDENCE.keys() - _PIPES) | kind_set("( . [ ? {")
_PREFIXES = frozenset(CODE[name] for name in ("-", "!", "not"))
_INT, _FLOAT, _STR, _ID = CODE["INT"], CODE["FLOAT"], CODE["STR"], CODE["ID"]
_SELF, _ATOM, _REGEX, _NIL = CODE["self"], CODE["ATOM"], CODE["REGEX"], CODE["nil"]
_TRUE, _FALSE, _SEND = CODE["true"], CODE["false"], CODE["send"]
_BREAK, _CONTINUE = CODE["break"], CODE["continue"]

# An expression with its start and end offsets, which include any enclosing parentheses.
_Operand = tuple[Expr, int, int]


# ------------------------------------------------------------ operators


def _operand(cx: TreeBuilder, index: int) -> Expr:
    """Build an expression that consists of a single token."""
    kind = cx.kinds[index]
    start, end = cx.starts[index], cx.ends[index]
    span = Span(start, end)
    if kind == _ID:
        return Name(span, cx.text[start:end])
    if kind == _INT:
        return Int(span, cx.int_at(index))
    if kind == _STR:
        return String(span, cx.string_at(index))
    if kind == _FLOAT:
        return Float(span, cx.float_at(index))
    if kind == _ATOM:
        return Atom(span, cx.text[start + 1 : end])
    if kind in (_TRUE, _FALSE):
        return Bool(span, kind == _TRUE)
    if kind == _NIL:
        return Unit(span)
    if kind == _SELF:
        return SelfValue(span)
    if kind == _REGEX:
        pattern, _, flags = cx.text[start + 3 : end].rpartition("/")
        return Regex(span, pattern, flags)
    if kind == _BREAK:
        return Break(span)
    if kind == _CONTINUE:
        return Continue(span)
    if kind == CODE["OWNERSHIP"]:
        return Name(span, cx.text[start:end])
    return ErrorExpr(span)


def _negative_literal(cx: TreeBuilder, minus: int, index: int) -> Expr:
    """Build a negative literal from a `-` token and the number directly after it."""
    span = Span(cx.starts[minus], cx.ends[index])
    if cx.kinds[index] == _INT:
        return Int(span, cx.int_at(index, negative=True))
    return Float(span, cx.float_at(index, negative=True))


def _apply_prefixes(cx: TreeBuilder, prefixes: list[int], operand: Expr, end: int) -> Expr:
    """Apply prefix operators (token indices, outermost first)."""
    for index in reversed(prefixes):
        op = "-" if cx.kinds[index] == _MINUS else "not"
        operand = Unary(Span(cx.starts[index], end), op, operand)
    return operand


@rule("simple")
def _simple(cx: TreeBuilder, n: Node) -> Expr:
    """Build an expression of one-token operands, field accesses and operators."""
    index, end = n.start, n.end
    if end - index == 1:
        return _operand(cx, index)
    kinds, starts, ends = cx.kinds, cx.starts, cx.ends
    operands: list[_Operand] = []
    operators = []
    while True:
        begin = index
        prefixes = []
        while kinds[index] in _PREFIXES:
            prefixes.append(index)
            index += 1
        number = kinds[index] in (_INT, _FLOAT)
        if number and prefixes and kinds[prefixes[-1]] == _MINUS and kinds[index + 1] != _DOT:
            operand = _negative_literal(cx, prefixes.pop(), index)
        else:
            operand = _operand(cx, index)
        index += 1
        while index < end and kinds[index] == _DOT:
            name_span = cx.token_span(index + 1)
            operand = Field(
                Span(operand.span.start, name_span.end),
                operand,
                cx.word(index + 1),
                name_span,
            )
            index += 2
        last = ends[index - 1]
        if prefixes:
            operand = _apply_prefixes(cx, prefixes, operand, last)
        operands.append((operand, starts[begin], last))
        if index >= end:
            break
        operators.append(index)
        index += 1
    return _fold(cx, operands, operators) if operators else operands[0][0]


@rule("full")
def _full(cx: TreeBuilder, n: Node) -> Expr:
    first, more = n.children
    expr: Expr = _unary(cx, first)
    if not more.children:
        return expr
    starts, ends = cx.starts, cx.ends
    operands = [(expr, starts[first.start], ends[first.end - 1])]
    operators = []
    for part in more.children:
        operator, operand = part.children
        operators.append(operator.start)
        operands.append((_unary(cx, operand), starts[operand.start], ends[operand.end - 1]))
    return _fold(cx, operands, operators)


def _fold(cx: TreeBuilder, operands: list[_Operand], operators: list[int]) -> Expr:
    kinds = cx.kinds
    values = [operands[0]]
    pending: list[int] = []
    for operator, operand in zip(operators, operands[1:], strict=True):
        level = PRECEDENCE[kinds[operator]]
        # `a :: b :: c` is `a :: (b :: c)`.
        least = level + 1 if kinds[operator] == _CONS else level
        while pending and PRECEDENCE[kinds[pending[-1]]] >= least:
            _reduce(cx, values, pending.pop())
        pending.append(operator)
        values.append(operand)
    while pending:
        _reduce(cx, values, pending.pop())
    return values[0][0]


def _reduce(cx: TreeBuilder, values: list[_Operand], operator: int) -> None:
    right, left = values.pop(), values.pop()
    start, end = left[1], right[2]
    kind = cx.kinds[operator]
    if kind in _PIPES:
        expr = _pipe(cx, left, operator, right)
    else:
        expr = Binary(Span(start, end), _OPERATOR[kind], cx.token_span(operator), left[0], right[0])
    values.append((expr, start, end))


def _pipe(cx: TreeBuilder, left: _Operand, operator: int, right: _Operand) -> Expr:
    """Build a pipe. A final `?` applies to the result, so `x |> f()?` is `f(x)?`."""
    stage, stage_start, end = right
    try_ends = []
    while isinstance(stage, Try) and stage.span.start == stage_start:
        try_ends.append(end)
        end = cx.ends[bisect_left(cx.ends, end) - 1]
        stage = stage.operand
    if isinstance(stage, Call) and stage_start < stage.span.start:
        # A parenthesized call is an ordinary value, so the pipe calls its result.
        stage = Call(Span(stage_start, end), stage, (), (), False)
    # Truncate very long slot numbers. They are out of range either way.
    slot = 1 if cx.kinds[operator] == _PIPE else max(int(cx.word(operator)[1:-1][:9]), 1)
    expr: Expr = Pipe(Span(left[1], end), left[0], stage, slot, cx.token_span(operator))
    if isinstance(stage, Send | Spawn) and stage.span.start == stage_start:
        expr = _with_operand(stage, expr.span, left[0], slot) or expr
    for end in reversed(try_ends):
        expr = Try(Span(left[1], end), expr)
    return expr


def _with_operand(stage: Send | Spawn, span: Span, left: Expr, slot: int) -> Expr | None:
    """Insert a piped value into `send` or `spawn`. Return None if `slot` is out of range."""
    if isinstance(stage, Send):
        args = list(stage.args)
        args.insert(slot - 1, left)
        return Send(span, tuple(args)) if slot <= 2 else None
    args = [] if stage.target.span == stage.span else [stage.target, *stage.args]
    args.insert(slot - 1, left)
    return Spawn(span, args[0], tuple(args[1:])) if slot <= len(args) else None


@rule("unary")
def _unary(cx: TreeBuilder, n: Node) -> Expr:
    prefix, postfix = n.children
    if not prefix.children:
        return _postfix(cx, postfix)
    prefixes = [p.start for p in prefix.children]
    at = postfix.start
    if (
        postfix.end - at == 1
        and cx.kinds[at] in (_INT, _FLOAT)
        and cx.kinds[prefixes[-1]] == _MINUS
    ):
        operand = _negative_literal(cx, prefixes.pop(), at)
    else:
        operand = _postfix(cx, postfix)
    return _apply_prefixes(cx, prefixes, operand, cx.ends[n.end - 1])


# ------------------------------------------------------------ postfix forms


@rule("postfix")
def _postfix(cx: TreeBuilder, n: Node) -> Expr:
    primary, suffixes = n.children
    expr: Expr = RULES[primary.expr.name](cx, primary)
    if not suffixes.children:
        return expr
    start = cx.starts[n.start]
    for suffix in suffixes.children:
        span = Span(start, cx.ends[suffix.end - 1])
        name = suffix.expr.name
        if name == "call":
            expr = _call(cx, span, expr, suffix)
        elif name == "member_access":
            at = suffix.start + 1
            expr = Field(span, expr, cx.word(at), cx.token_span(at))
        elif name == "index":
            expr = Index(span, expr, cx.walk(suffix.children[1]))
        elif name == "try":
            expr = Try(span, expr)
        else:
            expr = StructLiteral(span, expr, _struct_fields(cx, suffix))
    return expr


def _call(cx: TreeBuilder, span: Span, callee: Expr, n: Node) -> Expr:
    args, keywords, trailing = _arguments(cx, n)
    if isinstance(callee, SelfValue):
        if args or keywords:
            cx.problem(n, "`self()` takes no arguments")
        return SelfPid(span)
    return Call(span, callee, args, keywords, trailing)


def _arguments(cx: TreeBuilder, n: Node) -> tuple[tuple[Expr, ...], tuple[FieldInit, ...], bool]:
    """Return a call's positional and keyword arguments, and whether it has a trailing closure."""
    _, listed, _, trailing = n.children
    args: list[Expr] = []
    keywords: list[FieldInit] = []
    for arg in cx.optional_spread(listed):
        if isinstance(arg, FieldInit):
            keywords.append(arg)
        elif keywords:
            cx.problems.report(
                "a positional argument cannot follow a keyword argument",
                arg.span.start,
                arg.span.end,
                help="put the keyword arguments last",
            )
        else:
            args.append(arg)
    if trailing.children:
        args.append(cx.walk(trailing.children[0]))
    return tuple(args), tuple(keywords), bool(trailing.children)


@rule("actor_call")
def _actor_call(cx: TreeBuilder, n: Node) -> Expr:
    args, keywords, _ = _arguments(cx, n.children[2])
    if keywords:
        entries = tuple((String(k.name_span, k.name), k.value) for k in keywords)
        span = Span(keywords[0].span.start, keywords[-1].span.end)
        args = (*args, Map(span, entries))
    if cx.kinds[n.start] == _SEND:
        return Send(cx.span(n), args)
    if not args and cx.kinds[n.start - 1] == _PIPE and cx.kinds[n.end] not in _CONTINUES_STAGE:
        # `_with_operand` replaces this placeholder, which it recognizes by its span.
        args = (ErrorExpr(cx.span(n)),)
    if not args:
        cx.problem(
            n, "`spawn` needs an actor as its first argument", help="spawn(actor, arguments…)"
        )
        return ErrorExpr(cx.span(n))
    return Spawn(cx.span(n), args[0], args[1:])


@rule("shorthand")
def _shorthand(cx: TreeBuilder, n: Node) -> FieldInit:
    name, span = cx.word(n.start), cx.token_span(n.start)
    if cx.kinds[n.end] == _ID and "\n" not in cx.text[span.end : cx.starts[n.end]]:
        help_ = f"write `{name}: value`, or `{name},` for a variable of the same name"
        cx.problem_at(n.end, f"expected `:` or `,` after the field `{name}`", help=help_)
    return FieldInit(span, name, span, Name(span, name))


def _struct_fields(cx: TreeBuilder, n: Node) -> tuple[FieldInit, ...]:
    """Build the fields of a `struct_body` node."""
    return tuple(cx.optional_spread(n.children[1]))


# ------------------------------------------------------------ primary forms


@rule("atom")
def _atom(cx: TreeBuilder, n: Node) -> Expr:
    return _operand(cx, n.start)


@rule("string")
def _string(cx: TreeBuilder, n: Node) -> Expr:
    quote = cx.word(n.start)
    holes: list[Expr] = []
    raw = [""]
    for part in n.children[1].children:
        if part.expr.name == "hole":
            holes.append(cx.walk(part.children[1]))
            raw.append("")
        else:
            raw[-1] += cx.word(part.start)
    if len(quote) == 3:
        texts = literals.heredoc_segments(raw)
    else:
        texts = [literals.unescape(text) for text in raw]
    if not holes:
        return String(cx.span(n), texts[0])
    parts: list[str | Expr] = [texts[0]] if texts[0] else []
    for hole, text in zip(holes, texts[1:], strict=True):
        parts.append(hole)
        if text:
            parts.append(text)
    return Interpolation(cx.span(n), tuple(parts))


@rule("paren")
def _paren(cx: TreeBuilder, n: Node) -> Expr:
    items = tuple(cx.optional_spread(n.children[1]))
    if not items:
        return Unit(cx.span(n))
    result: Expr = items[0] if len(items) == 1 else Tuple(cx.span(n), items)
    return result


@rule("list")
def _list(cx: TreeBuilder, n: Node) -> Expr:
    return List(cx.span(n), tuple(cx.optional_spread(n.children[1])))


@rule("map")
def _map(cx: TreeBuilder, n: Node) -> Expr:
    body = n.children[1]
    span = cx.span(n)
    if not body.children:
        return Map(span, ())
    first, rest = body.children[0].children
    expr = cx.walk(first)
    if rest.expr.name == "update":
        return StructUpdate(span, expr, tuple(cx.optional_spread(rest.children[1])))
    _, value, more, _ = rest.children
    entries = [(expr, cx.walk(value))]
    for entry in more.children:
        key, _, value = entry.children[1].children
        entries.append((cx.walk(key), cx.walk(value)))
    return Map(span, tuple(entries))


@rule("json")
def _json(cx: TreeBuilder, n: Node) -> Expr:
    return Json(cx.span(n), tuple(cx.optional_spread(n.children[1].children[1])))


@rule("field", "json_field")
def _field(cx: TreeBuilder, n: Node) -> FieldInit:
    name = cx.word(n.start)
    if name.startswith('"'):
        name = cx.string_at(n.start)
    return FieldInit(cx.span(n), name, cx.token_span(n.start), cx.walk(n.children[2]))
