"""The targets of `meshc call`: handlers, watches, workflows and their runs."""

from collections import Counter
from collections.abc import Iterator, Sequence
from enum import Enum
from typing import Final, NamedTuple

from meshc.bindings.function_builder import name_parameters
from meshc.cli.parser import UsageError
from meshc.diagnostics.suggest import suggest
from meshc.lower.pyast.global_names import Key
from meshc.types.environment.declarations import ServiceInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import STRING, Type, function_type
from meshc.types.typed import TypedModule


class Kind(Enum):
    """The kind of a target. The value is its name in messages."""

    ENTITY_CALL = "entity call"
    ENTITY_CAST = "entity cast"
    KEYS = "entity keys"
    SERVICE_CALL = "service call"
    SERVICE_CAST = "service cast"
    SHARDED_CALL = "sharded call"
    SHARDED_CAST = "sharded cast"
    SHARDED_KEYS = "sharded keys"
    WATCH = "watch"
    WORKFLOW = "workflow"
    RUN_RESULT = "run result"


READING: Final = (Kind.KEYS, Kind.SHARDED_KEYS, Kind.WATCH, Kind.RUN_RESULT)
"""The kinds of target that have no effect."""


class Target(NamedTuple):
    """A function that a client can call.

    Attributes:
        name: The name within its module, such as `Order.place`.
        definition: The key of its Python name in the compiled module.
        parameters: The name and the type of each argument on the command line.
        is_keyless: Whether it belongs to an entity or a sharded service with a single instance.
    """

    module: TypedModule
    name: str
    kind: Kind
    definition: Key
    parameters: list[tuple[str, Type]]
    result: Type
    is_keyless: bool = False

    @property
    def full_name(self) -> str:
        """The name with its module, such as `Orders.Order.place`."""
        return f"{self.module.name}.{self.name}"

    @property
    def signature(self) -> str:
        """The parameters and the result, as in a definition."""
        parameters = ", ".join(f"{name} :: {show(type_)}" for name, type_ in self.parameters)
        return f"({parameters}) -> {show(self.result)}"


def targets_of(modules: Sequence[TypedModule]) -> dict[str, Target]:
    """Return the targets by their shortest unambiguous names, in the order of their definitions."""
    targets = [target for module in modules for target in _module_targets(module)]
    counts = Counter(target.name for target in targets)
    return {t.name if counts[t.name] == 1 else t.full_name: t for t in targets}


def _module_targets(module: TypedModule) -> Iterator[Target]:
    for service in module.services:
        yield from _handlers(module, module.interface.services[service.definition.name])
    for function in module.functions:
        if function.kind == "workflow":
            type_ = function_type(function.scheme)
            clauses = [clause.clause.params for clause in function.clauses]
            parameters = [("run_id", STRING), *name_parameters(clauses, type_.params)]
            key = ("fn", function.name, function.arity)
            workflow = Target(module, function.name, Kind.WORKFLOW, key, parameters, type_.result)
            yield workflow
            yield workflow._replace(
                name=f"{function.name}.result", kind=Kind.RUN_RESULT, parameters=parameters[:1]
            )


def _handlers(module: TypedModule, service: ServiceInfo) -> Iterator[Target]:
    for name, client in service.clients.items():
        type_, handler = client.handled, client.handler
        if handler is None and service.sharding and name == "keys":
            kind, parameters = Kind.SHARDED_KEYS, list[tuple[str, Type]]()
        elif handler is None:
            if service.entity is None:
                continue
            kind, parameters = Kind.KEYS, list(zip(("after", "limit"), type_.params, strict=True))
        elif service.entity is None and service.sharding is None:
            kind = Kind.SERVICE_CALL if handler.kind == "call" else Kind.SERVICE_CAST
            parameters = [*name_parameters([handler.params], type_.params[1:])]
        else:
            kind = Kind.ENTITY_CALL if handler.kind == "call" else Kind.ENTITY_CAST
            if service.sharding:
                kind = Kind.SHARDED_CALL if handler.kind == "call" else Kind.SHARDED_CAST
            if client.ref.is_watch:
                kind = Kind.WATCH
            key = [] if service.is_keyless else [("key", type_.params[0])]
            parameters = [*key, *name_parameters([handler.params], type_.params[len(key) :])]
        title, definition = f"{service.name}.{name}", ("client", service.name, name)
        yield Target(module, title, kind, definition, parameters, type_.result, service.is_keyless)


def find_target(name: str, targets: dict[str, Target]) -> Target:
    """Return the target with a short or a full name. Raises `UsageError` with suggestions."""
    by_name = {target.full_name: target for target in targets.values()} | targets
    if name in by_name:
        return by_name[name]
    if matches := [title for title, target in targets.items() if target.name == name]:
        raise UsageError(f"`{name}` is ambiguous. Use one of: {', '.join(matches)}")
    owner, _, last = name.rpartition(".")
    closest = suggest(name, by_name)
    candidates = [closest] if closest else []
    for part in (name, owner):
        candidates = candidates or [t for t in targets if f".{part}." in f".{t}."]
    candidates = candidates or [t for t in targets if t.rpartition(".")[2] == last]
    advice = "Run `meshc call` without arguments for a list"
    if candidates:
        advice = f"Did you mean {' or '.join(f'`{title}`' for title in candidates)}?"
    raise UsageError(f"the project has no handler or workflow `{name}`. {advice}")
