"""Warning for an unused `let` that shadows an outer variable (W0004).

Such a binding is usually an attempt to assign to the outer variable, which is immutable.
"""

from __future__ import annotations

from collections.abc import Sequence

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.environment.scopes import Env


def check_read(cx: Context, outer: Env, statements: Sequence[tree.Statement], at: int) -> None:
    """Check the `let` at `statements[at]`, in a block whose enclosing scope is `outer`."""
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
        f"`{name}` is never read, and the outer `{name}` is unchanged",
        pattern.span,
        label="this creates a new variable that is local to its block",
        helps=[
            "variables are immutable: return the new value from the block, or accumulate it "
            "with `List.reduce` or recursion"
        ],
        warning=True,
    )


def _reads(node: tree.Node, name: str) -> bool:
    """Return whether `name` occurs in `node`, even where it refers to an inner rebinding."""
    pending = [node]
    while pending:
        found = pending.pop()
        if isinstance(found, tree.Name) and found.name == name:
            return True
        pending.extend(children(found))
    return False
