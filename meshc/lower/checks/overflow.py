"""Overflow checks as statements.

`meshc.lower.expressions.arithmetic` checks an Int inside an expression,
`wide if (wide := …) <= MAX else wrap(wide)`. Where the number is assigned or returned, a statement
behind it is cheaper and reads better:

    total = total + n
    if total > MAX:
        total = wrap(total)

In a comprehension the number gets a name by a second `for`, `for wide in [n * n]`, which CPython
compiles to an assignment. By `:=` it would be a variable of the enclosing function, which
costs more.
"""

from __future__ import annotations

import ast
from dataclasses import dataclass

from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.queries import is_stable, measured
from meshc.lower.pyast.rewriting import N, Statements, is_name, replace, rewritten
from meshc.lower.pyast.walking import walk
from meshc.ranges.intervals import INT_MAX, INT_MIN


@dataclass(slots=True)
class _Check:
    """A number that may leave 64 bits, and at which ends."""

    name: str
    value: ast.expr
    low: bool
    high: bool
    wrap: ast.Call


def checks_as_statements(py: AstBuilder, body: Statements) -> Statements:
    """The statements with checks behind the assignments and before the returns whose values
    they were part of, and those inside comprehensions changed. Functions inside are left
    alone."""
    out: Statements = []
    for statement in body:
        before = py.beside(statement)
        if isinstance(statement, ast.If | ast.For | ast.While | ast.Try):
            out.append(_with_blocks(py, statement))
        elif isinstance(statement, ast.FunctionDef):
            out.append(statement)
        else:
            out += [_in_comprehensions(py, part) for part in _split(py, statement)]
        py.back(before)
    return out


def _with_blocks(py: AstBuilder, statement: ast.stmt) -> ast.stmt:
    """A statement that has others inside, with the checks of those and of its own expression."""
    changed: dict[str, object] = {
        name: checks_as_statements(py, getattr(statement, name)) for name in ("body", "orelse")
    }
    for name in ("test", "iter"):
        if name in statement._fields:
            changed[name] = _in_comprehensions(py, getattr(statement, name))
    return replace(statement, **changed)


def _in_comprehensions(py: AstBuilder, node: N) -> N:
    return rewritten(node, lambda part: _comprehension(py, part))


def _split(py: AstBuilder, statement: ast.stmt) -> Statements:
    if isinstance(statement, ast.Assign):
        target, value = statement.targets[0], statement.value
        check = _check(value)
        if check is not None and isinstance(target, ast.Name):
            return [py.assign(target.id, check.value), _guarded(py, check, target.id)]
        if check is not None and isinstance(target, ast.Subscript | ast.Attribute):
            # What is changed is a variable, and evaluated last.
            named = ast.Assign(statement.targets, py.name(check.name), **py.place)
            return [py.assign(check.name, check.value), _guarded(py, check, check.name), named]
        if isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple):
            return _several(py, statement, target, value)
    elif isinstance(statement, ast.Return) and statement.value is not None:
        check = _check(statement.value)
        if check is not None:
            wrapped = [py.return_(check.wrap)]
            return [
                py.assign(check.name, check.value),
                py.if_(_is_outside(py, check, check.name), wrapped),
                py.return_(py.name(check.name)),
            ]
    return [statement]


def _several(
    py: AstBuilder, statement: ast.Assign, target: ast.Tuple, value: ast.Tuple
) -> Statements:
    checks = [_check(part) for part in value.elts]
    if not any(checks):
        return [statement]
    names = [name.id for name in target.elts if isinstance(name, ast.Name)]
    values = [
        check.value if check is not None else part
        for check, part in zip(checks, value.elts, strict=True)
    ]
    guards = [
        _guarded(py, check, name)
        for check, name in zip(checks, names, strict=True)
        if check is not None
    ]
    return [py.assign_many(names, values), *guards]


def _guarded(py: AstBuilder, check: _Check, name: str) -> ast.stmt:
    wrapped = py.call(check.wrap.func, [py.name(name)])
    return py.if_(_is_outside(py, check, name), [py.assign(name, wrapped)])


def _is_outside(py: AstBuilder, check: _Check, name: str) -> ast.expr:
    value = py.name(name)
    if not check.low:
        return py.compare(value, ">", py.constant(INT_MAX))
    if not check.high:
        return py.compare(value, "<", py.constant(INT_MIN))
    return py.negated(py.fits(value))


def _comprehension(py: AstBuilder, node: ast.AST) -> ast.AST | None:
    """A list comprehension whose item is a check, without `:=`."""
    if not (isinstance(node, ast.ListComp) and isinstance(node.elt, ast.IfExp)):
        return None
    numbers = [n for n in walk(node.elt) if isinstance(n, ast.NamedExpr)]
    if len(numbers) != 1 or numbers[0] not in walk(node.elt.test):
        return None
    (number,) = numbers
    before = py.beside(number)
    check = _check(node.elt)
    if check is not None:
        outside = _is_outside(py, check, check.name)
        item = py.choose(outside, check.wrap, py.name(check.name))
    else:
        name = py.name(number.target.id)
        item = rewritten(node.elt, lambda n: name if n is number else None)
    loop = ast.comprehension(number.target, py.list_([number.value]), [], 0)
    py.back(before)
    return ast.ListComp(item, [*node.generators, loop], **py.place)


def unchecked(value: ast.expr) -> ast.expr:
    """The number that a check is about: for who brings what comes of it back into 64 bits."""
    check = _check(value)
    return value if check is None else check.value


def checked_number(node: ast.AST) -> ast.expr | None:
    """The number that a node checks, if it is a check."""
    check = _check(node) if isinstance(node, ast.IfExp) else None
    return None if check is None else check.value


_MIRRORED = {"<": ">", ">": "<", "<=": ">=", ">=": "<="}


def compared(py: AstBuilder, left: ast.expr, op: str, right: ast.expr) -> ast.expr:
    """Whether two Ints are in an order. Where one may be too large, it is checked only if it is the
    larger one:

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
    return py.all_of([first, py.any_of([py.negated(outside), again])])


def _check(value: ast.expr) -> _Check | None:
    """The parts of `wide if <wide := … is inside> else wrap(wide)`."""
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
    number = measured(test.left) or test.left
    both = number is not test.left
    if not isinstance(number, ast.NamedExpr) or number.target.id != name:
        return None
    low = both or isinstance(test.ops[0], ast.GtE)
    high = both or isinstance(test.ops[0], ast.LtE)
    return _Check(name, number.value, low, high, wrap)
