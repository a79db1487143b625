"""Live-variable analysis of generated Python statements.

A variable is live at a point if some path from there reads it before assigning it. Passes must
consult this analysis before deleting or moving an assignment. It is the usual backward data-flow
problem, solved on the structure of the statements (Aho, Lam, Sethi and Ullman, "Compilers", section
9.2.5). It may report a dead variable as live, but never the reverse.

Closures count as reading their variables where they are created. That is exact, because a closure
in a loop copies what it captures. The `terminate` clause of an actor is the exception, and callers
must not rewrite a function that has one.
"""

import ast
from collections.abc import Sequence, Set

from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.rewriting import contains
from meshc.lower.pyast.walking import walk

Live = Set[str]
_NONE: Live = frozenset()


def live_before(body: Sequence[ast.stmt], after: Live = _NONE) -> Live:
    """Return the variables that are live before `body`, given those that are live after it.

    A `break` or `continue` of an enclosing loop counts as a jump to the end of `body`."""
    return _block(body, after, after, after)


def _block(body: Sequence[ast.stmt], live: Live, on_break: Live, on_continue: Live) -> Live:
    for node in reversed(body):
        match node:
            case ast.Break():
                live = on_break
            case ast.Continue():
                live = on_continue
            case ast.Return() | ast.Raise():
                live = loaded_names(node)
            case ast.If(test, then, orelse):
                live = (
                    loaded_names(test)
                    | _block(then, live, on_break, on_continue)
                    | _block(orelse, live, on_break, on_continue)
                )
            # One pass is enough for a loop: a second iteration reads no variable from before the
            # loop that the first one could not read.
            case ast.While(ast.Constant(True), inner, []):
                live = _block(inner, _NONE, live, _NONE)
            case ast.For(target, items, inner, []):
                inside = _block(inner, _NONE, live, _NONE) - _assigned_names(target)
                live = loaded_names(items) | inside | live
            case ast.Assign([target]):
                live = loaded_names(node) | (live - _assigned_names(target))
            case _:
                names = {part.id for part in walk(node) if isinstance(part, ast.Name)}
                has_jump = contains([node], (ast.Break, ast.Continue))
                live = names | live | on_break | on_continue if has_jump else names | live
    return live


def _assigned_names(target: ast.expr) -> Live:
    """Return the variables that an assignment to `target` is certain to overwrite."""
    if isinstance(target, ast.Tuple):
        return {name for part in target.elts for name in _assigned_names(part)}
    return {target.id} if isinstance(target, ast.Name) else _NONE
