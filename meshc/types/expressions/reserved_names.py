"""Detection of reserved words that are used as names in syntactically valid code.

`let true = …` is a valid pattern and `not(x)` is a valid operation. Only the types show that the
programmer meant a name.
"""

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Env
from meshc.types.terms.term import BOOL, ERROR, UNIT, TTuple, Type, prune

_CONSTANTS: dict[str, Type] = {"true": BOOL, "false": BOOL, "nil": UNIT}


def binds_constant(cx: Context, env: Env, pattern: tree.Pattern, type_: Type) -> bool:
    """Report a `true`, `false` or `nil` in `pattern` that cannot match `type_`.

    Return whether there is one. The word is then bound in `env`, so its uses are not reported.
    """
    pruned = prune(type_)
    if isinstance(pattern, tree.PTuple) and isinstance(pruned, TTuple):
        parts = zip(pattern.items, pruned.items, strict=False)
        return sum(binds_constant(cx, env, *part) for part in parts) > 0
    word = _text(cx, pattern) if isinstance(pattern, tree.PLiteral) else ""
    if word not in _CONSTANTS or fits(_CONSTANTS[word], pruned):
        return False
    _report(cx, word, pattern.span, "this is a pattern that cannot match the value")
    env.names[word] = ERROR
    return True


def is_bound_constant(cx: Context, env: Env, node: tree.Bool | tree.Unit) -> bool:
    """Return whether `node` uses a word that `binds_constant` has reported."""
    return cx.errors > 0 and env.lookup(_text(cx, node)) is not None


def calls_not(cx: Context, env: Env, node: tree.Unary, operand: Type) -> bool:
    """Report `not(x)` if `x` is not a Bool and a function has that name. Return whether it did."""
    if ("not" not in cx.values and env.lookup("not") is None) or fits(BOOL, operand):
        return False
    span = Span(node.span.start, node.span.start + len("not"))
    if not _text(cx, node).startswith("not("):
        return False
    _report(cx, "not", span, "this is the operator, not the function `not`")
    return True


def _text(cx: Context, node: tree.Node) -> str:
    return cx.source.text[node.span.start : node.span.end]


def _report(cx: Context, word: str, span: Span, label: str) -> None:
    cx.error(
        "E0001",
        f"`{word}` is a reserved word and cannot be a name",
        span,
        label=label,
        helps=[f"choose another name, for example `{word}_`"],
        everywhere=True,
    )
