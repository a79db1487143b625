"""Self calls in tail position (`meshc.syntax.tail_calls`) become loops.

Each such call is lowered to assignments and a `continue`. Here the function's body becomes the
loop that one would write by hand:

* no `continue` where the loop's end is reached anyway, and what all branches end with stands
  once behind them;
* `n = n + 1` is `n += 1`;
* lists that are gone through are gone through by `for` or an index
  (`meshc.lower.loops.list_cursors`), and lists that are put together are put together in a Python
  list (`meshc.lower.loops.list_builders`).
"""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.loops.accumulator_coalescing import with_same_variables
from meshc.lower.loops.list_builders import with_builders
from meshc.lower.loops.list_cursors import with_cursors
from meshc.lower.loops.scalar_replacement import with_own_structs, without_passing_structs
from meshc.lower.loops.transient_lists import with_own_lists
from meshc.lower.loops.transient_maps import plain_tables, with_open_tables
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.queries import is_pure
from meshc.lower.pyast.rewriting import assigned, exits, is_name, jumps, leaves, mentions, replace
from meshc.lower.pyast.walking import walk


def as_loop(f: Lowerer, body: Statements) -> Statements:
    """The loop that runs `body`, which ends each path by `continue` or by leaving the function,
    again and again; and what has to stand before and behind it."""
    assert f.tail is not None
    body = drop_redundant_continues(f.py, body)
    if not body:
        return [f.py.forever([])]
    before: Statements = []
    loop: Statements | None = None
    names, tables = f.tail.params, f.tail.plain_tables
    if not f.tail.observed:
        body = without_passing_structs(f, body)
        body, apart = with_own_structs(f, f.tail.structs, body, before)
        names = [name for name in names if name not in apart]
        for struct in apart.values():
            names += struct.variables.values()
            tables = {**tables, **plain_tables(f, struct.types())}
        straight = not jumps(body)
        if straight:
            body = with_same_variables(names, body)
        body = with_open_tables(f, tables, body, before)
        body = with_builders(f, names, body, before)
        body = with_own_lists(f, names, body, before)
        if straight:
            body, loop = with_cursors(f, names, body, before)
    place = f.py.beside(body[0])
    loop = augmented(f.py, loop or [f.py.forever(body)])
    f.py.back(place)
    last = loop[-1]
    if isinstance(last, ast.Return) and last.value is None:
        loop.pop()
    return [*before, *loop]


# ---------------------------------------------------------------- continue


def drop_redundant_continues(
    py: AstBuilder, body: Statements, *, is_elif: bool = False
) -> Statements:
    """The statements without any `continue` that only comes to the loop's end: whatever runs off
    the end of the result goes on with the loop. `is_elif`: they are what an `else` has."""
    out: Statements = []
    for at, statement in enumerate(body):
        if isinstance(statement, ast.Continue):
            break
        if isinstance(statement, ast.If):
            rest = body[at + 1 :]
            then, orelse = statement.body, statement.orelse
            if rest and _goes_on(then):
                orelse, rest = [*orelse, *rest], []
            elif rest and _goes_on(orelse):
                then, rest = [*then, *rest], []
            if not rest:
                then = drop_redundant_continues(py, then)
                orelse = drop_redundant_continues(py, orelse, is_elif=True)
                before = py.beside(statement)
                out.extend(_branches(py, statement.test, then, orelse, is_elif and not out))
                py.back(before)
                break
        out.append(statement)
        if isinstance(statement, ast.Return | ast.Raise):
            break
    return out


def _goes_on(branch: Statements) -> bool:
    """Whether a branch never runs off its end, and some path through it continues the loop."""
    return leaves(branch) and jumps(branch)


def _branches(
    py: AstBuilder, test: ast.expr, then: Statements, orelse: Statements, is_elif: bool
) -> Statements:
    """`if` with the two branches, and what both end with behind it."""
    if not exits(then) and not exits(orelse):
        then, orelse, common = _joined(then, orelse)
        return [py.either(test, then, orelse), *common]
    goes_on = len(orelse) == 1 and isinstance(orelse[0], ast.If)
    if exits(then) and not exits(orelse) and not is_elif and not goes_on:
        return [py.if_(test, then), *orelse]
    return [py.either(test, then, orelse)]


def _joined(then: Statements, orelse: Statements) -> tuple[Statements, Statements, Statements]:
    """Two branches without the simple assignments that both may as well end with, and those."""
    common: Statements = []
    while True:
        movable = {ast.dump(orelse[at]): at for at in _movable(orelse)}
        for at in reversed(_movable(then)):
            other = movable.get(ast.dump(then[at]))
            if other is not None:
                common.insert(0, then[at])
                then = then[:at] + then[at + 1 :]
                orelse = orelse[:other] + orelse[other + 1 :]
                break
        else:
            return then, orelse, common


def _movable(branch: Statements) -> list[int]:
    """Where in a branch simple assignments stand that could as well be its last statement."""
    found: list[int] = []
    for at, statement in enumerate(branch):
        pair = assigned(statement)
        if pair is None or not is_pure(pair[1]):
            continue
        name, value = pair
        rest = branch[at + 1 :]
        read = {n.id for n in walk(value) if isinstance(n, ast.Name)}
        if mentions(rest, name) or any(_assigns(s, read) for s in rest) or not _passes(rest):
            continue
        found.append(at)
    return found


def _passes(statements: Statements) -> bool:
    """Whether the end of the statements is reached on every path."""
    kinds = ast.Return | ast.Raise | ast.Continue | ast.Break
    return not any(isinstance(n, kinds) for s in statements for n in walk(s))


def _assigns(statement: ast.stmt, names: set[str]) -> bool:
    return any(
        isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store) and n.id in names
        for n in walk(statement)
    )


# ---------------------------------------------------------------- assignments


def augmented(py: AstBuilder, body: Statements) -> Statements:
    """The statements with `n += 1` for `n = n + 1`."""
    out: Statements = []
    for statement in body:
        pair = assigned(statement)
        if isinstance(statement, ast.If | ast.For | ast.While):
            inner = {name: augmented(py, getattr(statement, name)) for name in ("body", "orelse")}
            statement = replace(statement, **inner)
        elif pair is not None:
            name, value = pair
            if isinstance(value, ast.BinOp) and is_name(value.left, name):
                before = py.beside(statement)
                statement = py.changed(name, value.op, value.right)
                py.back(before)
        out.append(statement)
    return out
