"""The contract of a build, for `meshc compat`.

A contract is the schema that the generated code registers, with the positions of its definitions,
and with the definitions on which only other nodes depend: services, functions, names and groups.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from meshc.lower.expressions.remote_entry_points import entry_points, wire_name
from meshc.lower.schema.definitions import Definitions
from meshc.lower.schema.types import TypeTable
from meshc.types.environment.refs import ActorRef, FunctionRef, SupervisorRef
from meshc.types.typed import TypedModule
from meshrt.durable.schema.model import Endpoint, Schema, merge


def contract_of(modules: Sequence[TypedModule], *, only_stored: bool = False) -> Schema:
    """Return the contract of the program that consists of `modules`.

    With `only_stored`, it differs from the program's `current_schema()` only in its places,
    so a comparison with a store has the same result as the check at start-up.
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
                names=definitions.addresses("Name"),
                groups=definitions.addresses("Group"),
            )
            parts.append(part)
        parts.append(Schema(functions=dict(_functions(modules, table))))
    return merge([*parts, table.schema()])


def _functions(modules: Sequence[TypedModule], table: TypeTable) -> Iterator[tuple[str, Endpoint]]:
    started = {m.name_target(r.function) for m in modules for r in m.remote_starts.values()}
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
