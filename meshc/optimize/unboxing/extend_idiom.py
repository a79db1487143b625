"""Loop idiom recognition: replace a loop that only appends to a list or deque with `extend`.

for node in fresh:              queue.extend(fresh)
    queue.append(node)
"""

from __future__ import annotations

import ast

from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.facts import Changing
from meshc.lower.pyast.rewriting import as_python, is_name, mentions


def as_extension(py: AstBuilder, loop: ast.For) -> ast.stmt | None:
    """Return the `extend` call that is equivalent to `loop`, or None."""
    [first, *others] = loop.body
    call = first.value if isinstance(first, ast.Expr) else None
    if others or loop.orelse or not isinstance(call, ast.Call):
        return None
    function, target = call.func, loop.target
    if not (isinstance(function, Changing) and function.attr == "append"):
        return None
    if not (
        isinstance(target, ast.Name) and len(call.args) == 1 and is_name(call.args[0], target.id)
    ):
        return None
    if not isinstance(function.value, ast.Name) or mentions(loop.iter, function.value.id):
        return None
    before = py.move_to(loop)
    made = py.change(function.value, "extend", [as_python(loop.iter)])
    py.back(before)
    return made
