"""Which emitted code may run many times. There it pays to write more, and to save a call."""

from __future__ import annotations

import ast
from collections.abc import Iterator

from meshc.lower.core import Statements
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.walking import parts_of


def repeated_functions(body: Statements) -> set[str]:
    """The functions that a loop or a closure calls, or that call themselves, and all that they
    call."""
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    named = {
        name: loaded_names(function) & functions.keys() for name, function in functions.items()
    }
    found = {name for name in functions if name in named[name]}
    for function in functions.values():
        for part in rounds(function):
            found |= loaded_names(part) & functions.keys()
    waiting = list(found)
    for name in waiting:
        waiting += named[name] - found
        found |= named[name]
    return found


def rounds(whole: ast.AST) -> Iterator[ast.AST]:
    """The parts of some code that may run many times when it runs once."""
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
