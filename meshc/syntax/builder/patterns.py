"""Builder rules for types and patterns."""

from parsimonious.nodes import Node

from meshc.syntax.builder.context import TreeBuilder, rule
from meshc.syntax.token_kinds import CODE, kind_set
from meshc.syntax.tree import (
    FieldInit,
    PAs,
    PAtom,
    Pattern,
    PCons,
    PConstructor,
    PList,
    PLiteral,
    PName,
    POr,
    PStruct,
    PTuple,
    PWildcard,
    Span,
    TypeExpr,
    TypeFun,
    TypeName,
    TypeOption,
    TypeResult,
    TypeTuple,
)

_INT, _FLOAT, _STR, _ATOM = CODE["INT"], CODE["FLOAT"], CODE["STR"], CODE["ATOM"]
_BEFORE_ARM = kind_set("NL do")
_CONSTANTS: dict[str, bool | None] = {CODE["true"]: True, CODE["false"]: False, CODE["nil"]: None}


# ------------------------------------------------------------ types


@rule("type_ann")
def _type_ann(cx: TreeBuilder, n: Node) -> TypeExpr:
    type_: TypeExpr = cx.walk(n.children[1])
    return type_


@rule("type_named")
def _type_named(cx: TreeBuilder, n: Node) -> TypeExpr:
    path, args, option, error = n.children
    end = args.end if args.children else path.end
    start = cx.starts[n.start]
    result: TypeExpr = TypeName(
        Span(start, cx.ends[end - 1]), cx.path(path), build_type_args(cx, args)
    )
    return _with_suffixes(cx, result, option, error)


def _with_suffixes(cx: TreeBuilder, type_: TypeExpr, option: Node, error: Node) -> TypeExpr:
    """Apply the optional suffixes of `T?` and `T!E` to a type."""
    start = type_.span.start
    if option.children:
        type_ = TypeOption(Span(start, cx.ends[option.end - 1]), type_)
    if error.children:
        other = cx.walk(error.children[0].children[1])
        type_ = TypeResult(Span(start, other.span.end), type_, other)
    return type_


def build_type_args(cx: TreeBuilder, n: Node) -> tuple[TypeExpr, ...]:
    """Build the type arguments of a `type_args?` node."""
    return tuple(cx.optional_spread(n.children[0].children[1])) if n.children else ()


@rule("type_paren")
def _type_paren(cx: TreeBuilder, n: Node) -> TypeExpr:
    """Build the tuple type `(A, B)` or the function type `(A, B) -> R`."""
    before, arrow = n.children
    if not arrow.children:
        type_: TypeExpr = cx.walk(before)
        return type_
    _, params, end, option, error = before.children
    if option.children or error.children:
        cx.problem_at(
            end.end, "the parameter list of a function type cannot be followed by `?` or `!`"
        )
    result = cx.walk(arrow.children[0].children[1])
    return TypeFun(cx.span(n), tuple(cx.optional_spread(params)), result)


@rule("fun_paren")
def _fun_paren(cx: TreeBuilder, n: Node) -> TypeExpr:
    _, params, _, _, result = n.children
    return TypeFun(cx.span(n), tuple(cx.optional_spread(params)), cx.walk(result))


@rule("type_tuple")
def _type_tuple(cx: TreeBuilder, n: Node) -> TypeExpr:
    _, inner, end, option, error = n.children
    items = tuple(cx.optional_spread(inner))
    span = Span(cx.starts[n.start], cx.ends[end.end - 1])
    type_ = items[0] if len(items) == 1 else TypeTuple(span, items)
    return _with_suffixes(cx, type_, option, error)


@rule("type_fun")
def _type_fun(cx: TreeBuilder, n: Node) -> TypeExpr:
    name, _, params, _, _, result = n.children
    if cx.word(name.start) != "Fun":
        cx.problem(
            name,
            f"expected a type, found `{cx.word(name.start)}(`",
            help="a function type is written Fun(A, B) -> R",
        )
    return TypeFun(cx.span(n), tuple(cx.optional_spread(params)), cx.walk(result))


# ------------------------------------------------------------ patterns


@rule("pattern")
def _pattern(cx: TreeBuilder, n: Node) -> Pattern:
    inner, more, as_part = n.children
    result: Pattern = cx.walk(inner)
    if more.children:
        tails = [(item.start + 1, cx.walk(item.children[1])) for item in more.children[0].children]
        result = build_cons(cx, [(n.start, result), *tails], more.end)
    return with_as_name(cx, n, result, as_part)


def build_cons(cx: TreeBuilder, parts: list[tuple[int, Pattern]], end: int) -> Pattern:
    """Join patterns with the right-associative `::`.

    Each part comes with the index of its first token. `end` is the index after the last part.
    """
    *heads, (_, result) = parts
    for start, head in reversed(heads):
        result = PCons(Span(cx.starts[start], cx.ends[end - 1]), head, result)
    return result


def with_as_name(cx: TreeBuilder, n: Node, pattern: Pattern, as_part: Node) -> Pattern:
    """Wrap `pattern` in a `PAs` node if it is followed by `as name`."""
    if not as_part.children:
        return pattern
    at = as_part.start
    if cx.word(at) != "as":
        cx.problem_at(
            at,
            f"unexpected `{cx.word(at)}` after a pattern",
            help="a pattern is followed by `as name`, `when` or `->`",
        )
    start = cx.starts[n.start]
    name_span = cx.token_span(at + 1)
    return PAs(Span(start, name_span.end), pattern, cx.word(at + 1), name_span)


@rule("pat_or")
def _pat_or(cx: TreeBuilder, n: Node) -> Pattern:
    first, more = n.children
    if not more.children:
        result: Pattern = cx.walk(first)
        return result
    return POr(cx.span(n), tuple(cx.spread(n)))


@rule("pat_name")
def _pat_name(cx: TreeBuilder, n: Node) -> Pattern:
    path, end = n.children
    names = cx.path(path)
    span = cx.span(n)
    if not end.children:
        if len(names) == 1:
            return PWildcard(span) if names[0] == "_" else PName(span, names[0])
        args: tuple[Pattern, ...] | None = None
    else:
        suffix = end.children[0]
        if suffix.expr.name == "pat_fields":
            return _struct_pattern(cx, n, names, suffix)
        args = tuple(cx.optional_spread(suffix.children[1]))
    if args is not None and len(names) == 1 and not names[0][:1].isupper():
        cx.problem(
            path,
            f"`{names[0]}` cannot be a constructor: constructors begin with a capital letter",
            help="a pattern cannot call a function",
        )
    return PConstructor(span, ".".join(names[:-1]) or None, names[-1], args)


def _struct_pattern(cx: TreeBuilder, n: Node, names: tuple[str, ...], end: Node) -> Pattern:
    fields = tuple(
        (field.name, PName(field.span, field.name)) if isinstance(field, FieldInit) else field
        for field in cx.optional_spread(end.children[1])
    )
    return PStruct(cx.span(n), names, fields)


@rule("pat_named_field")
def _pat_named_field(cx: TreeBuilder, n: Node) -> tuple[str, Pattern]:
    return cx.word(n.start), cx.walk(n.children[2])


@rule("pat_literal")
def _pat_literal(cx: TreeBuilder, n: Node) -> Pattern:
    index = n.start
    kind = cx.kinds[index]
    span = cx.token_span(index)
    if kind == _INT:
        return PLiteral(span, cx.int_at(index))
    if kind == _FLOAT:
        return PLiteral(span, cx.float_at(index))
    if kind == _STR:
        return PLiteral(span, cx.string_at(index))
    if kind == _ATOM:
        return PAtom(span, cx.word(index)[1:])
    return PLiteral(span, _CONSTANTS[kind])


@rule("pat_negative")
def _pat_negative(cx: TreeBuilder, n: Node) -> Pattern:
    index = n.start + 1
    read = cx.int_at if cx.kinds[index] == _INT else cx.float_at
    return PLiteral(cx.span(n), read(index, negative=True))


@rule("pat_tuple")
def _pat_tuple(cx: TreeBuilder, n: Node) -> Pattern:
    items = tuple(cx.optional_spread(n.children[1]))
    if not items:
        return PLiteral(cx.span(n), None)
    result: Pattern = items[0] if len(items) == 1 else PTuple(cx.span(n), items)
    return result


@rule("pat_list")
def _pat_list(cx: TreeBuilder, n: Node) -> Pattern:
    items = cx.optional_spread(n.children[1])
    if items and isinstance(items[-1], POr) and _is_head_and_tail(items[-1]):
        *heads, tail = items[-1].alternatives
        parts = [
            *(_cons_operand(cx, item) for item in items[:-1]),
            " | ".join(_cons_operand(cx, head) for head in heads),
            cx.text[slice(*tail.span)],
        ]
        cons = " :: ".join(parts)
        # After a `let`, `::` would start a type annotation.
        if cx.kinds[n.start - 1] not in _BEFORE_ARM:
            cons = f"({cons})"
        cx.problem(n, "`|` does not split a list into head and tail", help=f"write `{cons}`")
    return PList(cx.span(n), tuple(items))


def _is_head_and_tail(pattern: POr) -> bool:
    """Return whether the last item of a list pattern is meant as in Elixir's `[head | tail]`."""
    *heads, tail = pattern.alternatives
    if isinstance(tail, PList | PCons):
        # In `[[1] | []]`, both sides are alternatives for an item that is a list.
        return not any(isinstance(head, PList | PCons | POr) for head in heads)
    return isinstance(tail, PWildcard) or (isinstance(tail, PName) and not tail.name[:1].isupper())


def _cons_operand(cx: TreeBuilder, pattern: Pattern) -> str:
    text = cx.text[slice(*pattern.span)]
    return f"({text})" if isinstance(pattern, PCons | PAs) else text


@rule("pat_string")
def _pat_string(cx: TreeBuilder, n: Node) -> Pattern:
    cx.problem(
        n,
        "string interpolation is not allowed in patterns",
        help="bind the value to a name and compare in a `when` guard",
    )
    return PWildcard(cx.span(n))


@rule("pat_error")
def _pat_error(cx: TreeBuilder, n: Node) -> Pattern:
    return PWildcard(cx.span(n))
