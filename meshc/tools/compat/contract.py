"""Extraction of a build's contract: the parts on which other nodes and stored data depend.

Signatures are printed by the functions that the code generator uses. Two of them are therefore
equal exactly if the runtime treats them as equal.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from meshc.lower.expressions.remote_entry_points import entry_points, wire_name
from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.declarations.reachable_code import definitions_of
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.environment.refs import ActorRef, FunctionRef, LibraryRef, SupervisorRef, target_of
from meshc.types.terms.print import show_handler, show_result, show_signature, show_stored
from meshc.types.terms.term import Scheme, TCon, TFun, Type, free_variables, prune
from meshc.types.typed import DurableFunction, Service, TypedModule

ANY_TEXT = "*"
"""The placeholder for a computed part in the text of a name, group or signal."""


class Place(NamedTuple):
    """A position in a source file."""

    path: str
    line: int
    column: int


@dataclass(frozen=True, slots=True)
class Endpoint:
    """A target of messages from other nodes, such as a handler, a function or a group.

    Attributes:
        signature: The printed types, on which the sender and the receiver must agree.
        types: The types of the values that they exchange.
        used: False for a function or actor that is not known to be started by other nodes.
        names: The names of the parameters or of a variant's fields, with None for no name.
    """

    place: Place
    signature: str
    types: tuple[Type, ...]
    used: bool = True
    names: tuple[str | None, ...] = ()


@dataclass(slots=True)
class Server:
    """A service or an entity. Only an entity has a `key`, a `state` and `upgrades`.

    `handlers` is keyed by the name of the client function, and `upgrades` by the printed type.
    """

    place: Place
    handlers: dict[str, Endpoint] = field(default_factory=dict)
    key: str | None = None
    state: Endpoint | None = None
    upgrades: dict[str, Endpoint] = field(default_factory=dict)


@dataclass(slots=True)
class Contract:
    """The contract of one build. The keys are descriptions for the user, except as listed.

    Attributes:
        workflows, steps: The workflows and steps, by their stored names.
        callers: For each step, the workflows whose bodies mention it, also through other functions.
        addresses: The uses of each typed name, group and signal, by their printed message type.
        types: All structs and sum types, by module and name.
    """

    servers: dict[str, Server] = field(default_factory=dict)
    functions: dict[str, Endpoint] = field(default_factory=dict)
    workflows: dict[str, Endpoint] = field(default_factory=dict)
    steps: dict[str, Endpoint] = field(default_factory=dict)
    callers: dict[str, set[str]] = field(default_factory=dict)
    addresses: dict[str, dict[str, Endpoint]] = field(default_factory=dict)
    types: dict[tuple[str | None, str], StructInfo | SumInfo] = field(default_factory=dict)


def contract_of(modules: Sequence[TypedModule]) -> Contract:
    """Return the contract of the program that consists of `modules`."""
    contract = Contract()
    for module in modules:
        for name, info in module.interface.types.items():
            if isinstance(info, StructInfo | SumInfo):
                contract.types[module.name, name] = info
        for service in module.services:
            _add_server(contract, module, service)
        contract.workflows |= {f.stored_name: _durable(module, f) for f in module.workflows}
        contract.steps |= {f.stored_name: _durable(module, f) for f in module.steps}
    _add_callers(contract, modules)
    _add_functions(contract, modules)
    _add_addresses(contract, modules)
    return contract


def place_of(source: Source, span: Span) -> Place:
    """Return the position at which `span` starts."""
    return Place(source.path, *source.position(span.start))


def _value(module: TypedModule, span: Span, type_: Type) -> Endpoint:
    """Return the endpoint for values of one type."""
    return Endpoint(place_of(module.source, span), show_stored(type_), (type_,))


def _function_type(scheme: Scheme | Type) -> TFun:
    type_ = prune(scheme.type if isinstance(scheme, Scheme) else scheme)
    assert isinstance(type_, TFun)
    return type_


def _parameter_names(params: Sequence[tree.Param]) -> tuple[str | None, ...]:
    return tuple(p.pattern.name if isinstance(p.pattern, tree.PName) else None for p in params)


def _durable(module: TypedModule, function: DurableFunction) -> Endpoint:
    type_, definition = function.type, function.definition
    return Endpoint(
        place_of(module.source, definition.name_span),
        f"{show_signature(type_)} -> {show_result(type_)}",
        (*type_.params, type_.result),
        names=_parameter_names(definition.clause.params),
    )


def _add_callers(contract: Contract, modules: Sequence[TypedModule]) -> None:
    by_name = {module.name: module for module in modules}
    steps = {step.ref: step.stored_name for module in modules for step in module.steps}
    workflows = {f.ref: f.stored_name for module in modules for f in module.workflows}
    for start, workflow in workflows.items():
        pending, seen = [start], set(workflows)
        while pending:
            function = pending.pop()
            module = by_name[function.module]
            for node in (n for d in definitions_of(module, function) for n in descendants(d)):
                ref = target_of(module.refs.get(node))
                if not isinstance(ref, FunctionRef) or ref in seen:
                    continue
                seen.add(ref)
                if ref in steps:
                    contract.callers.setdefault(steps[ref], set()).add(workflow)
                else:
                    pending.append(ref)


def _add_server(contract: Contract, module: TypedModule, service: Service) -> None:
    definition, entity = service.definition, service.entity
    info = module.interface.services[definition.name]
    server = Server(place_of(module.source, definition.name_span))
    for handler in service.handlers:
        client = info.clients[handler.client.name]
        type_ = _function_type(client.type)
        replies = handler.definition.kind == "call"
        server.handlers[handler.client.name] = Endpoint(
            place_of(module.source, client.span),
            show_handler(type_, replies=replies, is_keyless=info.is_keyless),
            (*type_.params, type_.result),
            names=_parameter_names(handler.definition.params),
        )
    if entity is None:
        if definition.messages is not None:
            pid = _function_type(info.clients["start"].type).result
            server.handlers["receive"] = _value(module, definition.messages.span, pid)
        contract.servers[f"service {module.name}.{definition.name}"] = server
        return
    server.key = None if entity.key is None else show_stored(entity.key)
    init = service.init[0] if service.init else definition
    server.state = _value(module, init.name_span, entity.state)
    for upgrade in entity.upgrades:
        old = _value(module, upgrade.clauses[0].name_span, upgrade.old)
        server.upgrades[old.signature] = old
    contract.servers[f"entity {entity.stored_name}"] = server


def _add_functions(contract: Contract, modules: Sequence[TypedModule]) -> None:
    started = {remote.target for module in modules for remote in module.remote_starts.values()}
    routed = {route.handler for module in modules for route in module.clustered_routes.values()}
    for module in modules:
        declared = module.interface
        for ref, scheme in entry_points(module, started).items():
            used = ref in started or ref in routed
            if isinstance(ref, ActorRef):
                span = declared.actors[ref.name].definition.name_span
            elif isinstance(ref, SupervisorRef):
                span = declared.supervisors[ref.name].definition.name_span
            else:
                clause = declared.functions[ref.name].overloads[ref.arity].clauses[0]
                span = clause.name_span
                # No module imports the entry module, so its functions are public for other nodes.
                used = used or clause.cluster is not None or module.name == "Main"
            type_ = _function_type(scheme)
            kind = "function" if isinstance(ref, FunctionRef) else "actor"
            contract.functions[f"{kind} {wire_name(ref)}/{ref.arity}"] = Endpoint(
                place_of(module.source, span),
                f"{show_signature(type_)} -> {show_result(type_)}",
                (*type_.params, type_.result),
                used,
            )


def _add_addresses(contract: Contract, modules: Sequence[TypedModule]) -> None:
    """Add each `Name.of`, `Group.of` and `Signal.of`, and the types that generic code passes."""
    indirect: dict[tuple[str, str], Endpoint] = {}
    direct: set[tuple[str, str]] = set()
    for module in modules:
        for node, type_ in sorted(module.types.items(), key=lambda item: item[0].span):
            if not isinstance(type_, TCon) or type_.module is not None:
                continue
            if type_.built_in not in ("Name", "Group", "Signal") or free_variables([type_]):
                continue
            kind, endpoint = type_.name.lower(), _value(module, node.span, type_.args[0])
            text = _address_text(module, node, f"{type_.name}.of")
            if text is None:
                indirect.setdefault((kind, endpoint.signature), endpoint)
            else:
                direct.add((kind, endpoint.signature))
                uses = contract.addresses.setdefault(f'{kind} "{text}"', {})
                uses.setdefault(endpoint.signature, endpoint)
    for (kind, signature), endpoint in indirect.items():
        if (kind, signature) not in direct:
            contract.addresses.setdefault(f'{kind} "{ANY_TEXT}"', {})[signature] = endpoint


def _address_text(module: TypedModule, node: tree.Node, constructor: str) -> str | None:
    """Return the text that `node` passes to `constructor`, or None if it is no such call."""
    if not isinstance(node, tree.Call | tree.Pipe):
        return None
    ref, arguments = module.application(node)
    if not isinstance(ref, LibraryRef) or ref.function.name != constructor or not arguments:
        return None
    match arguments[0]:
        case tree.String(value=text):
            return text
        case tree.Interpolation(parts=parts):
            return "".join(part if isinstance(part, str) else ANY_TEXT for part in parts)
    return ANY_TEXT
