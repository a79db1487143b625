"""Layout of types, patterns, and expressions without blocks."""

from parsimonious.nodes import Node

from meshc.syntax.token_kinds import CODE, kind_set
from meshc.tools.formatter.chains import format_operators, format_postfix
from meshc.tools.formatter.context import Formatter, rule
from meshc.tools.formatter.document import Part, Raw, on_one_line, row
from meshc.tools.formatter.lists import (
    ARGUMENTS,
    INLINE,
    LITERAL,
    Element,
    Shape,
    format_bracketed,
    format_list,
    list_elements,
)

_DOT, _NOT = CODE["."], CODE["not"]
_PREFIXES = kind_set("- ! not")


# ------------------------------------------------------------ types


@rule("type_tuple")
def _type_tuple(cx: Formatter, n: Node) -> Part:
    """Lay out `(A, B)?` or `() ! E`."""
    *_, option, error = n.children
    return cx.with_spaces(row(format_list(cx, n), cx.part(option)), error)


@rule("type_fun")
def _type_fun(cx: Formatter, n: Node) -> Part:
    """Lay out `Fun(A) -> B`."""
    name, *_, arrow, result = n.children
    return row(cx.part(name), format_list(cx, n, 1), " ", cx.part(arrow), " ", cx.part(result))


@rule("fun_paren")
def _fun_paren(cx: Formatter, n: Node) -> Part:
    """Lay out `(A) -> B`."""
    return row(format_list(cx, n), " ", cx.join_with_spacing(n.children[3:], "__"))


# ------------------------------------------------------------ patterns


@rule("pat_name")
def _pat_name(cx: Formatter, n: Node) -> Part:
    path, end = n.children
    blank = " " if end.children and end.children[0].expr.name == "pat_fields" else ""
    return row(cx.part(path), blank, cx.part(end))


@rule("pat_fields")
def _pat_fields(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n, shape=Shape(pad=" "))


# ------------------------------------------------------------ operators


@rule("simple")
def _simple(cx: Formatter, n: Node) -> Part:
    """Lay out a `simple` expression from its tokens, because it has no child nodes."""
    index, end, kinds = n.start, n.end, cx.kinds
    if end - index == 1:
        return cx.token(index)
    operands: list[Part] = []
    operators: list[int] = []
    while True:
        parts: list[Part] = []
        while kinds[index] in _PREFIXES:
            parts.append(cx.token(index))
            if kinds[index] == _NOT or index in cx.spaced_minuses:
                parts.append(" ")
            index += 1
        parts.append(cx.token(index))
        index += 1
        while index < end and kinds[index] == _DOT:
            parts += [cx.token(index), cx.token(index + 1)]
            index += 2
        operands.append(row(*parts))
        if index >= end:
            return format_operators(cx, n, operands, operators)
        operators.append(index)
        index += 1


@rule("full")
def _full(cx: Formatter, n: Node) -> Part:
    first, more = n.children
    operands = [cx.part(first)]
    operators = []
    for operation in more.children:
        operator, operand = operation.children
        operators.append(operator.start)
        operands.append(cx.part(operand))
    return format_operators(cx, n, operands, operators)


@rule("unary")
def _unary(cx: Formatter, n: Node) -> Part:
    prefixes, postfix = n.children
    parts: list[Part] = []
    for prefix in prefixes.children:
        parts.append(cx.token(prefix.start))
        if cx.kinds[prefix.start] == _NOT or prefix.start in cx.spaced_minuses:
            parts.append(" ")
    return row(*parts, cx.part(postfix))


@rule("postfix")
def _postfix(cx: Formatter, n: Node) -> Part:
    primary, suffixes = n.children
    return format_postfix(cx, n, primary, suffixes.children)


# ------------------------------------------------------------ literals


@rule("string")
def _string(cx: Formatter, n: Node) -> Part:
    """Lay out a string. Text is copied, and interpolations stay on one line if possible."""
    opening, inside, closing = n.children
    parts = [cx.part(opening)]
    for piece in inside.children:
        if piece.expr.name != "hole":
            parts.append(Raw(cx.word(piece.start)))
            continue
        hole = row(*map(cx.part, piece.children))
        text = on_one_line(hole)
        parts.append(hole if text is None else Raw(text))
    parts.append(cx.part(closing))
    text = on_one_line(row(*parts))
    if text is None:
        return row(*parts)
    return Raw(text) if "\n" in text or "\r" in text else text


@rule("paren")
def _paren(cx: Formatter, n: Node) -> Part:
    opening, inside, closing = n.children
    elements = list_elements(cx, inside)
    shape = ARGUMENTS if len(elements) > 1 else INLINE
    return format_bracketed(cx, opening, elements, closing, shape)


@rule("list")
def _list(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n, shape=LITERAL)


@rule("map")
def _map(cx: Formatter, n: Node) -> Part:
    """Lay out `%{"a" => 1}` or `%{base | a: 1}`."""
    opening, body, closing = n.children
    if not body.children:
        return format_bracketed(cx, opening, [], closing)
    first, rest = body.children[0].children
    if rest.expr.name == "update":
        bar, fields = rest.children
        before = row(cx.part(first), " ", cx.part(bar))
        elements = list_elements(cx, fields)
    else:
        before = ""
        arrow, value, more, comma = rest.children
        commas = [more_entry.start for more_entry in more.children]
        last = comma.start if comma.start < comma.end else None
        entries = [
            (first, arrow, value),
            *((more_entry.children[1],) for more_entry in more.children),
        ]
        elements = [Element(*pair) for pair in zip(entries, [*commas, last], strict=True)]
    return format_bracketed(cx, opening, elements, closing, LITERAL, before=before)


@rule("json_body")
def _json_body(cx: Formatter, n: Node) -> Part:
    return format_list(cx, n, shape=LITERAL._replace(pad=" "))


@rule("struct_body")
def _struct_body(cx: Formatter, n: Node) -> Part:
    """Lay out a struct literal's fields, one per line if there are two or more with values."""
    opening, fields, closing = n.children
    elements = list_elements(cx, fields)
    has_values = any(element[0][0].expr.name == "field" for element in elements)
    shape = Shape(spread=has_values and len(elements) > 1, pad=" ")
    return format_bracketed(cx, opening, elements, closing, shape)


@rule("bar_params")
def _bar_params(cx: Formatter, n: Node) -> Part:
    """Lay out `|a, b|`. An empty list needs a space, because `||` is an operator."""
    opening, names, closing = n.children
    inside = cx.part(names) if names.children else " "
    return row(cx.part(opening), inside, cx.part(closing))
