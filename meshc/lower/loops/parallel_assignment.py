"""Parallel assignment of the next values of loop variables.

The values are assigned one by one if there is an order in which no value reads a variable that has
already changed. CPython then appends to a string in place, which it does only for statements of
the form `text = text + …`. The remaining variables get one tuple assignment.
"""

import ast
from collections.abc import Sequence

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.facts import KeyedOperation
from meshc.lower.pyast.liveness import live_before
from meshc.lower.pyast.queries import is_unobservable
from meshc.lower.pyast.rewriting import is_name, rewritten


def assign_in_parallel(
    f: Lowerer, names: Sequence[str], values: Sequence[ast.expr], *, observed: bool = False
) -> Statements:
    """Return statements that evaluate `values` in order and assign them to `names`.

    If the variables are `observed`, other code may read them at any time, so they change at once.
    """
    pending = {
        name: value for name, value in zip(names, values, strict=True) if not is_name(value, name)
    }
    out: Statements = []
    if not observed and f.module.is_enabled("sequence-assignments"):
        reads = {name: live_before([ast.Expr(value)]) for name, value in pending.items()}
        movable = {name for name, value in pending.items() if _is_movable(value)}

        def is_ready(name: str) -> bool:
            others = [*pending]
            earlier = others[: others.index(name)]
            is_live = any(name in reads[other] for other in others if other != name)
            return not is_live and (name in movable or movable.issuperset(earlier))

        while (ready := next(filter(is_ready, pending), None)) is not None:
            out.append(f.py.assign(ready, _appending(f, ready, pending.pop(ready))))
    if pending:
        out.append(f.py.assign_many([*pending], [*pending.values()]))
    return out


def _is_movable(value: ast.expr) -> bool:
    """Return whether a value can be reordered, because it can neither fail nor have an effect."""

    def operands(node: ast.AST) -> ast.expr | None:
        # An operation with natively hashable keys cannot fail, so only its operands matter.
        if isinstance(node, ast.Call) and isinstance(node.func, KeyedOperation):
            return rewritten(ast.Tuple([node.func.value, *node.args], ast.Load()), operands)
        return None

    return is_unobservable(rewritten(value, operands))


def _appending(f: Lowerer, name: str, value: ast.expr) -> ast.expr:
    """Return `name + rest` if `value` is a string that starts with `name`, otherwise `value`."""
    match value:
        case ast.JoinedStr([ast.FormattedValue(first), *rest]) if rest and is_name(first, name):
            before = f.py.move_to(value)
            value = f.py.binary(first, "+", f.py.f_string([*map(_part, rest)]))
            f.py.back(before)
    return value


def _part(value: ast.expr) -> str | ast.expr:
    if isinstance(value, ast.Constant):
        return str(value.value)
    return value.value if isinstance(value, ast.FormattedValue) else value
