"""The source of a build, and the model of each of its handlers.

Each piece of code is generated together with the function that applies it to values of the model.
"""

import random
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from tests.properties.schema_changes.model import Struct, constant, literal
from tests.properties.schema_changes.program import (
    INT,
    STRING,
    Definition,
    Member,
    Program,
    Type,
    field_type,
)

DELAY = 3_600_000
"""The delay of every timer, in milliseconds."""

KEYS = range(3)

Variables = dict[str, Any]
Expression = tuple[str, Callable[[Variables], Any]]
"""Source code, and the function that evaluates it."""


class Step(NamedTuple):
    """The way from a value to a part: a field, or the item `index` of a variant or a tuple.

    In a list, a map or an option, an update changes all items, and a selection takes the last one.
    """

    type: Type
    member: Member | None = None
    index: int = 0


Path = tuple[Step, ...]


class Send(NamedTuple):
    """A cast from a handler, whose arguments are functions of the state."""

    entity: Definition
    key: int
    handler: Member
    arguments: list[Callable[[Variables], Any]]
    delay: int


class Behaviour(NamedTuple):
    """The model of an entity type. The state is the variable `s`.

    Attributes:
        operations: The cases of the handler `Operate`.
        upgrades, casts: The functions by the identity of the old state and of the handler. A
            handler without a function ignores its arguments.
    """

    init: Any
    upgrades: dict[int, Callable[[Variables], Any]]
    operations: list[Send | Callable[[Variables], Any]]
    casts: dict[int, Callable[[Variables], Any]]


class Code:
    """The code of one build of `program`.

    Attributes:
        sources: The text of each module, by the name of its file.
        behaviours: The model of each entity type, by its identity.
        literals: The values that the build passes to a run: `argument`, `result`, `a` and `b`.
    """

    def __init__(self, program: Program, numbers: Iterator[int], rng: random.Random) -> None:
        self.program = program
        self._numbers, self._rng = numbers, rng
        self.behaviours: dict[int, Behaviour] = {}
        self.literals: dict[str, Any] = {}
        self._main = ["fn main() = ()"]
        modules: dict[str, list[Definition]] = {}
        for definition in sorted(program.values(), key=lambda definition: definition.level):
            modules.setdefault(definition.module, []).append(definition)
        imports: list[tuple[int, str]] = []
        self.sources = {}
        for module, definitions in modules.items():
            level = definitions[0].level
            lines = [text for lower, text in imports if lower < level]
            lines += [_attribute(d) + getattr(self, f"_{d.kind}")(d) for d in definitions]
            self.sources[module.lower()] = "\n".join([*lines, ""])
            names = ", ".join(definition.name for definition in definitions)
            imports.append((level, f"from {module} import {names}"))
        self.sources["main"] = "\n".join([*(text for _, text in imports), *self._main, ""])

    # Definitions.

    def _struct(self, struct: Definition) -> str:
        lines = [f"pub struct {struct.name}{'<T>' * struct.is_generic} do"]
        for field in struct.members:
            line = f"  {_attribute(field)}{field.name} :: {self.program.show(field.types[0])}"
            if field.default is not None:
                line += f" = {constant(self.program, field.types[0], field.default)[0]}"
            lines.append(line)
        return "\n".join([*lines, "end"])

    def _sum(self, owner: Definition) -> str:
        lines = [f"pub type {owner.name} do"]
        for variant in owner.members:
            payload = self.program.show(("Tuple", *variant.types)) if variant.types else ""
            lines.append(f"  {_attribute(variant)}{variant.name}{payload}")
        return "\n".join([*lines, "end"])

    def _step(self, step: Definition) -> str:
        argument, result = map(self.program.show, step.types)
        text, self.literals["result"] = self._literal(step.types[1])
        return f"@step pub fn {step.name}(_argument :: {argument}) -> {result} = {text}"

    def _workflow(self, workflow: Definition) -> str:
        (step,) = self.program.of_kind("step")
        argument, signal, result = map(self.program.show, [*workflow.types, step.types[1]])
        handle = f"Workflow.handle(id, {workflow.name})"
        text, self.literals["argument"] = self._literal(workflow.types[0])
        self._main.append(
            f"pub fn start(id :: String) = Workflow.start(id, {workflow.name}, {text})"
        )
        self._main.append(f"pub fn finish(id :: String) = Workflow.await({handle}, 60000)")
        signals = {name: f'let {name} :: Signal<{signal}> = Signal.of("{name}")' for name in "ab"}
        for name, binding in signals.items():
            text, self.literals[name] = self._literal(workflow.types[1])
            body = f"{binding}\n  Workflow.signal({handle}, {name}, {text})"
            self._main.append(f"pub fn signal_{name}(id :: String) do\n  {body}\nend")
        returned = f"({argument}, {result}, Option<{signal}>, Option<{signal}>)"
        return f"""@workflow pub fn {workflow.name}(argument :: {argument}) -> {returned} do
  {signals["a"]}
  {signals["b"]}
  let result = {step.name}(argument)
  (argument, result, Workflow.receive(a, {1000 * DELAY}), Workflow.receive(b, {1000 * DELAY}))
end"""

    def _entity(self, entity: Definition) -> str:
        program, name, state = self.program, entity.name, entity.types[0]
        paths = list(self._paths(state))
        text, init = self._literal(state)
        behaviour = self.behaviours[entity.identity] = Behaviour(init, {}, [], {})
        lines = [f"@entity service {name} do", f"fn init(_key :: Int) = {text}"]
        for old in entity.types[1:]:
            text, behaviour.upgrades[old[0]] = self._rebuild(program[old[0]], state, "s")
            lines.append(f"fn upgrade(s :: {program.show(old)}) = {text}")
        lines.append(f"call Get() :: {program.show(state)} do |s| (s, s) end")
        lines.append("call Operate(number :: Int) :: Int do |s|\nlet next = case number do")
        for number in range(6):
            text, operation = self._send(entity, paths) if number < 2 else self._edit(paths)
            behaviour.operations.append(operation)
            lines.append(f"{number} -> {text}")
        lines.append("_ -> s\nend\n(next, 0)\nend")
        for handler in entity.members:
            # The least name stays with its parameter if the order changes.
            parameter, type_ = min(zip(handler.parameters, handler.types, strict=True))
            text = "s"
            if places := [path for path, part in paths if part == type_]:
                text, behaviour.casts[handler.identity] = self._update(
                    self._rng.choice(places), lambda _, name=parameter: _variable(name)
                )
            pairs = zip(handler.parameters, map(program.show, handler.types), strict=True)
            head = f"{handler.name}({', '.join(map(' :: '.join, pairs))})"
            lines.append(f"{_attribute(handler)}cast {head} do |s|\n{text}\nend")
        self._main += [
            f"pub fn get_{entity.identity}(key :: Int) = {name}.get(key)",
            f"pub fn operate_{entity.identity}(key :: Int, n :: Int) = {name}.operate(key, n)",
        ]
        return "\n".join([*lines, "end"])

    # Operations.

    def _send(self, sender: Definition, paths: list[tuple[Path, Type]]) -> tuple[str, Send]:
        rng = self._rng
        entity = rng.choice([e for e in self.program.of_kind("entity") if e.level <= sender.level])
        handler, key, delay = rng.choice(entity.members), rng.choice(KEYS), rng.choice([0, 1, 1])
        arguments = [self._any_value(paths, type_) for type_ in handler.types]
        texts = [str(key), *(text for text, _ in arguments), *[f"after: {DELAY}"] * delay]
        text = f"do\n{entity.name}.{handler.name.lower()}({', '.join(texts)})\ns\nend"
        return text, Send(entity, key, handler, [value for _, value in arguments], delay * DELAY)

    def _edit(self, paths: list[tuple[Path, Type]]) -> Expression:
        depth = self._rng.choice(sorted({len(path) for path, _ in paths}))
        path, type_ = self._rng.choice([pair for pair in paths if len(pair[0]) == depth])
        struct = self.program.get(type_[0])
        if struct is not None and struct.kind == "struct" and self._rng.random() < 0.3:
            return self._update(path, lambda name: self._rebuild(struct, type_, name, not path))
        return self._update(path, lambda _: self._any_value(paths if path else [], type_))

    def _any_value(self, paths: list[tuple[Path, Type]], type_: Type) -> Expression:
        """Return a literal, or a part of the state."""
        text, value = self._literal(type_)
        places = [path for path, part in paths if part == type_]
        if not places or self._rng.random() < 0.4:
            return text, lambda variables: value
        return self._select(self._rng.choice(places), "s", (text, lambda variables: value))

    def _literal(self, type_: Type) -> tuple[str, Any]:
        return literal(self.program, type_, self._numbers, self._rng)

    def _rebuild(
        self, old: Definition, type_: Type, variable: str, is_state: bool = False
    ) -> Expression:
        """Return a literal that copies the fields of a struct. Only a state keeps unknown ones."""
        program, new = self.program, self.program[type_[0]]
        texts, values, copied = [], {}, {}
        for field in new.members:
            source = old.member(field.identity)
            if source is not None and source.types == field.types:
                text, copied[program.key(field)] = f"{variable}.{source.name}", program.key(source)
            else:
                text, values[program.key(field)] = self._literal(field_type(type_, field))
            texts.append(f"{field.name}: {text}")

        def evaluate(variables: Variables) -> Struct:
            fields = {key: variables[variable].fields[source] for key, source in copied.items()}
            if is_state and copied:
                state, declared = variables[variable], values | fields
                return Struct(state.name, state.fields | declared, state.implied - {*declared})
            return Struct(new.stored_name, values | fields)

        return f"{new.name} {{ {', '.join(texts)} }}", evaluate

    # Paths.

    def _paths(self, type_: Type, path: Path = ()) -> Iterator[tuple[Path, Type]]:
        """Yield the path to each part of a value, with the type of the part."""
        yield path, type_
        if type_ in (INT, STRING):
            return
        if isinstance(type_[0], str):
            parts = [(Step(type_, None, index), part) for index, part in enumerate(type_[1:])]
        elif (owner := self.program[type_[0]]).kind == "struct":
            parts = [(Step(type_, field), field_type(type_, field)) for field in owner.members]
        else:
            parts = [
                (Step(type_, variant, index), part)
                for variant in owner.members
                for index, part in enumerate(variant.types)
            ]
        for step, part in parts:
            yield from self._paths(part, (*path, step))

    def _pattern(self, step: Step, variable: str) -> tuple[list[str], str, bool]:
        """Return the variables for a variant or tuple, its constructor, and whether it can fail."""
        if step.member is None:
            return [f"{variable}{index}" for index in range(2)], "", False
        names = [f"{variable}{index}" for index in range(len(step.member.types))]
        return names, step.member.name, len(self.program[step.type[0]].members) > 1

    def _update(
        self, path: Path, replace: Callable[[str], Expression], variable: str = "s"
    ) -> Expression:
        """Return `variable` with the parts at `path` replaced by `replace(part)`."""
        if not path:
            return replace(variable)
        step, head = path[0], path[0].type[0]
        inner = f"{variable}{step.index}"
        text, evaluate = self._update(path[1:], replace, inner)
        key = step.member and self.program.key(step.member)
        is_field = isinstance(head, int) and self.program[head].kind == "struct"

        def update(variables: Variables) -> Any:
            def updated(part: Any) -> Any:
                return evaluate(variables | {inner: part})

            def at_index(items: Any) -> Any:
                return tuple(updated(x) if i == step.index else x for i, x in enumerate(items))

            value = variables[variable]
            if is_field:
                fields = value.fields | {key: updated(value.fields[key])}
                return Struct(value.name, fields, value.implied - {key})
            if key is None:
                return at_index(value) if head == "Tuple" else tuple(map(updated, value))
            return value._replace(payload=at_index(value.payload)) if value.key == key else value

        if is_field:
            name = step.member and step.member.name
            body = f"%{{{variable} | {name}: {text}}}"
            return f"case {variable}.{name} do\n{inner} -> {body}\nend", update
        if head in ("List", "Map", "Option"):
            function = "Map.map_values" if head == "Map" else f"{head}.map"
            return f"{function}({variable}, fn {inner} -> {text} end)", update
        names, constructor, can_fail = self._pattern(step, variable)
        items = ", ".join(text if name == inner else name for name in names)
        arms = f"{constructor}({', '.join(names)}) -> {constructor}({items})\n"
        return f"case {variable} do\n{arms}{f'_ -> {variable}' * can_fail}\nend", update

    def _select(self, path: Path, variable: str, fallback: Expression) -> Expression:
        """Return the part of `variable` at `path`, or `fallback` if the value has no such part."""
        if not path:
            return _variable(variable)
        step, head = path[0], path[0].type[0]
        inner = f"{variable}_{step.index}"
        text, evaluate = self._select(path[1:], inner, fallback)
        key = step.member and self.program.key(step.member)
        is_field = isinstance(head, int) and self.program[head].kind == "struct"

        def select(variables: Variables) -> Any:
            value = variables[variable]
            if is_field:
                parts = [value.fields[key]]
            elif key is None:
                parts = [value[step.index]] if head == "Tuple" else value
            else:
                parts = [value.payload[step.index]] if value.key == key else []
            return evaluate({inner: parts[-1]}) if parts else fallback[1](variables)

        if is_field:
            name = step.member and step.member.name
            return f"case {variable}.{name} do\n{inner} -> {text}\nend", select
        if head in ("List", "Map"):
            items = f"Map.values({variable})" if head == "Map" else variable
            return f"{items}.reduce({fallback[0]}, fn _, {inner} -> {text} end)", select
        if head == "Option":
            names, constructor, can_fail = [inner], "Some", True
        else:
            names, constructor, can_fail = self._pattern(step, f"{variable}_")
        arms = f"{constructor}({', '.join(names)}) -> {text}\n{f'_ -> {fallback[0]}' * can_fail}"
        return f"case {variable} do\n{arms}\nend", select


def _variable(name: str) -> Expression:
    return name, lambda variables: variables[name]


def _attribute(target: Definition | Member) -> str:
    return f'@stored("{target.attribute}") ' if target.attribute else ""
