"""Static detection of hot code, where trading code size for fewer calls pays off."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from meshc.lower.core import Statements
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.walking import parts_of


def repeated_functions(body: Statements) -> set[str]:
    """Return the names of the functions that may run many times.

    These are the recursive functions, the functions called from a loop or closure, and all their
    transitive callees.
    """
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    named = {
        name: loaded_names(function) & functions.keys() for name, function in functions.items()
    }
    found = {name for name in functions if name in named[name]}
    for function in functions.values():
        for part in repeated_parts(function):
            found |= loaded_names(part) & functions.keys()
    waiting = list(found)
    for name in waiting:
        waiting += named[name] - found
        found |= named[name]
    return found


def repeated_parts(whole: ast.AST) -> Iterator[ast.AST]:
    """Yield the subtrees of `whole` that may run many times per execution of `whole`."""
    left = [whole]
    while left:
        match node := left.pop():
            case ast.For(_, items, body):
                left.append(items)
                yield from body
            case ast.ListComp() | ast.DictComp():
                first, *others = node.generators
                left.append(first.iter)
                yield from (*first.ifs, *others)
                yield from (part for part in parts_of(node) if isinstance(part, ast.expr))
            case ast.While() | ast.Lambda():
                yield node
            case _:
                left += parts_of(node)
