"""Lists and queues that only a loop has are changed in place: which way suits the loop
(`list_as_stack`, `list_as_deque`)."""

from __future__ import annotations

import ast
from collections.abc import Sequence
from typing import NamedTuple

from meshc.lower.core import Lowerer, Statements
from meshc.lower.loops.list_as_deque import Deque
from meshc.lower.loops.list_as_stack import Stack
from meshc.lower.loops.transient_list_base import growth, is_empty_list
from meshc.lower.pyast.rewriting import as_python, is_name
from meshc.lower.pyast.walking import walk


class InPlace(NamedTuple):
    """A loop that changes a list in place: the list before it, its body, and the Mesh list behind
    it."""

    opened: ast.expr
    body: Statements
    closed: ast.expr


def own_list(f: Lowerer, name: str, start: ast.expr, body: Statements) -> InPlace | None:
    """The loop with the variable `name`, which begins as `start`, in place; None where it has to be
    a Mesh value all the time."""
    ways = growth(name, body)
    if not ways:
        return None
    is_empty, is_new = is_empty_list(f, start), as_python(start) is not start
    stack = Stack(f, name)
    if ways <= {"prepend", "concat"} and (changed := stack.loop(body)) is not None:
        way = "whole_stack" if is_new or _is_used_up(name, changed) else "stack"
        opened = f.py.list_([]) if is_empty else f.py.method(start, way, [])
        return InPlace(opened, changed, stack.closed())
    deque = Deque(f, name, "Queue" if "push" in ways else "List")
    changed = deque.loop(body)
    if changed is None or not (deque.is_taken_from or is_empty or is_new):
        return None
    if deque.is_taken_from:
        way = "whole_deque" if is_new or _is_used_up(name, changed) else "deque"
        return InPlace(f.py.method(start, way, []), changed, deque.closed())
    cls = f.py.name(f.runtime("meshrt.values.collections.list", "List"))
    opened = f.py.list_([]) if is_empty else as_python(start)
    return InPlace(opened, changed, f.py.method(cls, "adopt", [f.py.name(name)]))


def _is_used_up(name: str, body: Statements) -> bool:
    """Whether a loop goes on until the list is empty, and so has a round for each of its items."""
    exits_ = [node for part in body for node in walk(part) if isinstance(node, ast.Return)]
    for statement in body:
        if isinstance(statement, ast.If):
            test, end = statement.test, statement.orelse
            if isinstance(test, ast.UnaryOp) and isinstance(test.op, ast.Not):
                test, end = test.operand, statement.body
            if is_name(test, name):
                return bool(exits_) and exits_ == [n for n in end if isinstance(n, ast.Return)]
    return False


def with_own_lists(
    f: Lowerer, names: Sequence[str], body: Statements, before: Statements
) -> Statements:
    """The body of a loop, whose end continues it, with those of its variables `names` in place that
    are such lists; `before` gets what stands before the loop."""
    for name in names:
        found = own_list(f, name, f.py.name(name), body)
        if found is not None:
            body = found.body
            before.append(f.py.assign(name, found.opened))
    return body
