"""Elimination of self tail calls, as identified by `meshc.syntax.tail_calls`.

Lowering turns each such call into assignments and a `continue`. This module wraps the function's
body in the loop and makes it readable: it drops each `continue` that only reaches the end of the
loop, and writes `n = n + 1` as `n += 1`.
"""

import ast

from meshc.lower.core import Statements
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.facts import BytesConcat
from meshc.lower.pyast.rewriting import (
    as_assignment,
    exits,
    is_name,
    jumps,
    never_falls_through,
    replace,
)


def as_loop(py: AstBuilder, body: Statements) -> Statements:
    """Wrap `body` in a loop. Every path through `body` must continue or exit the function."""
    body = augment_assignments(py, drop_redundant_continues(py, body))
    before = py.move_to(body[0]) if body else py.place
    loop = py.forever(body)
    py.back(before)
    return [loop]


# ---------------------------------------------------------------- continue


def drop_redundant_continues(
    py: AstBuilder, body: Statements, *, is_elif: bool = False
) -> Statements:
    """Remove each `continue` that is equivalent to falling off the end of the loop body.

    `is_elif` indicates that the statements are the body of an `else`.
    """
    out: Statements = []
    for at, statement in enumerate(body):
        if isinstance(statement, ast.Continue):
            break
        if isinstance(statement, ast.If):
            rest = body[at + 1 :]
            then, orelse = statement.body, statement.orelse
            if rest and _continues_loop(then):
                orelse, rest = [*orelse, *rest], []
            elif rest and _continues_loop(orelse):
                then, rest = [*then, *rest], []
            if not rest:
                then = drop_redundant_continues(py, then)
                orelse = drop_redundant_continues(py, orelse, is_elif=True)
                before = py.move_to(statement)
                out.extend(_branches(py, statement.test, then, orelse, is_elif and not out))
                py.back(before)
                break
        out.append(statement)
        if isinstance(statement, ast.Return | ast.Raise):
            break
    return out


def _continues_loop(branch: Statements) -> bool:
    """Return whether a branch never falls through and has a path that continues the loop."""
    return never_falls_through(branch) and jumps(branch)


def _branches(
    py: AstBuilder, test: ast.expr, then: Statements, orelse: Statements, is_elif: bool
) -> Statements:
    """Return an `if` with two branches, or an early exit followed by the second branch."""
    has_elif = len(orelse) == 1 and isinstance(orelse[0], ast.If)
    if exits(then) and not exits(orelse) and not is_elif and not has_elif:
        return [py.if_(test, then), *orelse]
    return [py.either(test, then, orelse)]


# ---------------------------------------------------------------- assignments


def augment_assignments(py: AstBuilder, body: Statements) -> Statements:
    """Rewrite assignments such as `n = n + 1` to `n += 1`."""
    out: Statements = []
    for statement in body:
        pair = as_assignment(statement)
        if isinstance(statement, ast.If | ast.For | ast.While):
            inner = {
                name: augment_assignments(py, getattr(statement, name))
                for name in ("body", "orelse")
            }
            statement = replace(statement, **inner)
        elif pair is not None:
            name, value = pair
            # A `BytesConcat` would lose its class, which a later pass matches.
            is_plain = not isinstance(value, BytesConcat)
            if isinstance(value, ast.BinOp) and is_plain and is_name(value.left, name):
                before = py.move_to(statement)
                statement = py.aug_assign(name, value.op, value.right)
                py.back(before)
        out.append(statement)
    return out
