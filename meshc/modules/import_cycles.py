"""Import cycles between modules with sharded services.

Modules in an import cycle see only each other's sharded services. A request goes to a key, so the
caller needs only the signatures of the handlers. If their annotations are complete and use types
from outside the cycle, no module of the cycle has to be checked before another one.

For example, `Players` calls `Room.join`, and `Rooms` casts `Player.notify`:

1. This module finds the strongly connected components among the modules that have a sharded
   service. The dependency order treats each as one module, so the imports of all members come
   first. Any cycle that remains is an error (E0054).
2. `resolve` stores the other members in `ModuleScope.cycle`, reduced to their imports, their type
   aliases and the signatures of their sharded services.
3. `meshc.types.bodies.cycle_signatures` declares these services, but checks no body. The resulting
   interfaces replace those of the members, even of one that is checked already.
4. Each member checks that its own annotations are complete and use no type of the cycle. Its
   inferred signatures then equal those that the others have derived.

No search for reachable code enters the handler of a sharded service, so none needs the body of
another member. The rules for entities do read the handlers of the callee (E0060, E0061, W0019),
which is why a cycle hides entities. Effect analysis and lowering run after all checks, and use the
real modules.
"""

from collections.abc import Collection, Iterable
from dataclasses import replace
from typing import Final

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.modules.exports import Exports, exports_of
from meshc.modules.naming import ENTRY
from meshc.modules.scope import ModuleScope
from meshc.modules.usage import Graph, imported_by
from meshc.source import Source, Span
from meshc.syntax import tree

RULE: Final = (
    "modules in an import cycle see only each other's sharded services, whose signatures must be "
    "complete, with types from outside the cycle"
)

_NO_BODY: Final = tree.Block(Span(0, 0), ())


def sharded_services(module: tree.Module) -> list[tree.ServiceDef]:
    """Return the sharded services that a module defines."""
    return [item for item in module.items if isinstance(item, tree.ServiceDef) and item.sharded]


def may_be_in_cycle(name: str, module: tree.Module) -> bool:
    """Return whether the module `name` can be a member of an import cycle.

    The entry module cannot, because each test file replaces it. A syntax error may hide a service.
    """
    return name != ENTRY and (bool(sharded_services(module)) or "sharded" in module.lost)


def allowed_cycles(modules: Graph) -> dict[str, list[str]]:
    """Return the sorted members of each allowed cycle, by the name of every member.

    Such a cycle is a strongly connected component of the modules that `may_be_in_cycle`.
    """
    graph = {name: node for name, node in modules.items() if may_be_in_cycle(name, node[0])}
    reached = {name: imported_by(graph, [name]) for name in graph}
    members = {name: sorted(m for m in reached[name] if name in reached[m]) for name in graph}
    return {name: cycle for name, cycle in members.items() if len(cycle) > 1}


def exports_in_cycle(module: tree.Module) -> Exports:
    """Return the exports of a module for the other members of its cycle."""
    exports = exports_of(module)
    public = frozenset(service.name for service in sharded_services(module))
    hidden = exports.public.union(exports.variants, exports.private) - public
    return Exports(public, frozenset(), {}, exports.lost, hidden)


def connect_cycle(members: Collection[ModuleScope]) -> None:
    """Set `cycle` and `hidden` in the scopes of all members of a cycle."""
    signatures = {scope.name: _signature_scope(scope) for scope in members}
    names = {scope.name: _hidden_names(scope.tree) for scope in members}
    for scope in members:
        scope.cycle = {name: other for name, other in signatures.items() if name != scope.name}
        hidden: dict[str, tuple[str, ...]] = {}
        for module in scope.cycle:
            hidden.update({name: (*hidden.get(name, ()), module) for name in names[module]})
        scope.hidden = hidden


def impl_member(type_name: str, member: str) -> str:
    """Return the key in `ModuleScope.hidden` for the interface or a method of an impl."""
    return f"{member} for {type_name}"


def _hidden_names(module: tree.Module) -> Iterable[str]:
    impls = (item for item in module.items if isinstance(item, tree.ImplDef))
    return exports_in_cycle(module).hidden | {
        impl_member(impl.target[-1], member)
        for impl in impls
        for member in (impl.trait[-1], *(method.name for method in impl.methods))
    }


def _signature_scope(scope: ModuleScope) -> ModuleScope:
    """Return a scope with only the type aliases and the signatures of the sharded services.

    The caches compare the result, so it omits everything that does not affect a caller.
    """
    aliases = [item for item in scope.tree.items if isinstance(item, tree.AliasDef)]
    services = map(_without_bodies, sharded_services(scope.tree))
    module = tree.Module(Span(0, 0), (*aliases, *services), None, scope.tree.lost)
    source = Source(scope.source.path, "")
    return replace(scope, source=source, tree=module, offers={}, paths={}, distances={})


def _without_bodies(service: tree.ServiceDef) -> tree.ServiceDef:
    init = tuple(
        replace(f, clause=replace(f.clause, guard=None, body=_NO_BODY), result=None, doc=None)
        for f in service.functions
        if f.name == "init"
    )
    handlers = tuple(replace(h, state=None, body=_NO_BODY, doc=None) for h in service.handlers)
    return replace(
        service, functions=init, handlers=handlers, messages=None, terminate=None, doc=None
    )


def hidden_name_error(source: Source, span: Span, name: str, module: str) -> Diagnostic:
    """Return E0054 for a use of the definition `name` of `module`, across an import cycle."""
    return Diagnostic(
        "E0054",
        f"`{name}` is not visible here, because `{module}` is in an import cycle with this module",
        source,
        span,
        label="defined inside the cycle",
        notes=[RULE],
        helps=[f"move `{name}` into a module that imports no module of the cycle"],
    )
