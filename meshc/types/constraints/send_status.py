"""The type of `send`, which is `Int` where the program reads the status, and `()` elsewhere.

    let status = send(pid, message)                     # Int
    fn notify(pid) -> () do send(pid, message) end      # ()

A `send` gets the type `()` unless its hint is `Int`. The rules that read a value then change that
type with the functions below. Lowering computes a status only for a `send` of type `Int`.
"""

from collections.abc import Iterable

from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks, has_branch_value
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.terms.term import INT, NEVER, UNIT, Type


def as_status(cx: Context, node: tree.Node, type_: Type) -> Type:
    """Retype a block or expression as `Int` if only sends produce its value. Return its type."""
    if type_ is not UNIT:
        return type_
    retyped: list[tree.Node] = []
    pending: list[tree.Node | None] = [node]
    while pending:
        part = pending.pop()
        if isinstance(part, tree.Block):
            pending.append(part.statements[-1] if part.statements else None)
        elif part is None:
            return type_
        elif isinstance(part, tree.Return) or cx.types.get(part) is NEVER:
            continue
        elif isinstance(part, tree.Send):
            retyped.append(part)
        elif isinstance(part, tree.Branching) and has_branch_value(part):
            retyped.append(part)
            pending += branch_blocks(part) or [None]
        else:
            return type_
    cx.types.update(dict.fromkeys(retyped, INT))
    return INT if retyped else type_


def as_operand(cx: Context, node: tree.Node, type_: Type, others: Iterable[object]) -> Type:
    """Apply `as_status` to an operand, unless it is compared with a literal `()` in `others`."""
    if type_ is not UNIT or any(isinstance(other, tree.Unit) for other in others):
        return type_
    return as_status(cx, node, type_)


def as_matched(cx: Context, node: tree.Node, type_: Type, patterns: Iterable[tree.Pattern]) -> Type:
    """Apply `as_status` to a value if `patterns` bind it to a name or compare it with a number."""
    if type_ is not UNIT:
        return type_
    parts = [part for pattern in patterns for part in descendants(pattern)]
    literals = [part.value for part in parts if isinstance(part, tree.PLiteral)]
    is_read = literals or any(isinstance(part, tree.PName) for part in parts)
    return as_status(cx, node, type_) if is_read and None not in literals else type_
