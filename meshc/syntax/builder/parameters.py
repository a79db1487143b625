"""Builder rules for parameters.

In a parameter, `::` starts either a type or the rest of a list. The grammar reads the last `::` as
an annotation if it can, and the rules here turn a lowercase name back into a pattern:

    fn size(_ :: more)                   # a list pattern
    fn size(items :: List<Int>)          # a type
    fn size(_ :: more :: List<Int>)      # both
"""

from parsimonious.nodes import Node

from meshc.syntax.builder.context import TreeBuilder, rule
from meshc.syntax.builder.patterns import build_cons, with_as_name
from meshc.syntax.token_kinds import CODE, kind_set
from meshc.syntax.tree import Param, Pattern, PCons, PName, PWildcard, TypeExpr

_ID = CODE["ID"]
_BRACKETS = kind_set("[ (")


def _listed(n: Node) -> list[Node]:
    """Return the parse nodes of the parameters in a `params?` node."""
    if not n.children or not n.children[0].children[1].children:
        return []
    first, more, _ = n.children[0].children[1].children[0].children
    return [first, *(part.children[1] for part in more.children)]


def build_clause_params(cx: TreeBuilder, n: Node) -> tuple[Param, ...]:
    """Build the parameters of a function, and reject a type annotation on `self`."""
    params: tuple[Param, ...] = tuple(map(cx.walk, _listed(n)))
    for param in params:
        pattern, annotation = param.pattern, param.annotation
        if annotation is not None and isinstance(pattern, PName) and pattern.name == "self":
            cx.problems.report(
                "`self` takes no type annotation",
                annotation.span.start,
                annotation.span.end,
                label="its type comes from the `impl`",
                help="remove the annotation",
            )
    return params


def build_plain_params(
    cx: TreeBuilder, n: Node, description: str, *, used: bool = False
) -> tuple[Param, ...]:
    """Build parameters that must be names rather than patterns, so `::` always starts a type.

    `description` describes their owner in the error message. If `used` is true, `_` is rejected
    too.
    """
    params = tuple(
        _named(cx, param) if param.expr.name == "plain_param" else cx.walk(param)
        for param in _listed(n)
    )
    for param in params:
        if not isinstance(param.pattern, PName if used else PName | PWildcard):
            cx.problems.report(
                f"the parameters of {description} must be names, not patterns",
                param.pattern.span.start,
                param.pattern.span.end,
                label="expected a name",
                help=None if used else "destructure the value in the body",
            )
    return params


@rule("fun_ann", "plain_ann", "bar_ann")
def _annotation(cx: TreeBuilder, n: Node) -> TypeExpr:
    """Build the type of a parameter. A `borrow` or `consume` before it has no effect."""
    type_: TypeExpr = cx.walk(n.children[2])
    return type_


def _variable(cx: TreeBuilder, index: int) -> Pattern:
    span, word = cx.token_span(index), cx.word(index)
    return PWildcard(span) if word == "_" else PName(span, word)


def _named(cx: TreeBuilder, n: Node) -> Param:
    """Build a `plain_param` as a name with an optional type."""
    return Param(cx.span(n), _variable(cx, n.start), cx.optional(n.children[2]))


@rule("plain_param")
def _plain_param(cx: TreeBuilder, n: Node) -> Param:
    if cx.kinds[n.start] != _ID or not _is_rest(cx, n.children[2]):
        return _named(cx, n)
    span = cx.span(n)
    return Param(span, PCons(span, _variable(cx, n.start), _variable(cx, n.end - 1)), None)


@rule("colon_param")
def _colon_param(cx: TreeBuilder, n: Node) -> Param:
    """Build `by: Int`, which interface methods accept as a synonym for `by :: Int`."""
    name = PName(cx.token_span(n.start), cx.word(n.start))
    return Param(cx.span(n), name, cx.walk(n.children[-1]))


@rule("pattern_param", "bar_param")
def _pattern_param(cx: TreeBuilder, n: Node) -> Param:
    head, more, as_part, annotation = n.children
    operands = [head, *(part.children[-1] for part in more.children)]
    parts = [(operand.start, cx.walk(operand)) for operand in operands]
    if not as_part.children and _is_rest(cx, annotation):
        parts.append((n.end - 1, _variable(cx, n.end - 1)))
        return Param(cx.span(n), build_cons(cx, parts, n.end), None)
    last = operands[-1]
    if more.children and not (cx.kinds[last.start] in _BRACKETS or _is_lowercase(cx, last.start)):
        cx.problem(
            last,
            "expected a type or the rest of a list after `::`",
            help="the rest of a list starts with a lowercase letter, `_` or `[`",
        )
    pattern = with_as_name(cx, n, build_cons(cx, parts, last.end), as_part)
    return Param(cx.span(n), pattern, cx.optional(annotation))


def _is_lowercase(cx: TreeBuilder, index: int) -> bool:
    return cx.kinds[index] == _ID and not cx.text[cx.starts[index]].isupper()


def _is_rest(cx: TreeBuilder, annotation: Node) -> bool:
    """Return whether an optional annotation is `:: name` for a name that cannot be a type."""
    name = annotation.start + 1
    return (
        annotation.end == name + 1
        and _is_lowercase(cx, name)
        and cx.type_param_ends.get(cx.word(name), 0) <= name
    )
