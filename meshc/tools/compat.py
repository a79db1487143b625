"""The contract of a build, for `meshc compat`.

A contract is the schema that the generated code registers, with the positions of its definitions,
and with the definitions on which only other nodes depend: services, watches, functions, names and
groups.
"""

from collections.abc import Container, Iterator, Sequence

from meshc.lower.expressions.remote_entry_points import entry_points, wire_name
from meshc.lower.function_identity import confined_functions, typed_source
from meshc.lower.schema.definitions import Definitions
from meshc.lower.schema.types import TypeTable
from meshc.modules.naming import stored_name_of
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.tools.compat_creations import add_creations
from meshc.types.declarations.local_bindings import captures, visible_parts
from meshc.types.environment.refs import ActorRef, FunctionRef, Ref, SupervisorRef, library_name
from meshc.types.terms.term import TFun
from meshc.types.typed import REMOTE_FUNCTIONS, TypedModule
from meshrt.durable.schema.model import Endpoint, Schema, merge


def contract_of(modules: Sequence[TypedModule], *, only_stored: bool = False) -> Schema:
    """Return the contract of the program that consists of `modules`.

    With `only_stored`, it differs from the program's `current_schema()` only in its places and
    creations, so a comparison with a store finds the same conflicts as the check at start-up.
    """
    by_name = {module.name: module for module in modules}
    table = TypeTable(by_name, has_places=True)
    parts = [Definitions(module, table).stored() for module in modules]
    if not only_stored:
        for module in modules:
            definitions = Definitions(module, table)
            services = [definitions.service(s) for s in module.services if s.entity is None]
            part = Schema(
                services={service.stored_name: service for service in services},
                watches={
                    stored_name_of(module.name, service.definition): definitions.watches(service)
                    for service in module.services
                },
                names=definitions.addresses("Name"),
                groups=definitions.addresses("Group"),
            )
            parts.append(part)
        sent = {part: module for module in modules for part in _sent_code(module)}
        started = {module.name_target(part) for part, module in sent.items()}
        closures = [pair for module in modules for pair in _closures(module, table, sent)]
        # Of several equal closures, one that is sent represents them all.
        closures.sort(key=lambda pair: pair[1].is_used)
        functions = dict(_functions(modules, table, started))
        parts.append(Schema(functions=functions, closures=dict(closures)))
    contract = merge([*parts, table.schema()])
    add_creations(contract, modules)
    return contract


def _sent_code(module: TypedModule) -> Iterator[tree.Node]:
    """Yield the code whose values the remote calls of a module evidently send."""
    for node in descendants(module.tree):
        if isinstance(node, tree.Call | tree.Pipe):
            ref, arguments = module.application(node)
            for argument in arguments if library_name(ref) in REMOTE_FUNCTIONS else ():
                yield from visible_parts(module, argument)


def _closures(
    module: TypedModule, table: TypeTable, sent: Container[tree.Node]
) -> Iterator[tuple[str, Endpoint]]:
    definitions, confined = Definitions(module, table), confined_functions(module)
    for item in module.tree.items:
        name = f"{module.name}.{item.name}" if hasattr(item, "name") else module.name
        for node in (node for node in descendants(item) if node not in confined):
            if isinstance(node, tree.Closure) and isinstance(own := module.types.get(node), TFun):
                captured = [module.types[use] for use in captures(module, node)]
                type_ = TFun((*own.params, *captured), own.result)
                endpoint = definitions.function(type_, source_name=name, is_used=node in sent)
                endpoint.place = table.place(module.source, node.span)
                yield typed_source(module, [node]).digest, endpoint


def _functions(
    modules: Sequence[TypedModule], table: TypeTable, started: Container[Ref | None]
) -> Iterator[tuple[str, Endpoint]]:
    routed = {route.handler for module in modules for route in module.clustered_routes.values()}
    for module in modules:
        declared, definitions = module.interface, Definitions(module, table)
        for ref, scheme in entry_points(module, started).items():
            is_used = ref in started or ref in routed
            if isinstance(ref, ActorRef):
                span = declared.actors[ref.name].definition.name_span
            elif isinstance(ref, SupervisorRef):
                span = declared.supervisors[ref.name].definition.name_span
            else:
                clause = declared.functions[ref.name].overloads[ref.arity].clauses[0]
                span = clause.name_span
                # No module imports the entry module, so its functions are public for other nodes.
                is_used = is_used or clause.cluster is not None or module.name == "Main"
            kind = "function" if isinstance(ref, FunctionRef) else "actor"
            place = table.place(module.source, span)
            endpoint = definitions.function(scheme, place=place, is_used=is_used)
            yield f"{kind} {wire_name(ref)}/{ref.arity}", endpoint
