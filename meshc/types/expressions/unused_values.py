"""Values that nobody uses: their types need not agree, and a `for` makes no list of them.

What becomes of a value is told from the outside in, by two hints that are no types.
"""

from __future__ import annotations

from collections.abc import Sequence

from meshc.diagnostics.diagnostic import Fix
from meshc.syntax import tree
from meshc.syntax.tail_calls import final_statements
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import LibraryRef, MethodRef, Ref, VariantRef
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

_LITERALS = (
    *(tree.Int, tree.Float, tree.String, tree.Interpolation, tree.Bool, tree.Atom, tree.Name),
    *(tree.Tuple, tree.List, tree.Map, tree.Json, tree.StructLiteral, tree.StructUpdate),
)


def check_use(cx: Context, node: tree.Node, type_: Type) -> None:
    """Report W0005 for an unused statement that only builds a library value or a collection."""
    known = prune(type_)
    if not isinstance(known, TCon) or known.module is not None:
        return
    if known.name in _MADE_TO_BE_USED:
        advice = (
            "`return` ends the function with it; a function that changes a value gives the new one"
        )
    elif (changing := _changing_function(cx, node, known.name)) is not None:
        advice = f"values never change: `{changing}` gives a new one, which `let` can keep"
    else:
        return
    _warn(cx, node, known.name, advice)


def check_discarded(cx: Context) -> None:
    """Report W0005 for each Result and each new variant that `cx.discarded` drops, and clear it.

    The last value of `main` or of an actor is not in that list, because the runtime reports an
    `Err` there.
    """
    for discarded in cx.discarded:
        for node in final_statements(discarded):
            known = prune(cx.types.get(node, UNIT))
            if not isinstance(known, TCon) or isinstance(node, tree.Let):
                continue
            ref = _called(cx, node)
            if isinstance(ref, VariantRef):
                advice = f"write `return` before `{ref.name}` to return it from the function"
                fix = Fix(
                    "Add `return`", [(tree.Span(node.span.start, node.span.start), "return ")]
                )
                _warn(cx, node, "Result" if _is_result(known) else "value", advice, fixes=[fix])
            elif _is_result(known):
                advice = "add `?` to return an error, or write `let _ = …` to ignore it"
                _warn(cx, node, "Result", advice, label="an error here is lost")
            elif known.name == "List" and known.args and _is_result(known.args[0]):
                advice = "use `?` in a `for` loop to return the first error"
                _warn(cx, node, "list of Results", advice, label="errors here are lost")
    cx.discarded.clear()


def _is_result(type_: Type) -> bool:
    known = prune(type_)
    return isinstance(known, TCon) and known.name == "Result" and known.module is None


def _warn(
    cx: Context,
    node: tree.Node,
    what: str,
    advice: str,
    *,
    label: str = "it is made, and forgotten",
    fixes: Sequence[Fix] = (),
) -> None:
    message = f"this {what} is not used"
    cx.error("W0005", message, node.span, label=label, helps=[advice], fixes=fixes, warning=True)


def _called(cx: Context, node: tree.Node) -> Ref | None:
    """Return the function or variant that a call, a pipe or a bare name refers to."""
    while isinstance(node, tree.Pipe):
        node = node.right
    ref = cx.refs.get(node.callee if isinstance(node, tree.Call) else node)
    return ref.target if isinstance(ref, MethodRef) else ref


def _changing_function(cx: Context, node: tree.Node, type_name: str) -> str | None:
    """Return the name of the library function that `node` calls, if it only copies a collection."""
    ref = _called(cx, node)
    if type_name not in _COLLECTIONS or not isinstance(ref, LibraryRef):
        return None
    name = ref.function.name.partition("/")[0]
    calls_back = ref.function.signature.count("->") > 1 and name not in _CALLING_FOR_A_VALUE
    return name if name.startswith(f"{type_name}.") and not calls_back else None


def check_effect(cx: Context, node: tree.Node) -> None:
    """Report W0005 for an unused statement that has no effect."""
    # `check_discarded` reports variants and Results.
    is_reported = isinstance(cx.refs.get(node), VariantRef) or _is_result(cx.types.get(node, UNIT))
    if _is_idle(node) and not is_reported:
        advice = "`return` ends the function with it; what a block gives is its last line"
        _warn(cx, node, "value", advice)


def _is_idle(node: tree.Node) -> bool:
    if isinstance(node, tree.Binary):
        return _is_idle(node.left) and _is_idle(node.right)
    if isinstance(node, tree.Unary):
        return _is_idle(node.operand)
    return isinstance(node, _LITERALS)


def is_dropped(hint: Type | None) -> bool:
    """Whether a list would be of no use where `hint` is expected."""
    return hint is not None and (hint is UNUSED or prune(hint) == UNIT)


def drop_lists(cx: Context, end: tree.Node) -> bool:
    """Give the type `()` to a block or expression whose value comes from `for` loops.

    Return False, and change nothing, if it can have another value.
    """
    found = _ending_in_loops(end)
    for node in found:
        cx.types[node] = UNIT
        if isinstance(node, tree.For):
            cx.discarded.append(node.body)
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
