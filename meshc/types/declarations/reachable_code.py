"""Reachability: the code that a handler runs, in its own module and in others."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.environment.refs import ClientRef, FunctionRef, LibraryRef, MethodRef, Ref
from meshc.types.typed import TypedModule

# The library modules that run their callbacks in the calling process. "" is the prelude.
_CALLING_MODULES = ("", "Iter", "List", "Map", "Set", "Range", "Option", "Result")


class Use(NamedTuple):
    """A node that some code runs. `path` has a label for each function call that leads to it."""

    node: tree.Node
    ref: Ref | None
    module: TypedModule
    path: tuple[Label, ...]


class Modules:
    """The modules whose function bodies the check of the module `own` can read.

    Each access to one of `others` is recorded in `own.inspected`, because the result of the check
    then depends on more than that module's interface.
    """

    def __init__(self, own: TypedModule, others: Mapping[str, TypedModule]) -> None:
        self.own = own
        self._others = others

    def __contains__(self, name: str) -> bool:
        return name == self.own.name or name in self._others

    def __getitem__(self, name: str) -> TypedModule:
        if name == self.own.name:
            return self.own
        self.own.inspected.add(name)
        return self._others[name]


def target(module: TypedModule, node: tree.Node) -> Ref | None:
    """Return the definition that a node refers to or calls implicitly, or None."""
    ref = module.refs.get(node)
    if isinstance(node, tree.Try):
        ref = module.conversions.get(node)
    return ref.target if isinstance(ref, MethodRef) else ref


def clauses_of(module: TypedModule, ref: FunctionRef) -> list[tree.Clause]:
    """Return the clauses of a function or method that `module` defines."""
    overload = module.interface.methods.get((ref.name, ref.arity))
    overload = overload or module.interface.functions[ref.name].overloads[ref.arity]
    return [each.clause for each in overload.clauses]


def uses(
    start: TypedModule,
    roots: Iterable[tree.Node],
    modules: Modules,
    *,
    with_values: bool = False,
    enters: Callable[[list[tree.Clause]], bool] | None = None,
) -> Iterator[Use]:
    """Yield the nodes that `roots` run in their own process, nearest first.

    Args:
        start: The module that contains `roots`.
        modules: The modules whose functions are followed.
        with_values: Whether to assume that the code calls every function that it mentions.
        enters: Selects the functions to follow by their clauses. The default is all of them.
    """
    seen: set[FunctionRef] = set()
    pending: deque[tuple[tree.Node, TypedModule, tuple[Label, ...]]]
    pending = deque((root, start, ()) for root in roots)
    while pending:
        root, module, path = pending.popleft()
        for node in descendants(root) if with_values else _executed(module, root):
            ref = target(module, node)
            yield Use(node, ref, module, path)
            if isinstance(ref, FunctionRef) and ref not in seen and ref.module in modules:
                seen.add(ref)
                owner = modules[ref.module]
                clauses = clauses_of(owner, ref)
                if enters is None or enters(clauses):
                    step = Label(node.span, f"this calls `{ref.name}`", module.source)
                    pending += [(clause, owner, (*path, step)) for clause in clauses]


def _executed(module: TypedModule, root: tree.Node) -> Iterator[tree.Node]:
    """Yield the descendants of `root`, without the function values that may run elsewhere."""
    called: set[tree.Node] = set()
    # The local functions that have not been called so far.
    local: dict[str, list[tree.Node]] = {}
    stack = [root]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Pipe):
            called.add(node.right)
        elif isinstance(node, tree.Call):
            called.add(node.callee)
            ref = target(module, node.callee)
            if isinstance(ref, LibraryRef) and _runs_callbacks_here(ref):
                called.update(node.args)
        elif isinstance(node, tree.FunctionDef):
            local.setdefault(node.name, []).append(node.clause)
        elif isinstance(node, tree.Let) and isinstance(node.pattern, tree.PName):
            local[node.pattern.name] = [node.value] if _is_function(module, node.value) else []
        elif isinstance(node, tree.Name) and node in called:
            bodies = local.pop(node.name, [])
            called.update(bodies)
            stack += bodies
        if node in called or not _is_function(module, node):
            yield node
            stack.extend(reversed(children(node)))


def _is_function(module: TypedModule, node: tree.Node) -> bool:
    return isinstance(node, tree.Closure | tree.FunctionDef) or (
        isinstance(node, tree.Name | tree.Field)
        and isinstance(module.refs.get(node), FunctionRef | ClientRef | LibraryRef)
    )


def _runs_callbacks_here(ref: LibraryRef) -> bool:
    owner, _, name = ref.function.name.rpartition(".")
    return name == "attempt" or owner in _CALLING_MODULES
