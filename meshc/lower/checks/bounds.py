"""An item of one of Python's lists or tuples by its index, which Mesh checks.

A call takes as long as the rest of a small step, so the index is checked where it is used. What the
analysis of ranges knows of it saves that, or a part:

    letters[n % 6]                                      the list has six items
    row[at] if at < len(row) else List_get(row, at)     it is not negative
"""

from __future__ import annotations

import ast
from collections.abc import Callable

from meshc.lower.checks.overflow import unchecked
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
    """The item at an index: `item` makes it of what stands for an index that is there, `otherwise`
    says what becomes of another one. Both may be asked for the same index."""
    py = f.py
    low, high = f.module.positions.get(index, FULL)
    if isinstance(index, ast.Constant) and isinstance(index.value, int):
        low = high = index.value
    # What leaves 64 bits is no index either.
    exact = unchecked(index)
    if exact is not index:
        low, high = FULL
    if low == high >= 0 and is_stable(index):
        return py.choose(py.compare(size, ">", index), item(index), otherwise(index))
    tests = [(">=", py.constant(0))] if low < 0 else []
    if not (isinstance(size, ast.Constant) and isinstance(size.value, int) and high < size.value):
        tests.append(("<", size))
    if not tests:
        return item(index)
    first, at = f.named(exact, "at")
    compared = [
        py.compare(at if number else first, op, other) for number, (op, other) in enumerate(tests)
    ]
    missing = at
    if exact is not index:
        missing = py.call(f.runtime("meshrt.values", "wrap"), [at])
    return py.choose(py.all_of(compared), item(at), otherwise(missing))
