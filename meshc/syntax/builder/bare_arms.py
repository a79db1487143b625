"""The body of an arm without `->`, which rebuilds the value that the arm matches.

`Ok(n)` becomes `Ok(n) -> Ok(n)`. Each part of the body has the span of its part of the pattern.
"""

from bisect import bisect_left

from meshc.syntax import tree
from meshc.syntax.builder.context import TreeBuilder
from meshc.syntax.token_kinds import CODE


def rebuild(cx: TreeBuilder, pattern: tree.Pattern) -> tree.Expr:
    """Return the expression for the value that `pattern` matches.

    A part that cannot be rebuilt becomes an `ErrorExpr`, and the type checker reports it.
    """
    span = pattern.span
    match pattern:
        case tree.PName():
            return tree.Name(span, pattern.name)
        case tree.PAtom():
            return tree.Atom(span, pattern.name)
        case tree.PLiteral(value=bool(value)):
            return tree.Bool(span, value)
        case tree.PLiteral(value=int(value)):
            return tree.Int(span, value)
        case tree.PLiteral(value=float(value)):
            return tree.Float(span, value)
        case tree.PLiteral(value=str(value)):
            return tree.String(span, value)
        case tree.PLiteral():
            return tree.Unit(span)
        case tree.PConstructor():
            constructor = _path(cx, bisect_left(cx.starts, span.start))
            args = tuple(rebuild(cx, arg) for arg in pattern.args or ())
            return tree.Call(span, constructor, args, (), False) if args else constructor
    return tree.ErrorExpr(span)


def _path(cx: TreeBuilder, first: int) -> tree.Expr:
    """Build the expression for the dotted name that starts at the token `first`."""
    path: tree.Expr = tree.Name(cx.token_span(first), cx.word(first))
    at = first
    while cx.kinds[at + 1] == CODE["."]:
        at += 2
        span = tree.Span(cx.starts[first], cx.ends[at])
        path = tree.Field(span, path, cx.word(at), cx.token_span(at))
    return path
