"""Elimination and weakening of overflow checks.

`meshc.lower.expressions.arithmetic` checks an Int with
`wide if (wide := …) <= MAX else wrap(wide)`. A caller that wraps the result itself does not need
the check, and a comparison needs only half of it.
"""

import ast

from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.queries import bit_length_operand, is_stable
from meshc.lower.pyast.rewriting import is_name
from meshc.ranges.intervals import INT_MAX, INT_MIN
from meshc.records import dataclass


@dataclass(slots=True)
class _Check:
    """A parsed overflow check. `low` and `high` indicate which 64-bit limits it tests."""

    name: str
    value: ast.expr
    low: bool
    high: bool
    wrap: ast.Call


def strip_overflow_check(value: ast.expr) -> ast.expr:
    """Strip the overflow check from `value`, if any. The caller must wrap the final result."""
    check = _check(value)
    return value if check is None else check.value


_MIRRORED = {"<": ">", ">": "<", "<=": ">=", ">=": "<="}


def compare_ints(py: AstBuilder, left: ast.expr, op: str, right: ast.expr) -> ast.expr:
    """Return the comparison `left op right` of two Ints.

    If an operand can overflow in only one direction, it is checked only when overflow could change
    the outcome:

    (wide := i * i) > n and (wide <= MAX or wrap(wide) > n)
    """
    check, other = _check(left), right
    if check is None:
        check, other, op = _check(right), left, _MIRRORED[op]
    if check is None or check.low == check.high or not is_stable(other):
        return (
            py.compare(left, op, right)
            if other is right
            else py.compare(left, _MIRRORED[op], right)
        )
    wide = py.name(check.name)
    first = py.compare(py.walrus(check.name, check.value), op, other)
    again = py.compare(check.wrap, op, other)
    outside = py.compare(
        wide, *((">", py.constant(INT_MAX)) if check.high else ("<", py.constant(INT_MIN)))
    )
    if check.high == (op in ("<", "<=")):
        return py.any_of([first, py.all_of([outside, again])])
    return py.all_of([first, py.any_of([py.negate(outside), again])])


def _check(value: ast.expr) -> _Check | None:
    """Parse `wide if <wide := … is in range> else wrap(wide)`, or return None."""
    if not (isinstance(value, ast.IfExp) and isinstance(value.body, ast.Name)):
        return None
    name, test, wrap = value.body.id, value.test, value.orelse
    if not (
        isinstance(wrap, ast.Call)
        and is_name(wrap.func, "wrap")
        and is_name(wrap.args[0], name)
        and isinstance(test, ast.Compare)
    ):
        return None
    number = bit_length_operand(test.left) or test.left
    both = number is not test.left
    if not isinstance(number, ast.NamedExpr) or number.target.id != name:
        return None
    low = both or isinstance(test.ops[0], ast.GtE)
    high = both or isinstance(test.ops[0], ast.LtE)
    return _Check(name, number.value, low, high, wrap)
