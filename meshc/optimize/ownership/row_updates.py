"""In-place updates of the *rows* of a uniquely owned list: the lists, maps and sets in it.

    grid.with_item(i, List_get(grid, i).with_item(j, x))
    grid.with_item_in_place(i, List_get(grid, i).with_item_of_row(j, x))

The analysis does not track the items of a list, and rows often have aliases, as after
`List.repeat(row, n)`. But the owner is about to drop this row, so the row may change in place if
nothing else refers to it. The method checks the reference counts, and is persistent otherwise.

A variable that holds the row would be such a reference. Before the analysis, the uses of
`let row = grid.get(i)` are therefore replaced with the lookup itself.
"""

import ast
from collections.abc import Iterator

from meshc.lower.core import ModuleContext, Statements
from meshc.lower.pyast.facts import KeyedOperation, Operation
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.rewriting import (
    as_assignment,
    contains,
    is_name,
    mentions,
    occurrences,
    replace,
    rewritten,
    stored_names,
)
from meshc.lower.pyast.walking import walk
from meshc.optimize.ownership.known_calls import key_of
from meshc.optimize.ownership.sharing import Sites

_GET = ("meshrt.std.list", "get")


def update_rows(module: ModuleContext, sites: Sites) -> None:
    """Modify the uniquely owned sites that replace a row with a new version of it."""
    for site in sites:
        if (update := _row_update(site)) and _is_lookup(module, update[1].value, site):
            call, method = update
            name = "with_item_of_row" if method.attr == "with_item" else "put_in_row"
            assert isinstance(site, ast.Call)
            site.args = [site.args[0], replace(call, func=replace(method, attr=name))]


def _row_update(node: ast.AST) -> tuple[ast.Call, Operation] | None:
    """Return the inner call and its method if `node` is `rows.with_item(i, row.update(…))`."""
    match node:
        case ast.Call(Operation(_, "with_item"), [_, ast.Call() as call]):
            match call.func:
                case Operation(_, "with_item") | KeyedOperation(_, "add" | "put"):
                    return call, call.func
    return None


def _is_lookup(module: ModuleContext, row: ast.expr, update: ast.AST) -> bool:
    """Return whether `row` looks up the item that `update` replaces."""
    match row, update:
        case ast.Call(ast.Name(name), found), ast.Call(Operation(rows), [index, _]):
            keys = [key_of(rows), key_of(index)]
            is_get = name == module.names.imports.get(_GET)
            return is_get and all(keys) and keys == [*map(key_of, found)]
    return False


def inline_rows(module: ModuleContext, function: ast.FunctionDef) -> None:
    """Modify a function to look up a row again instead of keeping it in a variable."""
    if _GET not in module.names.imports:
        return
    nodes = [*walk(function)]
    updates = [(node, update[1].value) for node in nodes if (update := _row_update(node))]
    parts = (getattr(node, part, None) for node in nodes for part in ("body", "orelse"))
    blocks = (part for part in parts if isinstance(part, list))
    for block in blocks if updates else ():
        for at, statement in enumerate(block):
            # Other functions may read a global.
            if (pair := as_assignment(statement)) is None or pair[0] in module.names.used:
                continue
            name, lookup = pair
            if (
                any(is_name(row, name) and _is_lookup(module, lookup, of) for of, row in updates)
                and occurrences(function, [name]) == 1 + occurrences(block[at + 1 :], [name])
                and _may_repeat(lookup, name, block[at + 1 :])
            ):
                # The first lookup stays, because it may panic.
                block[at] = ast.copy_location(ast.Expr(lookup), statement)
                block[at + 1 :] = [_substituted(rest, name, lookup) for rest in block[at + 1 :]]
                return inline_rows(module, function)


def _substituted(statement: ast.stmt, name: str, value: ast.expr) -> ast.stmt:
    return rewritten(statement, lambda node: value if is_name(node, name) else None)


def _may_repeat(lookup: ast.expr, name: str, rest: Statements) -> bool:
    """Return whether `lookup` has the value of `name` at each use, and the last is the update."""
    steps = [*_steps(rest)]
    while steps and not mentions(steps[-1], name):
        steps.pop()
    # A closure would look the row up later, and a later use would keep the old list alive.
    if contains(steps, (ast.Lambda, ast.FunctionDef)) or not any(map(_row_update, walk(steps[-1]))):
        return False
    return {name, *loaded_names(lookup)}.isdisjoint(n for s in steps for n in stored_names(s))


def _steps(body: Statements) -> Iterator[ast.AST]:
    """Yield the parts of some statements in the order of evaluation. A loop is one part."""
    for node in body:
        if isinstance(node, ast.If):
            yield from (node.test, *_steps(node.body), *_steps(node.orelse))
        else:
            yield from (node.value, *node.targets) if isinstance(node, ast.Assign) else (node,)
