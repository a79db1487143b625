"""Lowering of Int and Float arithmetic, including 64-bit overflow checks.

`+`, `-` and `*` modulo 2^64 can be computed with Python's arbitrary-precision integers and wrapped
once at the end, so only the root of a sum of products is checked. `wide` returns the unwrapped
value of an expression with its interval. All other consumers receive the wrapped value. A check
tests only the limits that the interval can exceed, and calls `wrap` on overflow.

Where Python's operators differ from Mesh's, Ints use `divide` and `remainder`, and Floats use
`a / (b or ZeroDivisor(b))` and `float_remainder`.
"""

import ast

from meshc.lower.checks.overflow import strip_overflow_check
from meshc.lower.core import Lowerer, Statements
from meshc.lower.dictionaries.references import call_function, typed_operand
from meshc.lower.pyast.facts import Quotient
from meshc.lower.pyast.queries import is_stable, is_unobservable
from meshc.lower.pyast.rewriting import contains
from meshc.lower.pyast.walking import walk
from meshc.lower.stdlib_inliner import as_eager_iterable
from meshc.ranges.intervals import (
    FULL,
    INT_MAX,
    INT_MIN,
    Interval,
    after_wrap,
    combine,
    fits,
    meet,
)
from meshc.syntax import tree
from meshc.types.constraints.traits import ARITHMETIC as TRAITS
from meshc.types.environment.refs import FunctionRef
from meshc.types.terms.term import INT, TFun, TVar

MAX_CHAIN_LENGTH = 50  # maximum number of chained operators in one Python expression

ARITHMETIC = frozenset("+-*/%")
_RING = frozenset("+-*")
# Beyond this magnitude, big-integer arithmetic is slower than an intermediate check.
_MAX_MAGNITUDE = 2**200
# The maximum size of a duplicated expression in AST nodes, including operators.
_MAX_DUPLICATED_NODES = 14
_GENERIC = {"+": "add", "-": "subtract", "*": "multiply", "/": "quotient", "%": "modulo"}


def is_generic(f: Lowerer, node: tree.Node) -> bool:
    """Return whether the type of a node is a type parameter."""
    return isinstance(f.type_of(node), TVar)


def generic(f: Lowerer, name: str, operands: list[ast.expr]) -> ast.expr:
    """Return an operation that dispatches on the run-time type of its operands."""
    return f.py.call(f.runtime("meshrt.values.generic_operators", "generic_" + name), operands)


def _generic_operator(
    f: Lowerer, node: tree.Binary | tree.Unary, name: str, operands: list[ast.expr]
) -> ast.expr:
    """Return arithmetic on a type parameter, through its dictionary if it has one."""
    trait = TRAITS[node.op] if isinstance(node, tree.Binary) else "Neg"
    return generic(f, name, [typed_operand(f, node, [trait], part) or part for part in operands])


def arithmetic(f: Lowerer, node: tree.Binary, out: Statements) -> ast.expr:
    """Lower a chain of arithmetic operators."""
    return wrap_on_overflow(f, *wide(f, node, out))


def wide(f: Lowerer, node: tree.Expr | ast.expr, out: Statements) -> tuple[ast.expr, Interval]:
    """Lower an expression without wrapping an Int result to 64 bits. Also return its interval."""
    if isinstance(node, tree.Unary) and node.op == "-" and _is_int(f, node):
        operand, (low, high) = wide(f, node.operand, out)
        return f.py.negative(operand), (-high, -low)
    if not (isinstance(node, tree.Binary) and node.op in ARITHMETIC):
        return f.value(node, out), f.module.ranges.of(node)
    spine: list[tree.Binary] = []
    at: tree.Expr = node
    while isinstance(at, tree.Binary) and at.op in ARITHMETIC:
        spine.append(at)
        at = at.left
    result, interval = wide(f, at, out)
    for i, link in enumerate(reversed(spine), 1):
        more: Statements = []
        if link.op in _RING and _is_int(f, link):
            right, other = wide(f, link.right, more)
        else:
            right, other = f.value(link.right, more), f.module.ranges.of(link.right)
        if more:
            result = f.spill(result, out)
            out.extend(more)
        before = f.py.at(link.op_span)
        if f.module.assertions is None:
            result, interval = _link(f, link, result, right, interval, other)
        else:
            # Each link is wrapped and stored, so that its value can be asserted.
            operands = [wrap_on_overflow(f, result, interval), wrap_on_overflow(f, right, other)]
            f.save(operands, out)
            out += f.module.assertions.division(link, *operands)
            result = wrap_on_overflow(f, *_link(f, link, operands[0], operands[1], FULL, FULL))
            result, interval = f.module.assertions.check_value(result, link), FULL
        if i % MAX_CHAIN_LENGTH == 0:
            result = f.spill(result, out)
        f.py.back(before)
    return result, interval


def _is_int(f: Lowerer, node: tree.Unary | tree.Binary) -> bool:
    """Return whether a node is built-in Int arithmetic, as opposed to an overloaded operator."""
    return f.type_name(node) == "Int" and not isinstance(f.ref(node), FunctionRef)


def _link(
    f: Lowerer,
    link: tree.Binary,
    left: ast.expr,
    right: ast.expr,
    interval: Interval,
    other: Interval,
) -> tuple[ast.expr, Interval]:
    ref = f.ref(link)
    if isinstance(ref, FunctionRef):
        return call_function(f, ref, [left, right], f.dictionary_arguments(link)), FULL
    if f.type_name(link) == "Float":
        return _float(f, link, left, right), FULL
    if f.type_name(link) == "Decimal":
        return f.py.binary(left, link.op, right), FULL
    if not _is_int(f, link):
        return _generic_operator(f, link, _GENERIC[link.op], [left, right]), FULL
    if link.op not in _RING:
        return (
            _division(f, link, left, right, interval, other),
            after_wrap(combine(link.op, after_wrap(interval), other)),
        )
    result, interval = f.py.binary(left, link.op, right), combine(link.op, interval, other)
    if fits(interval):
        return result, meet(interval, f.module.ranges.of(link)) or interval
    if interval[0] < -_MAX_MAGNITUDE or interval[1] > _MAX_MAGNITUDE:
        return wrap_on_overflow(f, result, interval), FULL
    return result, interval


def _float(f: Lowerer, link: tree.Binary, left: ast.expr, right: ast.expr) -> ast.expr:
    op = link.op
    if op == "/" and not (isinstance(link.right, tree.Float) and link.right.value):
        first, by = f.bind_for_reuse(right, "divisor")
        zero = f.py.call(f.runtime("meshrt.values.number", "ZeroDivisor"), [by])
        return f.py.binary(left, op, f.py.any_of([first, zero]))
    if op == "%":
        return f.py.call(f.runtime("meshrt.values", "float_remainder"), [left, right])
    return f.py.binary(left, op, right)


def _division(
    f: Lowerer, link: tree.Binary, left: ast.expr, right: ast.expr, a: Interval, b: Interval
) -> ast.expr:
    """Lower Int `/` or `%`, whose operands lie in the intervals `a` and `b`.

    Division truncates, and the remainder has the sign of the dividend. Python's operators agree
    with this when no operand is negative or the division is exact.
    """
    py = f.py
    floor = "//" if link.op == "/" else "%"
    helper = "divide" if link.op == "/" else "remainder"
    if b[0] > 0:
        if a[0] >= 0 and fits(a):
            return py.binary(left, floor, right)
        if link in f.module.ranges.exact:
            return py.binary(wrap_on_overflow(f, left, a), floor, right)
        if fits(a) and is_stable(left) and is_stable(right):
            # To truncate, floor-divide the absolute value and restore the sign.
            negative = py.negative(py.binary(py.negative(left), floor, right))
            is_positive = py.compare(left, ">=", py.constant(0))
            return py.choose(is_positive, py.binary(left, floor, right), negative)
    if b[1] > 0 and _is_short(right) and f.module.is_enabled("typed-operations"):
        # The signs are unknown, but most operands are positive, so emit a fast path.
        checks = [] if b[0] > 0 else [py.compare(right, ">", py.constant(0))]
        if isinstance(left, Quotient):
            # Reuse the guard of the inner division for both operations.
            usual, other = left.body, left.orelse
            checks.insert(0, left.test)
        elif fits(a) and (is_stable(left) or (a[0] >= 0 and _is_short(left))):
            usual = other = left
            if a[0] < 0:
                checks.insert(0, py.compare(left, ">=", py.constant(0)))
        else:
            name = f.temporary("wide")
            checks.insert(0, _within(f, py.walrus(name, left), a, 0))
            usual = py.name(name)
            other = usual if fits(a) else _wrap(f, usual)
        unusual = py.call(f.runtime("meshrt.values", helper), [other, right])
        return Quotient(py.all_of(checks), py.binary(usual, floor, right), unusual, **py.place)
    left = wrap_on_overflow(f, left, a)
    return py.call(f.runtime("meshrt.values", helper), [left, right])


def _is_short(value: ast.expr) -> bool:
    """Return whether an expression is small and safe enough to duplicate."""
    return is_stable(value) or (
        is_unobservable(value)
        and not contains([value], (ast.IfExp, ast.NamedExpr))
        and len(walk(value)) <= _MAX_DUPLICATED_NODES
    )


def is_zero_remainder(f: Lowerer, node: tree.Binary, out: Statements) -> ast.expr | None:
    """Lower `a % b == 0` or `a % b != 0`, where signs do not matter. Otherwise return None."""
    left, right = node.left, node.right
    if not (isinstance(right, tree.Int) and right.value == 0):
        return None
    if not (isinstance(left, tree.Binary) and left.op == "%" and _is_int(f, left)):
        return None
    low, high = f.module.ranges.of(left.right)
    if low <= 0:
        return None
    more: Statements = []
    dividend, interval = wide(f, left.left, out)
    divisor = f.value(left.right, more)
    if more:
        dividend = f.spill(dividend, out)
        out.extend(more)
    if low != high or low & (low - 1):
        # Wrapping adds a multiple of 2^64, so it can be skipped only for a power-of-two divisor.
        dividend = wrap_on_overflow(f, dividend, interval)
    rest = f.py.binary(dividend, "%", divisor)
    return f.py.compare(rest, node.op, f.py.constant(0))


def wrap_on_overflow(f: Lowerer, value: ast.expr, interval: Interval) -> ast.expr:
    """Wrap `value` to 64 bits if its interval shows that it may overflow."""
    if fits(interval):
        return value
    name = f.temporary("wide")
    inside = _within(f, f.py.walrus(name, value), interval, INT_MIN)
    return f.py.choose(inside, f.py.name(name), _wrap(f, f.py.name(name)))


def _within(f: Lowerer, value: ast.expr, interval: Interval, low: int) -> ast.expr:
    """Return a test for `low <= value <= INT_MAX`, omitting a bound that `interval` proves."""
    if interval[0] >= low:
        return f.py.compare(value, "<=", f.py.constant(INT_MAX))
    if interval[1] <= INT_MAX:
        return f.py.compare(value, ">=", f.py.constant(low))
    return f.py.fits(value) if low < 0 else f.py.fits_positive(value)


def _wrap(f: Lowerer, value: ast.expr) -> ast.expr:
    return f.py.call(f.runtime("meshrt.values", "wrap"), [value])


def unary(f: Lowerer, node: tree.Unary, out: Statements) -> ast.expr:
    """Lower unary `-` and `not`."""
    ref = f.ref(node)
    if node.op != "not" and _is_int(f, node):
        return wrap_on_overflow(f, *wide(f, node, out))
    operand = f.value(node.operand, out)
    if node.op == "not":
        return f.py.not_(operand)
    if isinstance(ref, FunctionRef):
        return call_function(f, ref, [operand], f.dictionary_arguments(node))
    if f.type_name(node) in ("Float", "Decimal"):
        return f.py.negative(operand)
    return _generic_operator(f, node, "negate", [operand])


def inline_numeric_call(
    f: Lowerer, callee: tree.Expr, name: str, values: list[ast.expr]
) -> ast.expr | None:
    """Inline `Math.min`, `Math.max`, `Math.abs` and `List.sum` on Ints, and `Math.abs` on a Float.

    Return None for any other call.
    """
    if name not in _OF_INTS:
        return None
    if name == "Math.abs" and f.type_name(values[0]) == "Float":
        return f.py.call("abs", values)
    type_ = f.type_of(callee)
    if not isinstance(type_, TFun) or type_.result != INT:
        return None
    if name == "Math.abs":
        return wrap_on_overflow(f, f.py.call("abs", values), (0, -INT_MIN))
    if name == "List.sum":
        items = as_eager_iterable(f, values[0])
        if isinstance(items, ast.ListComp):
            # The total is wrapped at the end, so the terms need no overflow checks.
            items = ast.ListComp(strip_overflow_check(items.elt), items.generators, **f.py.place)
        return wrap_on_overflow(f, f.py.call("sum", [items]), (-_MAX_MAGNITUDE, _MAX_MAGNITUDE))
    # A conditional expression is three times as fast as calling Python's `min`.
    (a, first), (b, second) = (f.bind_for_reuse(value, "number") for value in values)
    return f.py.choose(f.py.compare(a, _OF_INTS[name], b), first, second)


_OF_INTS = {"Math.min": "<=", "Math.max": ">=", "Math.abs": "", "List.sum": ""}
