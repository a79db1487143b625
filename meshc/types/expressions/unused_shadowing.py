"""A `let` that hides a name of an outer block, and that nothing reads: W0004.

Whoever writes one means to change the outer value, which no binding ever does.
"""

from __future__ import annotations

from collections.abc import Sequence

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Env


def check_read(cx: Context, outer: Env, statements: Sequence[tree.Statement], at: int) -> None:
    """Check the `let` that is the statement at index `at` of a block inside of `outer`."""
    let = statements[at]
    assert isinstance(let, tree.Let)
    pattern = let.pattern
    if not isinstance(pattern, tree.PName) or outer.lookup(pattern.name) is None:
        return
    name = pattern.name
    if name.startswith("_") or any(
        _reads(statements[i], name) for i in range(at + 1, len(statements))
    ):
        return
    cx.error(
        "W0004",
        f"`{name}` is never read, and the outer `{name}` stays as it is",
        pattern.span,
        label="this is a new binding, which ends with its block",
        helps=[
            "bindings never change: let the block give the new value, or hand it on, as "
            "`List.reduce` does and a function that calls itself"
        ],
        warning=True,
    )


def _reads(node: tree.Node, name: str) -> bool:
    """Whether the name occurs in an expression. One that is bound anew there counts too."""
    pending = [node]
    while pending:
        found = pending.pop()
        if isinstance(found, tree.Name) and found.name == name:
            return True
        pending.extend(children(found))
    return False
