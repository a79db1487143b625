"""Joining of Bytes that a loop appends to.

Each concatenation copies both operands, so such a loop takes quadratic time. If the loop does not
read the growing value, it can collect the parts instead:

    for text in texts:                      parts = [data]
        data = data + pack(text)            for text in texts:
                                                parts.append(pack(text))
                                            data = b''.join(parts)
"""

import ast

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.pyast.facts import BytesConcat
from meshc.lower.pyast.rewriting import as_assignment, contains, is_name, mentions, replace
from meshc.lower.pyast.walking import walk


def join_bytes(module: ModuleContext, body: Statements) -> None:
    """Rewrite the loops of a module's functions that only append to a Bytes variable."""
    for function in body:
        if isinstance(function, ast.FunctionDef) and contains([function], (BytesConcat,)):
            f = module.reopen_function(function)
            function.body = _block(f, function, _without_choices(f, function.body))


def _without_choices(f: Lowerer, body: Statements) -> Statements:
    """Turn each `data = data + part if test else data` into an `if` statement."""
    out: Statements = []
    for node in body:
        match node:
            case ast.If() | ast.For() | ast.While():
                inner, orelse = _without_choices(f, node.body), _without_choices(f, node.orelse)
                out.append(replace(node, body=inner, orelse=orelse))
            case ast.Assign([ast.Name(name)], ast.IfExp(test) as value) if contains(
                [value], (BytesConcat,)
            ):
                then, orelse = (
                    [] if is_name(each, name) else _without_choices(f, [replace(node, value=each)])
                    for each in (value.body, value.orelse)
                )
                before = f.py.move_to(node)
                out.append(f.py.either(test, then, orelse))
                f.py.back(before)
            case _:
                out.append(node)
    return out


def _block(f: Lowerer, function: ast.FunctionDef, body: Statements) -> Statements:
    py = f.py
    out: Statements = []
    for node in body:
        after: Statements = []
        before = py.move_to(node)
        for name in _accumulators(function, node) if isinstance(node, ast.For | ast.While) else ():
            parts = f.temporary("parts")
            join = py.assign(name, py.method(py.constant(b""), "join", [py.name(parts)]))
            out.append(py.assign(parts, py.list_([py.name(name)])))
            (node,) = _collecting(f, [node], name, parts, join)
            after.append(join)
        py.back(before)
        if isinstance(node, ast.If | ast.For | ast.While):
            inner, orelse = _block(f, function, node.body), _block(f, function, node.orelse)
            node = replace(node, body=inner, orelse=orelse)
        out += [node, *after]
    return out


def _appended(statement: ast.stmt) -> tuple[str, list[ast.expr]] | None:
    """Parse `data = data + a + b` as the name `data` and the parts, which do not mention it."""
    name, value = as_assignment(statement) or ("", None)
    parts: list[ast.expr] = []
    while isinstance(value, BytesConcat):
        parts.insert(0, value.right)
        value = value.left
    is_append = value is not None and parts and is_name(value, name) and not mentions(parts, name)
    return (name, parts) if is_append else None


def _accumulators(function: ast.FunctionDef, loop: ast.For | ast.While) -> list[str]:
    """Return the variables that a loop appends to, and otherwise reads only to return."""
    # A crash report shows the variables of a loop that receives.
    if contains([loop], (ast.Yield,)):
        return []
    appends: dict[str, None] = {}
    rest: list[ast.AST] = [loop]
    others: list[ast.AST] = [
        node for node in walk(function)[1:] if isinstance(node, ast.FunctionDef | ast.Lambda)
    ]
    for node in rest:
        if isinstance(node, ast.If | ast.For | ast.While):
            others += [node.target, node.iter] if isinstance(node, ast.For) else [node.test]
            rest += [*node.body, *node.orelse]
        elif isinstance(node, ast.stmt) and (appended := _appended(node)):
            appends[appended[0]] = None
            others += appended[1]
        elif not isinstance(node, ast.Return):
            others.append(node)
    return [name for name in appends if not mentions(others, name)]


def _collecting(f: Lowerer, body: Statements, name: str, parts: str, join: ast.stmt) -> Statements:
    """Return `body` with appends to the list `parts` in place of those to the variable `name`."""
    py = f.py
    out: Statements = []
    for node in body:
        if isinstance(node, ast.If | ast.For | ast.While):
            inner = _collecting(f, node.body, name, parts, join)
            orelse = _collecting(f, node.orelse, name, parts, join)
            out.append(replace(node, body=inner, orelse=orelse))
        elif (appended := _appended(node)) and appended[0] == name:
            before = py.move_to(node)
            out += (py.change(py.name(parts), "append", [part]) for part in appended[1])
            py.back(before)
        else:
            out += [join, node] if mentions(node, name) else [node]
    return out
