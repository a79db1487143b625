"""Inline bounds checks for indexing Python lists and tuples.

A function call would cost as much as the rest of a small loop body, so the check is inlined.
Interval analysis removes all or part of it:

    letters[n % 6]                                      the list has six items
    row[at] if at < len(row) else List_get(row, at)     the index is not negative
"""

import ast
from collections.abc import Callable

from meshc.lower.checks.overflow import strip_overflow_check
from meshc.lower.core import Lowerer
from meshc.lower.pyast.queries import is_stable
from meshc.ranges.intervals import FULL


def item_at(
    f: Lowerer,
    size: ast.expr,
    index: ast.expr,
    item: Callable[[ast.expr], ast.expr],
    otherwise: Callable[[ast.expr], ast.expr],
) -> ast.expr:
    """Return a bounds-checked indexing expression.

    `item` builds the access for an index that is in bounds, and `otherwise` builds the fallback for
    an index that is not. Both may be called with the same index expression.
    """
    py = f.py
    low, high = f.module.positions.get(index, FULL)
    if isinstance(index, ast.Constant) and isinstance(index.value, int):
        low = high = index.value
    # An index that overflows is out of bounds, so the bounds check subsumes the overflow check.
    exact = strip_overflow_check(index)
    if exact is not index:
        low, high = FULL
    if low == high >= 0 and is_stable(index):
        return py.choose(py.compare(size, ">", index), item(index), otherwise(index))
    tests = [(">=", py.constant(0))] if low < 0 else []
    if not (isinstance(size, ast.Constant) and isinstance(size.value, int) and high < size.value):
        tests.append(("<", size))
    if not tests:
        return item(index)
    first, at = f.bind_for_reuse(exact, "at")
    compared = [
        py.compare(at if number else first, op, other) for number, (op, other) in enumerate(tests)
    ]
    missing = at
    if exact is not index:
        missing = py.call(f.runtime("meshrt.values", "wrap"), [at])
    return py.choose(py.all_of(compared), item(at), otherwise(missing))
