"""Process callbacks: functions that the library runs in another process.

Such a function has that process's untyped mailbox, so it may use `receive` and `self()`. A closure
in the argument list always qualifies. A named function or a closure that is bound with `let`
qualifies if the module uses it only as such an argument, apart from its own recursive calls. Other
modules must use the function in the same way.

The uses of a function are known only after inference. E0015 and E0017 are therefore provisional
until `settle_mailbox_uses` runs.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children, descendants
from meshc.types.constraints.solver import Context
from meshc.types.environment.refs import FunctionRef, LocalRef, library_name

CALLBACK_MODULES: Final = frozenset({"HTTP", "Http", "Job", "Ws"})
"""The library modules whose callbacks all run in the process of a connection, stream or job."""


def runs_callbacks_in_process(cx: Context, callee: tree.Expr) -> bool:
    """Return whether `callee` runs its function arguments in another process."""
    return library_name(cx.typed.target(callee)).partition(".")[0] in CALLBACK_MODULES


def report_outside_actor(cx: Context, code: str, construct: str, span: Span, help_: str) -> None:
    """Report a use of `receive` or `self()` that is an error unless it is in a process callback."""
    reported, errors = len(cx.diagnostics), cx.errors
    cx.error(
        code, f"`{construct}` used outside actor", span, label="not inside an actor", helps=[help_]
    )
    cx.errors = errors
    cx.mailbox_uses += cx.diagnostics[reported:]


def settle_mailbox_uses(cx: Context) -> None:
    """Withdraw the provisional errors inside process callbacks, and count the others."""
    _report_imported_callbacks(cx)
    if not cx.mailbox_uses:
        return
    callbacks = [*_callbacks(cx)]
    cx.world.current.process_callbacks = {
        item.name
        for item in cx.scope.tree.items
        if isinstance(item, tree.FunctionDef)
        and item in callbacks
        and _uses_own_mailbox(cx, item, callbacks)
    }
    allowed = {
        id(diagnostic) for diagnostic in cx.mailbox_uses if _is_within(diagnostic.span, callbacks)
    }
    cx.diagnostics = [diagnostic for diagnostic in cx.diagnostics if id(diagnostic) not in allowed]
    cx.errors += len(cx.mailbox_uses) - len(allowed)


def _uses_own_mailbox(cx: Context, function: tree.Node, callbacks: Sequence[tree.Node]) -> bool:
    """Return whether `function` uses a mailbox outside of the callbacks that it contains."""
    inner = [
        node for node in callbacks if node is not function and _is_within(node.span, [function])
    ]
    spans = (diagnostic.span for diagnostic in cx.mailbox_uses)
    return any(_is_within(span, [function]) and not _is_within(span, inner) for span in spans)


def _report_imported_callbacks(cx: Context) -> None:
    """Report each use of another module's process callback, unless it is passed as a callback."""
    imported = {
        (module, name)
        for module in cx.scope.visible
        for name in cx.world.others[module].process_callbacks
    }
    if not imported:
        return
    nodes = [*descendants(cx.scope.tree)]
    passed = {argument for node in nodes for argument in _callback_arguments(cx, node)}
    for node in nodes:
        if not isinstance(node, tree.Name | tree.Field) or node in passed:
            continue
        target = cx.typed.target(node)
        if isinstance(target, FunctionRef) and (target.module, target.name) in imported:
            cx.error(
                "E0017",
                f"`{node.name}` uses the mailbox of the process that calls it",
                node.span,
                label="this function can run only as the callback of a job or a connection",
                helps=[f"pass it to `Job.async`, or make `{node.name}` an actor"],
            )


def _callbacks(cx: Context) -> Iterator[tree.Node]:
    """Yield the closures and function clauses of the module that are process callbacks."""
    module = cx.scope.tree
    nodes = [*descendants(module)]
    passed = {argument for node in nodes for argument in _callback_arguments(cx, node)}
    yield from (node for node in passed if isinstance(node, tree.Closure))
    names = {node.name for node in passed if isinstance(node, tree.Name)}
    for scope in nodes:
        if scope is not module and not isinstance(scope, tree.Block):
            continue
        for name, definitions in _functions(scope).items():
            if name not in names:
                continue
            uses = [
                node
                for node in descendants(scope)
                if _refers_to(cx, node, name, is_local=scope is not module)
                and not _is_within(node.span, definitions)
            ]
            if uses and passed.issuperset(uses):
                yield from definitions


def _callback_arguments(cx: Context, node: tree.Node) -> Sequence[tree.Node]:
    """Return the arguments that a call or pipe passes to a function with process callbacks."""
    if isinstance(node, tree.Call | tree.Pipe) and runs_callbacks_in_process(cx, node.callee):
        return node.args
    return ()


def _functions(scope: tree.Node) -> dict[str, list[tree.Node]]:
    """Return the function clauses and closures that a block or module defines, by name."""
    definitions: dict[str, list[tree.Node]] = {}
    for node in children(scope):
        match node:
            case tree.FunctionDef(name=name):
                definitions.setdefault(name, []).append(node)
            case tree.Let(pattern=tree.PName(name=name), value=tree.Closure() as closure):
                definitions.setdefault(name, []).append(closure)
    return definitions


def _refers_to(cx: Context, node: tree.Node, name: str, *, is_local: bool) -> bool:
    """Return whether `node` uses a local or module-level definition called `name`."""
    if not isinstance(node, tree.Name | tree.Field) or node.name != name:
        return False
    target = cx.typed.target(node)
    if isinstance(node, tree.Name):
        return isinstance(target, LocalRef) == is_local
    return not is_local and isinstance(target, FunctionRef) and target.module == cx.scope.name


def _is_within(span: Span, nodes: Sequence[tree.Node]) -> bool:
    return any(node.span.start <= span.start < node.span.end for node in nodes)
