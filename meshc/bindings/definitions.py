"""Generation of Python wrappers for functions, types, workflows, services, entities and actors.

    def total(order: Order) -> int:
        try:
            return mesh_total(to_mesh(order, ('Type', 'Main.Order')))
        except Exception as failure:
            raise raised(failure)

A function that needs a Mesh process runs in a new one for each call, and the calling thread blocks:

    def hire(boss: PidHandle) -> PidHandle:
        return in_process(lambda value: to_python(value, 'Pid'), mesh_hire, to_pid(boss))

Wrappers are built as source strings, with unique placeholder names for the parameters. The real
parameter names are substituted after parsing.
"""

import ast
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import partial
from textwrap import indent

from meshc.bindings.context import BindingContext
from meshc.bindings.conversions import find_unmarshallable
from meshc.bindings.exceptions import ERRORS, with_raises
from meshc.bindings.function_builder import FunctionBuilder, Parameters, name_parameters
from meshc.bindings.names import Renaming
from meshc.bindings.type_hints import WATCHES, WORKFLOWS, declared_hint, hint
from meshc.effects import Unit
from meshc.lower.foreign.conversions import MARSHALLING
from meshc.lower.foreign.descriptors import field_descriptors
from meshc.lower.pyast.names import slot_name
from meshc.types.dictionaries.passing import parameters as dictionary_parameters
from meshc.types.environment.declarations import ClientInfo, ServiceInfo, StructInfo, SumInfo
from meshc.types.expressions.request_options import keyed_options
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    BOOL,
    INT,
    STRING,
    UNIT,
    TCon,
    TFun,
    Type,
    function_type,
    map_of,
)
from meshc.types.typed import Actor, Function, Service, Struct, Sum
from meshrt.library.key_functions import ONLY_KEY

# Only an entity's own handlers can use `timer`.
_ENTITY_OPTIONS = ("id", "timeout", "after")

_SCHEDULES = TCon("List", (TCon("ScheduleInfo"),))


@dataclass
class Definitions:
    """The generator of the wrappers in one module.

    Attributes:
        module: The context of the wrapper module.
        bound: The units that can run only in a process.
        hidden: Aliases for the built-in names that the module shadows.
        left_out: The definitions that Python cannot call, each with the reason.
        bound_classes: The dotted name of the Python class of each bound struct.
    """

    module: BindingContext
    bound: set[Unit]
    hidden: dict[str, str]
    left_out: dict[str, str] = field(default_factory=dict)
    bound_classes: dict[str, str] = field(default_factory=dict)

    # ------------------------------------------------------------------ functions

    def function(self, function: Function) -> ast.stmt | None:
        """Return the wrapper of a function, or None if Python cannot call it."""
        type_ = function_type(function.scheme)
        name = function.name
        if any(dictionary.is_static for dictionary in dictionary_parameters(function.scheme)):
            self.left_out[name] = "it dispatches on a type parameter that Python cannot supply"
            return None
        if not self._is_convertible(name, type_):
            return None
        module = self.module
        unit = (module.typed.name, name, function.arity)
        parameters = name_parameters(
            [clause.clause.params for clause in function.clauses], type_.params
        )
        if function.kind == "workflow":
            return self._workflow(function, parameters, TCon("Run", (type_.result,)))
        routine = FunctionBuilder(module, name, parameters, crosses_threads=unit in self.bound)
        called = self._value(
            module.definition(module.typed.name, ("fn", name, function.arity)), unit
        )
        body = routine.call(type_.result, called, routine.arguments())
        public = module.public(module.typed.name, ("fn", name, function.arity))
        result = hint(module, type_.result, "got")
        doc = with_raises(module, function.clauses[0].doc, type_.result)
        return routine.definition(public, result, body, self.hidden, doc)

    def _workflow(self, function: Function, parameters: Parameters, run: TCon) -> ast.stmt:
        """Return a class whose methods `start` and `handle` return a handle of the type `run`."""
        module, key = self.module, ("fn", function.name, function.arity)
        workflow, result = module.definition(module.typed.name, key), hint(module, run, "got")
        scheduling = self._schedule_methods(function.name, parameters, workflow)
        taken = {"id"}
        parameters = [("id", STRING), *((_unique(name, taken), t) for name, t in parameters)]

        tags = hint(module, map_of(STRING, STRING), "given")
        options = {"priority": "int", "delay": self._duration_hint(), "tags": tags}
        connection = ("transaction", module.runtime("meshrt.python.steps.databases", "Connection"))
        # A parameter keeps its name, so a new option never changes the meaning of a call.
        routine = FunctionBuilder(
            module,
            function.name,
            parameters,
            crosses_threads=True,
            is_request=True,
            options=[
                (_unique(name, taken), type_) for name, type_ in (*options.items(), connection)
            ],
        )
        *_, routine.transaction = routine.options
        run_id, *arguments = routine.arguments()
        start = module.runtime("meshrt.durable.workflows.operations.api", "start")
        keywords = map("{}={}".format, options, routine.options, strict=False)
        called = f"{module.runtime(WORKFLOWS, 'with_options')}({start}, {', '.join(keywords)})"
        body = routine.call(run, called, [run_id, workflow, *arguments])
        doc = with_raises(module, function.clauses[0].doc, run.args[0], "result")
        methods = [routine.definition("start", result, body, self.hidden, doc)]

        routine = FunctionBuilder(module, function.name, parameters[:1])
        handle = module.runtime("meshrt.durable.workflows.operations.api", "handle")
        body = routine.call(run, handle, [*routine.arguments(), workflow])
        methods.append(routine.definition("handle", result, body, self.hidden))
        methods += self._searches(function.name, workflow, run)

        base = module.runtime(WORKFLOWS, "WorkflowClient")
        lines = (f"@staticmethod\n{ast.unparse(method)}" for method in methods + scheduling)
        return self._named_class(f"{module.public(module.typed.name, key)}({base})", lines)

    def _searches(self, name: str, workflow: str, run: TCon) -> list[ast.stmt]:
        """Return the methods `runs` and `count` of a workflow's class."""
        module = self.module
        types = {"tags": map_of(STRING, STRING), "state": TCon("RunState"), "failed": BOOL}
        filters = [(option, hint(module, type_, "given")) for option, type_ in types.items()]

        def keywords(routine: FunctionBuilder) -> str:
            return ", ".join(f"{option}={value}" for value, (option, _) in routine.options.items())

        routine = FunctionBuilder(module, name, [], options=[*filters, ("after_id", "str")])
        value = routine.f.names.claim("value")
        to_handle = f"lambda {value}: {routine.exchange.to_python(run, value)}"
        iterate = module.runtime(
            WORKFLOWS, "iterate_runs_async" if module.awaits else "iterate_runs"
        )
        body = f"return {iterate}({workflow}, {to_handle}, {keywords(routine)})"
        iterator = module.runtime(
            "collections.abc", "AsyncIterator" if module.awaits else "Iterator"
        )
        result = f"{iterator}[{module.runtime(WORKFLOWS, 'ListedRun')}[{hint(module, run, 'got')}]]"
        doc = "Iterate over the matching runs, in the order of their ids."
        runs = routine.definition("runs", result, body, self.hidden, doc)

        routine = FunctionBuilder(
            module, name, [], crosses_threads=True, is_request=True, options=filters
        )
        count = module.runtime("meshrt.durable.workflows.operations.listing", "count")
        called = f"{module.runtime(WORKFLOWS, 'with_options')}({count}, {keywords(routine)})"
        body = routine.call(INT, called, [workflow])
        doc = "Return the number of the matching runs."
        return [runs, routine.definition("count", "int", body, self.hidden, doc)]

    def _schedule_methods(self, name: str, parameters: Parameters, workflow: str) -> list[ast.stmt]:
        """Return the methods `schedule`, `unschedule` and `schedules` of a workflow's class."""
        module, taken = self.module, {"name"}
        parameters = [("name", STRING), *((_unique(other, taken), t) for other, t in parameters)]
        tags = hint(module, map_of(STRING, STRING), "given")
        options = {"cron": "str", "zone": "str", "priority": "int", "tags": tags}
        keywords = [(_unique(option, taken), type_) for option, type_ in options.items()]
        request = partial(FunctionBuilder, module, name, crosses_threads=True, is_request=True)
        with_options = module.runtime(WORKFLOWS, "with_options")
        methods = []
        for method, routine, result in (
            ("schedule", request(parameters, options=keywords), UNIT),
            ("unschedule", request(parameters[:1]), UNIT),
            ("schedules", request([("after", STRING), ("limit", INT)]), _SCHEDULES),
        ):
            routine.required = {keywords[0][0]}
            function = module.runtime("meshrt.durable.workflows.operations.schedule_api", method)
            values = ", ".join(
                [function, *map("{}={}".format, options, routine.options, strict=False)]
            )
            arguments = routine.arguments()
            arguments.insert(2 if method == "schedules" else 1, workflow)
            body = routine.call(result, f"{with_options}({values})", arguments)
            methods.append(
                routine.definition(method, hint(module, result, "got"), body, self.hidden)
            )
        return methods

    def _is_convertible(self, name: str, type_: TFun) -> bool:
        """Return whether a signature can be converted. If not, record the reason in `left_out`."""
        problems = [find_unmarshallable(t, to_python=False) for t in type_.params]
        problems.append(find_unmarshallable(type_.result, to_python=True))
        refused = next(filter(None, problems), None)
        if refused is not None:
            self.left_out[name] = f"{show(refused.type)}: {refused.reason}"
        return refused is None

    def _value(self, raw: str, unit: Unit) -> str:
        """Return code for a compiled function as a value, wrapped in `Suspending` if necessary."""
        if unit not in self.module.effects.suspending:
            return raw
        return f"{self.module.runtime('meshrt.process.api', 'Suspending')}({raw})"

    # ------------------------------------------------------------------ types

    def struct(self, struct: Struct) -> ast.stmt:
        """Return the wrapper class of a struct."""
        module, name = self.module, struct.ref.name
        info = module.effects.modules[module.typed.name].interface.types[name]
        assert isinstance(info, StructInfo)
        if info.bound_class is not None:
            # The module's `__getattr__` supplies the value.
            public = module.public(module.typed.name, ("type", name))
            self.bound_classes[public] = info.bound_class
            return ast.parse(f"{public}: {declared_hint(module, info)}").body[0]
        fields = [(slot_name(field), type_) for field, type_ in info.fields.items()]
        raw = module.definition(module.typed.name, ("struct", name))
        return self._class(("type", name), raw, fields, struct.definition.doc, info)

    def sum_type(self, sum_: Sum) -> list[ast.stmt]:
        """Return a wrapper class for each variant of a sum type, and an alias for their union."""
        module, name = self.module, sum_.definition.name
        info = module.effects.modules[module.typed.name].interface.types[name]
        assert isinstance(info, SumInfo)
        if info.python is not None:
            return []
        out: list[ast.stmt] = []
        union = []
        for variant in info.variants.values():
            variant_name = variant.ref.name
            kind = "variant" if variant.payload else "class"
            cls = module.definition(module.typed.name, (kind, name, variant_name))
            parts = [(f"_{at}", type_) for at, type_ in enumerate(variant.payload)]
            out.append(self._class(("variant", name, variant_name), cls, parts, None, info))
            union.append(module.public(module.typed.name, ("variant", name, variant_name)))
        public = module.public(module.typed.name, ("type", name))
        if union != [public]:
            out.append(ast.parse(f"{public} = {' | '.join(union)}").body[0])
        return out

    def exception(self, name: str) -> ast.stmt | None:
        """Return the exception class for the struct or sum type `name`, if it needs one."""
        module = self.module
        info = module.typed.interface.types[name]
        is_foreign = isinstance(info, SumInfo) and info.python is not None
        if is_foreign or (module.typed.name, name) not in module.error_types:
            return None
        public, error = (
            module.public(module.typed.name, (kind, name)) for kind in ("exception", "type")
        )
        lines = [repr(f"A Mesh function returned an `Err` with a `{error}`."), f"error: {error}"]
        return self._named_class(f"{public}({module.runtime(ERRORS, 'MeshError')})", lines)

    def _class(
        self,
        key: tuple[str, ...],
        cls: str,
        fields: Parameters,
        doc: str | None,
        info: StructInfo | SumInfo,
    ) -> ast.stmt:
        module = self.module
        name = module.public(module.typed.name, key)
        routine = FunctionBuilder(module, name, fields, first="cls")
        if isinstance(info, StructInfo):
            routine.optional = set(map(slot_name, info.defaults))
        special = routine.exchange.special_descriptor
        types = field_descriptors(module, info.variables, [t for _, t in fields], special)
        lines = [
            *([repr(doc)] if doc else []),
            f"mesh_class = {cls}",
            f"mesh_types = {ast.unparse(Renaming(self.hidden).visit(ast.parse(types)))}",
            f"__match_args__ = {tuple(field for field, _ in fields)!r}",
            *(f"{field}: {self._field_hint(type_)}" for field, type_ in fields),
            # The runtime generates the body, in `meshrt.python.conversion.record_code`.
            ast.unparse(routine.definition("__new__", name, "...", self.hidden)),
        ]
        return self._named_class(f"{name}({module.runtime(MARSHALLING, 'Record')})", lines)

    def _field_hint(self, type_: Type) -> str:
        """Return the hint of a field. It avoids built-in names that the module has redefined."""
        parsed = ast.parse(hint(self.module, type_, "inside"))
        return ast.unparse(Renaming(self.hidden).visit(parsed))

    def _named_class(self, head: str, lines: Iterable[str]) -> ast.stmt:
        body = indent("\n".join(lines) or "pass", "    ")
        return ast.parse(f"class {head}:\n{body}").body[0]

    # ------------------------------------------------------------------ processes

    def actor(self, actor: Actor) -> ast.stmt | None:
        """Return a class whose `spawn` method starts the actor, or None if Python cannot call
        it.
        """
        module, node = self.module, actor.definition
        type_ = function_type(actor.scheme)
        needs_dispatch = any(
            dictionary.is_static for dictionary in dictionary_parameters(actor.scheme)
        )
        if needs_dispatch or not self._is_convertible(node.name, type_):
            return None
        routine = FunctionBuilder(
            module, node.name, name_parameters([node.params], type_.params), crosses_threads=True
        )
        entry = module.definition(module.typed.name, ("actor", node.name))
        spawn = module.runtime("meshrt.process.api", "spawn")
        body = routine.call(type_.result, spawn, [entry, *routine.arguments()])
        spawn_method = routine.definition(
            "spawn", hint(module, type_.result, "got"), body, self.hidden
        )
        public = module.public(module.typed.name, ("actor", node.name))
        return self._named_class(public, ["@staticmethod", ast.unparse(spawn_method)])

    def service(self, service: Service) -> ast.stmt:
        """Return the client class of a service, with a method for each call and cast."""
        if service.entity or service.sharding:
            return self._keyed(service)
        module, name = self.module, service.definition.name
        clients = module.effects.modules[module.typed.name].interface.services[name].clients
        public = module.public(module.typed.name, ("service", name))
        lines: list[str] = []
        for client in clients.values():
            client_name = client.ref.name
            type_ = function_type(client.type)
            if not self._is_convertible(f"{name}.{client_name}", type_):
                continue
            called = module.definition(module.typed.name, ("client", name, client_name))
            if client.handler is None:
                called = self._value(called, client.ref.unit)
                clauses = [clause.clause.params for clause in service.init]
                parameters = name_parameters(clauses, type_.params)
                routine = FunctionBuilder(
                    module, client_name, parameters, first="cls", crosses_threads=True
                )
                address = module.runtime(MARSHALLING, "handle_of")
                started = routine.in_process(address, called, routine.arguments())
                body, result = f"return {routine.first}({started})", public
                lines.append("@classmethod")
            else:
                parameters = name_parameters([client.handler.params], type_.params[1:])
                timeout = _unique("timeout", {parameter for parameter, _ in parameters})
                routine = FunctionBuilder(
                    module,
                    client_name,
                    parameters,
                    first="self",
                    crosses_threads=True,
                    is_service=True,
                    options=[(timeout, self._duration_hint())],
                )
                arguments = [f"{routine.first}.pid.pid", *routine.options, *routine.arguments()]
                body = routine.call(type_.result, called, arguments)
                result = hint(module, type_.result, "got")
            method = slot_name(client_name) + ("_" if client_name in ("pid", "named") else "")
            doc = with_raises(module, None, type_.result)
            lines.append(ast.unparse(routine.definition(method, result, body, self.hidden, doc)))
        base = module.runtime("meshrt.python.clients.client", "Client")
        return self._named_class(f"{public}({base})", lines)

    def _duration_hint(self) -> str:
        return f"int | {self.module.runtime('datetime', 'timedelta')}"

    def _keyed(self, service: Service) -> ast.stmt:
        """Return a class with a static method for each request and each watch of a key."""
        module, name = self.module, service.definition.name
        info = module.effects.modules[module.typed.name].interface.services[name]
        lines: list[str] = []
        for client_name, client in info.clients.items():
            type_ = function_type(client.type)
            if client.ref.is_watch:
                lines += self._watch(info, client)
                continue
            if client.ref.is_monitor or not self._is_convertible(f"{name}.{client_name}", type_):
                continue
            names, options = [] if info.sharding else ["after", "limit"], []
            if client.handler is not None:
                options = [
                    (option, "str" if option == "id" else self._duration_hint())
                    for option in _ENTITY_OPTIONS
                    if option in ("timeout", *keyed_options(info, client.handler))
                ]
                names = [] if info.is_keyless else ["key"]
                taken = {*names, *(option for option, _ in options)}
                handler_params = name_parameters(
                    [client.handler.params], type_.params[len(names) :]
                )
                for parameter, _ in handler_params:
                    names.append(_unique(parameter, taken))
            parameters = list(zip(names, type_.params, strict=True))
            routine = FunctionBuilder(
                module,
                client_name,
                parameters,
                crosses_threads=True,
                is_request=True,
                options=options,
            )
            request = module.runtime("meshrt.python.clients.client", "entity_request")
            called = module.definition(module.typed.name, ("client", name, client_name))
            keywords = [
                f"{option}={handler_params}"
                for handler_params, (option, _) in routine.options.items()
            ]
            leading = ["None"] if info.is_keyless else []
            if info.sharding and client.handler:
                leading = [called, repr(ONLY_KEY)] if info.is_keyless else [called]
                called = module.runtime("meshrt.cluster.sharding.definition", "request_key")
            function = f"{request}({', '.join([called, *keywords])})"
            body = routine.call(type_.result, function, [*leading, *routine.arguments()])
            result = hint(module, type_.result, "got")
            doc = with_raises(module, None, type_.result)
            method = routine.definition(slot_name(client_name), result, body, self.hidden, doc)
            lines += ["@staticmethod", ast.unparse(method)]
        return self._named_class(module.public(module.typed.name, ("service", name)), lines)

    def _watch(self, info: ServiceInfo, client: ClientInfo) -> list[str]:
        """Return the lines of the static method that creates the handle of a watch, if any."""
        module, name, type_ = self.module, client.ref.name, client.handled
        presence = () if client.presence is None else (client.presence,)
        crossing = TFun((*type_.params, *presence), type_.result)
        if not self._is_convertible(f"{info.name}.{name}", crossing):
            return []
        assert client.handler is not None
        names = [] if info.is_keyless else ["key"]
        taken = {*names, *("presence" for _ in presence)}
        own = name_parameters([client.handler.params], type_.params[len(names) :])
        names += [_unique(parameter, taken) for parameter, _ in own]
        parameters = list(zip(names, type_.params, strict=True))
        options = [("presence", hint(module, each, "given")) for each in presence]
        routine = FunctionBuilder(module, name, parameters, options=options)
        arguments = routine.arguments()
        if info.is_keyless:
            arguments.insert(0, repr(ONLY_KEY if info.sharding else None))
        for given, each in zip(routine.options, presence, strict=True):
            # None can be a value of the presence.
            routine.optional.add("presence")
            converted = routine.exchange.received(each, given)
            arguments.append(f"presence=() if {given} is ... else ({converted},)")
        called = module.definition(module.typed.name, ("client", info.name, name))
        cls = module.runtime(WATCHES, "AsyncWatchHandle" if module.awaits else "WatchHandle")
        value = routine.f.names.claim("value")
        to_python = f"lambda {value}: {routine.exchange.to_python(type_.result, value)}"
        body = f"return {cls}({called}({', '.join(arguments)}), {to_python})"
        result = f"{cls}[{hint(module, type_.result, 'inside')}]"
        method = routine.definition(slot_name(name), result, body, self.hidden, client.handler.doc)
        return ["@staticmethod", ast.unparse(method)]


def _unique(name: str, taken: set[str]) -> str:
    """Append underscores to `name` until it is not in `taken`, and add the result to `taken`."""
    while name in taken:
        name += "_"
    taken.add(name)
    return name
