"""A loop inside of another one that goes on with a variable of it needs no variable of its own:

    found = seen                            for word in line:
    for word in line:                           seen = seen.add_owned(word)
        found = found.add_owned(word)
    seen = found

On the right the set has one owner, so that it grows in place.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable

from meshc.lower.core import Statements
from meshc.lower.pyast.rewriting import (
    all_rewritten,
    assigned,
    is_name,
    mentions,
    replace,
    rewritten,
)


def with_same_variables(names: Iterable[str], body: Statements) -> Statements:
    """The body of a loop that goes on with the variables `names`."""
    for name in names:
        body = _joined(name, body)
    return body


def _joined(name: str, body: Statements) -> Statements:
    for end in range(len(body) - 1, 0, -1):
        pair = assigned(body[end])
        if pair is None or pair[0] != name:
            continue
        other = pair[1].id if isinstance(pair[1], ast.Name) else name
        for start in range(end):
            first = assigned(body[start])
            if first is None or first[0] != other or not isinstance(first[1], ast.Name):
                continue
            between, behind = body[start + 1 : end], body[end + 1 :]
            if mentions(between, name) or mentions([*body[:start], *behind], other):
                return body
            begin = [] if is_name(first[1], name) else _renamed([body[start]], other, name)
            return [*body[:start], *begin, *_renamed(between, other, name), *behind]
        return body
    last = body[-1] if body else None
    if isinstance(last, ast.If):
        parts: dict[str, object] = {
            "body": _joined(name, last.body) or [ast.copy_location(ast.Pass(), last)],
            "orelse": _joined(name, last.orelse),
        }
        return [*body[:-1], replace(last, **parts)]
    return body


def _renamed(body: Statements, old: str, new: str) -> Statements:
    def rule(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.Name) and node.id == old:
            return ast.Name(**{**vars(node), "id": new})
        if isinstance(node, ast.Lambda | ast.FunctionDef) and _binds(node, old):
            # It has the value as it was when it was made, under the old name.
            return type(node)(**{**vars(node), "args": rewritten(node.args, rule)})
        return None

    return all_rewritten(body, rule)


def _binds(function: ast.Lambda | ast.FunctionDef, name: str) -> bool:
    """Whether a function has a parameter of that name."""
    args = function.args
    return any(arg.arg == name for arg in (*args.args, *args.kwonlyargs))
