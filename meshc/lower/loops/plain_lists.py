"""A list that is only gone through, counted or asked for items is Python's own:

    fresh = List.adopt([n for n in near if n not in seen])      fresh = [n for n in near if n not in seen]
    for node in fresh:                                          for node in fresh:
        …                                                           …

On the left each list costs an object, and each loop a call to begin with, which is most of the time where lists are
short. A loop that only adds to another list or queue of Python's is one call: `queue.extend(fresh)`.
"""

from __future__ import annotations

import ast
from collections import Counter
from collections.abc import Collection, Iterator

from meshc.lower.core import Lowerer
from meshc.lower.loops.items import item_at
from meshc.lower.python.expressions import is_stable
from meshc.lower.python.nodes import CHANGING, METHOD, Python
from meshc.lower.python.rewriting import (
    Statements,
    all_rewritten,
    as_python,
    assigned,
    is_name,
    mentions,
    occurrences,
    replace,
    rewritten,
)
from meshc.lower.python.walking import parts_of, walk

# Functions, and methods of the runtime's and Python's values, that only go through what they are given. The others
# may keep it.
_READERS = frozenset({"enumerate", "reversed", "sum"})
_READING_METHODS = frozenset({"extend", "join", "of_list"})


def lists_as_python(f: Lowerer, body: Statements) -> Statements:
    """The statements of a function with Python lists in such variables."""
    py = f.py
    body = _extending(py, body)
    made = Counter(name for name, _ in _made(body))
    askers = {
        alias: name
        for name in ("get", "head", "last")
        if (alias := f.module.names.imports.get(("meshrt.std.list", name)))
    }
    plain = {name for name, count in made.items() if _is_only_read(body, name, count, askers)}
    if not plain:
        return body
    sizes = {name: _size(value) for name, value in _made(body) if made[name] == 1}

    def replaced(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.Assign):
            pair = assigned(node)
            if pair is not None and pair[0] in plain:
                value = rewritten(as_python(pair[1]), rule)
                return ast.Assign(**{**vars(node), "value": value})
        name = _length(node)
        if name is not None and name.id in plain:
            return py.call("len", [name])
        name = _copied(node)
        if name is not None and name.id in plain:
            return name
        name, at = _item(node)
        if name is not None and name.id in plain:
            return py.subscript(name, py.constant(at))
        asked = _asked(node, askers)
        if asked is not None and asked[0].id in plain:
            items, call = asked
            index = rewritten(call.args[1], rule) if len(call.args) > 1 else None
            size = sizes.get(items.id)
            return _answer(f, items, size, call.func, index, askers[call.func.id])  # type: ignore[attr-defined]
        name, is_empty = _emptiness(node)
        if name is not None and name.id in plain:
            counted = py.compare(py.call("len", [name]), ">", py.constant(0))
            return py.not_(name) if is_empty else counted
        return None

    def rule(node: ast.AST) -> ast.AST | None:
        if not isinstance(node, ast.stmt | ast.expr):
            return None
        before = py.beside(node)
        found = replaced(node)
        py.back(before)
        return found

    return all_rewritten(body, rule)


def _extending(py: Python, body: Statements) -> Statements:
    """The statements with `queue.extend(items)` for `for item in items: queue.append(item)`."""
    out: Statements = []
    for statement in body:
        if isinstance(statement, ast.If | ast.For | ast.While):
            inner = {name: _extending(py, getattr(statement, name)) for name in ("body", "orelse")}
            if inner["body"] != statement.body or inner["orelse"] != statement.orelse:
                statement = replace(statement, **inner)
            if isinstance(statement, ast.For):
                statement = _extension(py, statement) or statement
        out.append(statement)
    return out


def _extension(py: Python, loop: ast.For) -> ast.stmt | None:
    [first, *others] = loop.body
    call = first.value if isinstance(first, ast.Expr) else None
    if others or loop.orelse or not isinstance(call, ast.Call):
        return None
    function, target = call.func, loop.target
    if not (isinstance(function, CHANGING) and function.attr == "append"):
        return None
    if not (
        isinstance(target, ast.Name) and len(call.args) == 1 and is_name(call.args[0], target.id)
    ):
        return None
    if not isinstance(function.value, ast.Name) or mentions(loop.iter, function.value.id):
        return None
    before = py.beside(loop)
    made = py.change(function.value, "extend", [as_python(loop.iter)])
    py.back(before)
    return made


def _made(body: Statements) -> Iterator[tuple[str, ast.expr]]:
    """The variables that get new lists."""
    for statement in body:
        pair = assigned(statement)
        if pair is not None and as_python(pair[1]) is not pair[1]:
            yield pair
        elif isinstance(statement, ast.If | ast.For | ast.While | ast.Try):
            yield from _made(statement.body)
            yield from _made(statement.orelse)


def _size(made: ast.expr) -> int | None:
    """How many elements a list has that is written out."""
    items = as_python(made)
    if isinstance(items, ast.List) and not any(isinstance(n, ast.Starred) for n in items.elts):
        return len(items.elts)
    return None


def _answer(
    f: Lowerer,
    items: ast.Name,
    size: int | None,
    ask: ast.expr,
    index: ast.expr | None,
    name: str,
) -> ast.expr:
    """What `List.get`, `List.head` or `List.last` gives for a Python list of `size` elements; `ask` is that
    function."""
    py = f.py
    given = py.method(py.name(f.runtime("meshrt.values.list", "List")), "adopt", [items])
    if index is not None:
        return item_at(
            f,
            py.call("len", [items]) if size is None else py.constant(size),
            index,
            lambda at: py.subscript(items, at),
            lambda at: py.call(ask, [given, at]),
        )
    item = py.subscript(items, py.constant(0 if name == "head" else -1))
    return py.choose(items, item, py.call(ask, [given]))


def _is_only_read(body: Statements, name: str, made: int, askers: Collection[str]) -> bool:
    """Whether all that happens to a variable is that it gets one of `made` new lists, and that somebody goes
    through it, counts it, or asks for an item, also by one of the functions `askers`."""
    allowed = made
    stack: list[ast.AST] = list(body)
    while stack:
        node = stack.pop()
        stack.extend(parts_of(node))
        if isinstance(node, ast.comprehension) and _computes_index(node.iter, name, askers):
            # It would get a name, and Python's grammar has no walrus there.
            return False
        if isinstance(node, ast.For | ast.comprehension):
            allowed += is_name(_copied(node.iter) or node.iter, name)
        elif isinstance(node, ast.Compare) and isinstance(node.ops[0], ast.In | ast.NotIn):
            allowed += is_name(_copied(node.comparators[0]) or node, name)
        elif (asked := _asked(node, askers)) is not None:
            allowed += asked[0].id == name
        elif isinstance(node, ast.Call):
            if len(node.args) == 1 and _only_reads(node.func):
                allowed += is_name(_copied(node.args[0]) or node.args[0], name)
        else:
            found = _length(node) or _emptiness(node)[0] or _item(node)[0]
            allowed += 2 * (found is not None and found.id == name)
    return occurrences(body, [name]) == allowed


def _computes_index(value: ast.expr, name: str, askers: Collection[str]) -> bool:
    calls = filter(None, (_asked(node, askers) for node in walk(value)))
    return any(items.id == name and not all(map(is_stable, call.args)) for items, call in calls)


def _asked(node: ast.AST, askers: Collection[str]) -> tuple[ast.Name, ast.Call] | None:
    """The variable that is the first argument of a call of one of the functions `askers`."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in askers:
        items = node.args[0]
        return (items, node) if isinstance(items, ast.Name) else None
    return None


def _item(node: ast.AST) -> tuple[ast.Name | None, int]:
    """The variable in `variable.items[variable.start + at]`, and `at`."""
    if isinstance(node, ast.Subscript):
        items, place, at = _end(node.value, "items"), node.slice, 0
        if isinstance(place, ast.BinOp) and isinstance(place.op, ast.Add):
            number = place.right.value if isinstance(place.right, ast.Constant) else None
            if not isinstance(number, int):
                return None, 0
            place, at = place.left, number
        start = _end(place, "start")
        if items is not None and start is not None and items.id == start.id:
            return items, at
    return None, 0


def _only_reads(function: ast.expr) -> bool:
    if isinstance(function, ast.Name):
        return function.id in _READERS
    return isinstance(function, METHOD) and function.attr in _READING_METHODS


def _copied(node: ast.AST) -> ast.Name | None:
    """The variable in `variable.to_python()`."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and not node.args:
        return _end(node.func, "to_python")
    return None


def _end(node: ast.AST, name: str) -> ast.Name | None:
    """The variable in `variable.start`, or whatever name there is behind it."""
    if isinstance(node, ast.Attribute) and node.attr == name and isinstance(node.value, ast.Name):
        return node.value
    return None


def _length(node: ast.AST) -> ast.Name | None:
    """The variable in `variable.stop - variable.start`."""
    if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Sub):
        stop, start = _end(node.left, "stop"), _end(node.right, "start")
        if stop is not None and start is not None and stop.id == start.id:
            return stop
    return None


def _emptiness(node: ast.AST) -> tuple[ast.Name | None, bool]:
    """The variable in `variable.start == variable.stop`, and whether it is that, or its opposite."""
    if isinstance(node, ast.Compare) and isinstance(node.ops[0], ast.Eq | ast.NotEq):
        start, stop = _end(node.left, "start"), _end(node.comparators[0], "stop")
        if start is not None and stop is not None and start.id == stop.id:
            return start, isinstance(node.ops[0], ast.Eq)
    return None, False
