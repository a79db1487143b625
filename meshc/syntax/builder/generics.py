"""Builder rules for type parameters and `where` clauses."""

from parsimonious.nodes import Node

from meshc.syntax.builder.context import TreeBuilder
from meshc.syntax.tree import Bound, TypeExpr


def build_type_params(cx: TreeBuilder, n: Node) -> tuple[str, ...]:
    """Return the names in a `type_params?` node."""
    if not n.children:
        return ()
    return tuple(cx.word(index) for index in cx.optional_words(n.children[0].children[1]))


def open_type_params(cx: TreeBuilder, definition: Node, n: Node) -> None:
    """Bring the names of a `type_params?` node into scope for the rest of `definition`.

    A parameter `x :: a` then has the type `a`, and is not a list pattern.
    """
    for name in build_type_params(cx, n):
        cx.type_param_ends[name] = max(definition.end, cx.type_param_ends.get(name, 0))


def build_bounds(cx: TreeBuilder, n: Node) -> tuple[Bound, ...]:
    """Build the bounds of a `where?` node."""
    if not n.children:
        return ()
    _, first, more = n.children[0].children
    return tuple(_bound(cx, bound) for bound in _separated(first, more))


def _separated(first: Node, more: Node) -> list[Node]:
    return [first, *(element.children[1] for element in more.children)]


def _bound(cx: TreeBuilder, n: Node) -> Bound:
    subject, _, trait, brackets = n.children
    listed = brackets.children[0].children[1].children if brackets.children else ()
    args: list[TypeExpr] = []
    associated: list[tuple[str, TypeExpr]] = []
    for argument in _separated(*listed[0].children[:2]) if listed else ():
        label, type_ = argument.children
        if label.children:
            associated.append((cx.word(label.start), cx.walk(type_)))
        elif associated:
            cx.problem(argument, "type arguments must precede associated types")
        else:
            args.append(cx.walk(type_))
    return Bound(cx.span(n), cx.path(subject), cx.path(trait), tuple(args), tuple(associated))
