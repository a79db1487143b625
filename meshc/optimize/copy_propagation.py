"""A value that a variable only hands on to another one has one name:

    items = []                          lines = []
    for row in rows:                    for row in rows:
        items.append(show(row))             lines.append(show(row))
    lines = items

Of the two, the name stays that the program has.
"""

from __future__ import annotations

import ast
import re
from collections import Counter
from collections.abc import Collection

from meshc.lower.pyast.rewriting import Statements, assigned, is_name
from meshc.lower.pyast.walking import walk

_MADE_UP = re.compile(r"(found|items?|pairs|part|result|subject|table|value)(_\d+)?")


def is_made_up(name: str) -> bool:
    """Whether a variable is called as the compiler calls its own."""
    return _MADE_UP.fullmatch(name) is not None


def merge_aliases(function: ast.FunctionDef, globals_: Collection[str]) -> None:
    """Change a function, and those inside it, so. Both variables get a value in one place only."""
    nodes = walk(function)
    parameters = [node.arg for node in nodes if isinstance(node, ast.arg)]
    stores = Counter(parameters)
    stores.update(n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store))
    renamed: dict[str, str] = {}

    def final(name: str) -> str:
        while name in renamed:
            name = renamed[name]
        return name

    for node in _own_statements(function.body):
        match assigned(node):
            case new, ast.Name(old) if stores[new] == 1 and old == new.upper() and not stores[old]:
                # The constant of the module that has been made for it.
                if new not in globals_:
                    renamed[new] = old
            case new, ast.Name(old) if stores[new] == stores[old] == 1:
                if new in globals_ or old in globals_ or final(new) == final(old):
                    continue
                new, old = final(new), final(old)
                if is_made_up(new):
                    renamed[new] = old
                elif is_made_up(old) and old not in parameters:
                    renamed[old] = new
    if renamed:
        _rename(function, {name: final(name) for name in renamed})
        _drop_copies(function.body)


def _own_statements(body: Statements) -> Statements:
    found = list(body)
    for node in found:
        if isinstance(node, ast.If | ast.For | ast.While):
            found += [*node.body, *node.orelse]
    return found


def _rename(function: ast.FunctionDef, names: dict[str, str]) -> None:
    """The nodes stay the same: much is known of them."""
    for node in walk(function):
        if isinstance(node, ast.Name):
            node.id = names.get(node.id, node.id)


def _drop_copies(body: Statements) -> None:
    kept = [s for s in body if (pair := assigned(s)) is None or not is_name(pair[1], pair[0])]
    if body and not kept:
        kept = [ast.Pass(lineno=body[0].lineno, col_offset=body[0].col_offset)]
    body[:] = kept
    for node in kept:
        if isinstance(node, ast.If | ast.For | ast.While):
            _drop_copies(node.body)
            _drop_copies(node.orelse)
