"""Values that nobody uses: their types need not agree, and a `for` makes no list of them.

What becomes of a value is told from the outside in, by two hints that are no types.
"""

from __future__ import annotations

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import LibraryRef, MethodRef
from meshc.types.terms.term import UNIT, TCon, Type, prune

UNUSED = TCon("<unused>")
"""As a hint: nobody uses the value. `if`, `case`, `receive` and `for` give `()` then."""

LEAVING = TCon("<leaving>")
"""As a hint: the value leaves the function, which does not say of what type that is."""


# To make such a value does nothing else, so nobody does it for nothing.
_MADE_TO_BE_USED = frozenset({"Response", "Router", "Query", "Changeset", "WsOptions"})


# What these modules offer only gives a value, unless it calls a function that may do more.
_COLLECTIONS = frozenset({"List", "Map", "Set", "Queue", "String"})
_CALLING_FOR_A_VALUE = frozenset({"List.sort_by", "Map.update"})


def check_use(cx: Context, node: tree.Node, type_: Type, *, is_last: bool) -> None:
    """W0005 for a statement whose value is of use only to whom it is given. What `is_last` in its
    block may still be how a program or an actor ends, which an `Err` tells."""
    known = prune(type_)
    if not isinstance(known, TCon) or known.module is not None:
        return
    label = "it is made, and forgotten"
    if known.name in _MADE_TO_BE_USED:
        advice = (
            "`return` ends the function with it; a function that changes a value gives the new one"
        )
    elif known.name == "Result" and not is_last:
        label = "if it is an error, nobody hears of it"
        advice = "a `?` behind it hands an error on; `let _ = …` says that it does not matter"
    elif (changing := _changing_function(cx, node, known.name)) is not None:
        advice = f"values never change: `{changing}` gives a new one, which `let` can keep"
    else:
        return
    cx.error(
        "W0005",
        f"this {known.name} is not used",
        node.span,
        label=label,
        helps=[advice],
        warning=True,
    )


def _changing_function(cx: Context, node: tree.Node, type_name: str) -> str | None:
    """The library function that `node` calls for another value of its type, and for nothing
    else."""
    while isinstance(node, tree.Pipe):
        node = node.right
    ref = cx.refs.get(node.callee if isinstance(node, tree.Call) else node)
    if isinstance(ref, MethodRef):
        ref = ref.target
    if type_name not in _COLLECTIONS or not isinstance(ref, LibraryRef):
        return None
    name = ref.function.name.partition("/")[0]
    calls_back = ref.function.signature.count("->") > 1 and name not in _CALLING_FOR_A_VALUE
    return name if name.startswith(f"{type_name}.") and not calls_back else None


def check_effect(cx: Context, node: tree.Node) -> None:
    """W0005 for a statement that only says a value."""
    if _is_idle(node):
        cx.error(
            "W0005",
            "this value is not used",
            node.span,
            label="it is made, and forgotten",
            helps=["`return` ends the function with it; what a block gives is its last line"],
            warning=True,
        )


def _is_idle(node: tree.Node) -> bool:
    if isinstance(node, tree.Binary):
        return _is_idle(node.left) and _is_idle(node.right)
    return isinstance(node, tree.Int | tree.Float | tree.String | tree.Bool | tree.Name)


def is_dropped(hint: Type | None) -> bool:
    """Whether a list would be of no use where `hint` is expected."""
    return hint is not None and (hint is UNUSED or prune(hint) == UNIT)


def drop_lists(cx: Context, end: tree.Node) -> bool:
    """Let a block or expression be `()` whose value is that of a `for`, as the place turns out to
    need. False if it is another value."""
    found = _ending_in_loops(end)
    for node in found:
        cx.types[node] = UNIT
    return bool(found)


def ends_in_loops(end: tree.Node) -> bool:
    """Whether the value of a block or expression is that of a `for`."""
    return bool(_ending_in_loops(end))


def _ending_in_loops(end: tree.Node) -> list[tree.Expr]:
    """The loops that give the value of `end`, and what they stand in; none if anything else may."""
    found: list[tree.Expr] = []
    waiting: list[tree.Node | None] = [end]
    while waiting:
        node = waiting.pop()
        match node:
            case tree.Block():
                waiting.append(node.statements[-1] if node.statements else None)
                continue
            case tree.For():
                pass
            case tree.If():
                waiting += [node.then, node.orelse]
            case tree.Case():
                waiting += [arm.body for arm in node.arms]
            case tree.Return():
                waiting.append(node.value)
                continue
            case _:
                return []
        found.append(node)
    return found
