"""Side effect check for guards (E0013).

A guard may run for an arm that is not selected, and may run more than once. It must therefore not
print, send messages, return from the function or leave a loop. Calls to user-defined functions are
not checked.
"""

from typing import assert_never

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import ClientRef, LibraryRef


def check_guard(cx: Context, guard: tree.Expr, *, of_clause: bool = False) -> None:
    """Schedule a check that reports the first side effect in `guard`, once names are resolved.

    The guard of a function or closure clause can be any Bool expression, so it gets only a warning.
    """
    cx.deferred.append(lambda: _check(cx, guard, of_clause))


def _check(cx: Context, guard: tree.Expr, of_clause: bool) -> None:
    # Entries are (node, whether it is inside a closure, whether it is inside a loop).
    stack: list[tuple[tree.Node, bool, bool]] = [(guard, False, False)]
    while stack:
        node, inner, in_loop = stack.pop()
        effect = _effect_of_use(cx, node)
        if isinstance(node, tree.Effectful):
            effect = _effect_of_construct(node)
        elif not inner and (
            isinstance(node, tree.FunctionExit) or (isinstance(node, tree.LoopExit) and not in_loop)
        ):
            effect = effect or _name_of_exit(node)
        if effect is not None:
            message = f"invalid guard: {effect} is not allowed"
            label = "a guard must not have side effects"
            help_ = "move this before the match, or into the body of the arm"
            if of_clause:
                message = f"side effect in a guard: {effect}"
                label = "this also runs if the clause is not selected"
                help_ = "move this into the body of the clause"
            cx.error("E0013", message, node.span, label=label, helps=[help_], warning=of_clause)
            return
        inner = inner or isinstance(node, tree.Closure)
        is_loop = isinstance(node, tree.Loop)
        stack.extend((child, inner, in_loop or is_loop) for child in reversed(children(node)))


def _effect_of_construct(node: tree.Effectful) -> str | None:
    match node:
        case tree.Send():
            return "sending a message"
        case tree.Spawn():
            return "starting a process"
        case tree.Receive():
            return "`receive`"
        case tree.SelfPid() | tree.PythonCode():
            return None
        case _:
            assert_never(node)


def _name_of_exit(node: tree.FunctionExit | tree.LoopExit) -> str:
    match node:
        case tree.Return():
            return "`return`"
        case tree.Try():
            return "`?`"
        case tree.Break():
            return "`break`"
        case tree.Continue():
            return "`continue`"
        case _:
            assert_never(node)


def _effect_of_use(cx: Context, node: tree.Node) -> str | None:
    ref = cx.typed.target(node)
    if isinstance(ref, ClientRef) and not ref.is_watch:
        return "a request to a service"
    if isinstance(ref, LibraryRef):
        function = ref.function
        changes = function.suspends or function.process or function.parks
        if changes and not function.reads:
            return f"`{function.name}`"
    return None
