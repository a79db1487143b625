"""Maps and sets that a loop puts together, and nobody else has meanwhile, are Python's own dicts:

    counts = {}
    for word in words:
        counts[word] = counts.get(word, 0) + 1
    counts = Map(counts)

A table that a function gets, and changes in a loop, is such a dict as long as the loop goes on;
others may have it too, so the table itself says what the loop gets (`PersistentDict.open`).

That is possible where the loop does nothing with them but change them, look a key up and ask for
the size, and where Python compares keys as Mesh does.
"""

from __future__ import annotations

import ast
from collections.abc import Mapping

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.builder import METHOD
from meshc.lower.pyast.queries import contains_walrus, is_unnoticed
from meshc.lower.pyast.rewriting import (
    N,
    all_rewritten,
    assigned,
    contains,
    is_name,
    mentions,
    occurrences,
    parted,
    replace,
    with_parts,
)
from meshc.lower.pyast.walking import walk
from meshc.types.terms.term import TCon, Type


class _Shared(Exception):
    """The table is used otherwise."""


def plain_tables(f: Lowerer, types: Mapping[str, Type | None]) -> dict[str, str]:
    """Those variables that are maps and sets with plain keys, each with the name of its type."""
    return {
        name: type_.name
        for name, type_ in types.items()
        if isinstance(type_, TCon) and f.module.has_plain_keys(type_)
    }


def is_new(value: ast.expr) -> bool:
    """Whether a value is a new, empty map or set."""
    return (
        isinstance(value, ast.Call)
        and isinstance(value.func, ast.Name)
        and value.func.id in ("Map", "Set")
        and not value.args
    )


def own_table(f: Lowerer, name: str, start: ast.expr, body: Statements) -> Statements | None:
    """The body of a loop for which the table `name`, which has plain keys and begins as `start`, is
    a dict; None where it has to be a table."""
    if not is_new(start):
        return None
    try:
        return _changed(f, name, body)
    except _Shared:
        return None


def with_open_tables(
    f: Lowerer, tables: Mapping[str, str], body: Statements, before: Statements
) -> Statements:
    """The body of a loop, whose end continues it, with dicts for those of its variables `tables`
    that it changes; `before` gets what stands before the loop."""
    for name, type_ in tables.items():
        if not any(_changes(name, statement) for statement in body):
            continue
        try:
            body = _Open(f, name, type_).loop(body)
        except _Shared:
            continue
        before.append(f.py.assign(name, f.py.method(f.py.name(name), "open", [])))
    return body


def _changes(name: str, statement: ast.stmt) -> bool:
    return any(
        isinstance(node, ast.Assign) and is_name(node.targets[0], name) for node in walk(statement)
    )


class _Open:
    """Rewrites a loop for a table that it changes."""

    def __init__(self, f: Lowerer, name: str, type_: str) -> None:
        self._f = f
        self._name = name
        self._type = type_

    def loop(self, body: Statements) -> Statements:
        """The body, or one of its branches."""
        out: Statements = []
        going, leaving = parted(body)
        for statement in going:
            if isinstance(statement, ast.If):
                parts: dict[str, object] = {
                    part: self.loop(getattr(statement, part)) for part in ("body", "orelse")
                }
                out.append(replace(statement, test=_read(self._name, statement.test), **parts))
            else:
                out += _changed(self._f, self._name, [statement])
        return [*out, *self._exit(leaving)]

    def _exit(self, body: Statements) -> Statements:
        """What leaves the loop, which needs the table itself if it asks for it."""
        if not mentions(body, self._name):
            return body
        py = self._f.py
        before = py.beside(body[0])
        own = py.name(self._name)
        table = py.method(
            py.name(self._f.runtime(f"meshrt.values.collections.{self._type.lower()}", self._type)),
            "closed",
            [own],
        )
        last = body[0]
        is_once = occurrences(body, [self._name]) == 1 and not contains(
            body, (ast.Lambda, ast.ListComp)
        )
        if len(body) == 1 and isinstance(last, ast.Return) and is_once:
            out = all_rewritten(body, lambda node: table if is_name(node, self._name) else None)
        else:
            out = [py.assign(self._name, table), *body]
        py.back(before)
        return out


def _changed(f: Lowerer, name: str, body: Statements) -> Statements:
    out: Statements = []
    for statement in body:
        if isinstance(statement, ast.If | ast.For | ast.While):
            parts: dict[str, object] = {
                part: _changed(f, name, getattr(statement, part)) for part in ("body", "orelse")
            }
            head = "iter" if isinstance(statement, ast.For) else "test"
            parts[head] = _read(name, getattr(statement, head))
            out.append(replace(statement, **parts))
            continue
        pair = assigned(statement)
        if pair is None or pair[0] != name:
            out.append(_read(name, statement))
            continue
        before = f.py.beside(statement)
        out.append(_change(f, name, pair[1], out))
        f.py.back(before)
    return out


def _change(f: Lowerer, name: str, value: ast.expr, out: Statements) -> ast.stmt:
    """The change that the new value of the table is. `out` gets what has to stand before it."""
    if not (
        isinstance(value, ast.Call)
        and isinstance(value.func, METHOD)
        and is_name(value.func.value, name)
        and value.func.attr in ("add_owned", "delete_owned", "put_owned")
    ):
        raise _Shared
    args = [_read(name, argument) for argument in value.args]
    return dict_change(f, value.func.attr.removesuffix("_owned"), f.py.name(name), args, out)


def dict_change(
    f: Lowerer, method: str, entries: ast.expr, args: list[ast.expr], out: Statements
) -> ast.stmt:
    """What does to a dict what a method does to a table. `out` gets what has to stand before it."""
    py = f.py
    key = args[0]
    if method == "add":
        return py.assign_item(entries, key, py.constant(None))
    if method != "put":
        return py.expression(py.method(entries, "pop", [key, py.constant(None)]))
    # Python computes what it assigns before the key. A call there may change fields in place.
    is_fixed = is_unnoticed(key) and not contains([key], (ast.Attribute, ast.Call, ast.UnaryOp))
    if contains_walrus(key) or not (is_fixed or isinstance(args[1], ast.Name | ast.Constant)):
        key = f.saved(key, out, "key")
    return py.assign_item(entries, key, args[1])


def _read(name: str, node: N) -> N:
    """Code that does nothing with the table but look a key up and ask for the size, for a dict."""
    part: ast.AST = node
    match part:
        case ast.Lambda() | ast.FunctionDef() | ast.Name():
            if mentions(node, name):
                raise _Shared
            return node
        case ast.Call(ast.Attribute(table, "get") as method, [key, default]) if is_name(
            table, name
        ):
            args = [_read(name, key), _read(name, default)]
            return replace(node, func=METHOD(**vars(method)), args=args)
        case ast.Call(ast.Name("len"), [table]) if is_name(table, name):
            return node
        case ast.Compare(key, [ast.In() | ast.NotIn() as op], [table]) if is_name(table, name):
            ops = [ast.In() if isinstance(op, ast.In) else ast.NotIn()]
            return replace(node, left=_read(name, key), ops=ops)
    return with_parts(node, lambda part: _read(name, part))
