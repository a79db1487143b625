"""The values that a build must read.

A value of the model keeps every field that any build has put into it. The items of a list, a map,
an option or a tuple are a tuple, and the keys of a map are the positions of its values.
"""

import random
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from tests.properties.schema_changes.program import (
    INT,
    STRING,
    Definition,
    Member,
    Program,
    Type,
    field_type,
)

Key = tuple[str, ...]


class Struct(NamedTuple):
    """A struct.

    Attributes:
        implied: The fields that no build has set. Their values are the first defaults with which a
            build has read the struct, and no later build may read others.
    """

    name: str
    fields: dict[Key, Any]
    implied: frozenset[Key] = frozenset()


class Variant(NamedTuple):
    name: str
    key: Key
    payload: tuple[Any, ...]


class Unreadable(AssertionError):
    """A build has started, although its types cannot represent a stored value."""


def item_types(type_: Type, count: int) -> Sequence[Type]:
    """Return the types of the `count` items of a built-in collection."""
    return type_[1:] if type_[0] == "Tuple" else [type_[1]] * count


def literal(
    program: Program, type_: Type, numbers: Iterator[int], rng: random.Random
) -> tuple[str, Any]:
    """Return the text and the value of a random literal, whose scalars come from `numbers`."""
    if type_ in (INT, STRING):
        return _scalar(type_, next(numbers))
    head = type_[0]
    if isinstance(head, str):
        count = rng.choice([0, 1, 1, 1, 1 if head == "Option" else 2])
        return _collection(
            head, [literal(program, t, numbers, rng) for t in item_types(type_, count)]
        )
    definition = program[head]
    if definition.kind == "sum":
        variant = rng.choice(definition.members)
        payload = [literal(program, part, numbers, rng) for part in variant.types]
        return _variant(program, definition, variant, payload)
    fields = {
        field.name: literal(program, field_type(type_, field), numbers, rng)
        for field in definition.members
        if field.default is None or rng.random() < 0.8
    }
    return _struct(program, definition, fields)


def constant(program: Program, type_: Type, number: int) -> tuple[str, Any]:
    """Return the text and the value of a default. Few changes of the program affect it."""
    if type_ in (INT, STRING):
        return _scalar(type_, number)
    head = type_[0]
    if isinstance(head, str):
        return _collection(
            head, [constant(program, t, number) for t in item_types(type_, number % 2)]
        )
    definition = program[head]
    if definition.kind == "sum":
        variant = min(definition.members, key=lambda variant: variant.identity)
        payload = [constant(program, part, number) for part in variant.types]
        return _variant(program, definition, variant, payload)
    fields = {
        # An option needs a value in a literal, and `None` is what an earlier struct would have.
        field.name: ("None", ())
        if field.is_optional
        else constant(program, field_type(type_, field), number)
        for field in definition.members
        if field.default is None
    }
    return _struct(program, definition, fields)


def default_of(program: Program, field: Member) -> Any:
    """Return the value of an optional field that a struct lacks."""
    return () if field.default is None else constant(program, field.types[0], field.default)[1]


def _scalar(type_: Type, number: int) -> tuple[str, Any]:
    return (str(number), number) if type_ == INT else (f'"s{number}"', f"s{number}")


def _collection(head: str, items: list[tuple[str, Any]]) -> tuple[str, Any]:
    texts = [f"{i} => {text}" if head == "Map" else text for i, (text, _) in enumerate(items)]
    form = {"List": "[?]", "Map": "%{?}", "Tuple": "(?)", "Option": "Some(?)" if items else "None"}
    return form[head].replace("?", ", ".join(texts)), tuple(value for _, value in items)


def _variant(
    program: Program, owner: Definition, variant: Member, payload: list[tuple[str, Any]]
) -> tuple[str, Any]:
    text, values = _collection("Tuple", payload)
    value = Variant(owner.stored_name, program.key(variant), values)
    return variant.name + (text if payload else ""), value


def _struct(
    program: Program, struct: Definition, fields: dict[str, tuple[str, Any]]
) -> tuple[str, Any]:
    values = {
        program.key(f): fields[f.name][1] if f.name in fields else default_of(program, f)
        for f in struct.members
    }
    text = ", ".join(f"{name}: {text}" for name, (text, _) in fields.items())
    return f"{struct.name} {{ {text} }}", Struct(struct.stored_name, values)


def expected(program: Program, type_: Type, value: Any) -> Any:
    """Return the part of a value that `program` sees, in the form of `machine.plain`."""
    head = type_[0]
    if type_ in (INT, STRING):
        return value
    if isinstance(head, str):
        types = item_types(type_, len(value))
        return [expected(program, *pair) for pair in zip(types, value, strict=True)]
    if isinstance(value, Variant):
        variant = next(v for v in program[head].members if program.key(v) == value.key)
        return variant.name, expected(program, ("Tuple", *variant.types), value.payload)
    return {
        field.name: expected(program, field_type(type_, field), value.fields[program.key(field)])
        for field in program[head].members
    }


class Reader:
    """The first look of `program` at the stored values, after the builds in `history`.

    A definition or a member that keeps its identity and changes its key must not start without
    its data. No check can see that in these cases, and the model then expects new, empty data:

    * An earlier build had the new key. That is a rollback, a restored member, or an exchange of
      the names of two members with the same type.
    * The previous build did not use the old key. That is a removal and a later addition.
    * A field changes both its stored name and its type.
    * The new stored name is the argument of `@stored`, which the checks believe.

    The data under the old key must still be there when a later build uses that key again.
    """

    def __init__(self, program: Program, history: Sequence[Program]) -> None:
        self._program = program
        self._history = history
        kinds = "struct", "entity", "workflow", "step"
        self._previous = {d.identity: d for d in history[-1].in_use(*kinds)} if history else {}

    def former_name(self, definition: Definition) -> str | None:
        """Return the stored name under which the data of `definition` would be abandoned."""
        before = self._previous.get(definition.identity)
        names = {d.stored_name for earlier in self._history for d in earlier.values()}
        if before is None or definition.stored_name in names or definition.attribute:
            return None
        return before.stored_name

    def read(self, type_: Type, value: Any) -> Any:
        """Return `value` with the fields that it lacks. Fails if the build loses a part of it."""
        head = type_[0]
        if type_ in (INT, STRING):
            return value
        if isinstance(head, str):
            return tuple(map(self.read, item_types(type_, len(value)), value, strict=False))
        definition = self._program[head]
        if definition.stored_name != value.name:
            raise Unreadable(f"{definition.name} cannot represent {value}")
        if isinstance(value, Struct):
            return self._read_struct(type_, definition, value)
        for variant in definition.members:
            if self._program.key(variant) == value.key:
                payload = self.read(("Tuple", *variant.types), value.payload)
                return value._replace(payload=payload)
        raise Unreadable(f"{definition.name} cannot represent {value}")

    def _read_struct(self, type_: Type, struct: Definition, value: Struct) -> Struct:
        fields, implied = dict(value.fields), set(value.implied)
        for field in struct.members:
            key = self._program.key(field)
            if key in fields:
                try:
                    fields[key] = self.read(field_type(type_, field), fields[key])
                    continue
                except Unreadable:
                    # The type of a default can change as long as no row has such a value.
                    if key not in implied:
                        raise
            if not field.is_optional:
                raise Unreadable(f"{value} lacks {key}")
            former = self._former_key(struct, field)
            assert former not in value.fields.keys() - implied, f"{value} loses {former} to {key}"
            fields[key] = _as_implied(default_of(self._program, field))
            implied.add(key)
        return Struct(value.name, fields, frozenset(implied))

    def _former_key(self, struct: Definition, field: Member) -> Key | None:
        before = self._previous.get(struct.identity)
        if before is None or (member := before.member(field.identity)) is None:
            return None
        old, new = self._history[-1].key(member), self._program.key(field)
        is_recorded = any(
            new in map(earlier.key, earlier[struct.identity].members)
            for earlier in self._history
            if struct.identity in earlier
        )
        is_unrecognizable = old[0] != new[0] and (old[1] != new[1] or field.attribute)
        return None if is_recorded or is_unrecognizable else old

    def check_upgrade(self, struct: Definition, value: Struct) -> None:
        """Fail if an upgrade from `struct` discards a field that the previous build declares."""
        if before := self._previous.get(struct.identity):
            keys = {*map(self._history[-1].key, before.members)} & value.fields.keys()
            lost = keys - value.implied - {*map(self._program.key, struct.members)}
            assert not lost, f"the upgrade of {value} discards {lost}"


def _as_implied(value: Any) -> Any:
    """Return a default in which all fields are implied, at any depth."""
    if isinstance(value, Struct):
        fields = {key: _as_implied(part) for key, part in value.fields.items()}
        return Struct(value.name, fields, frozenset(fields))
    if isinstance(value, Variant):
        return value._replace(payload=_as_implied(value.payload))
    return tuple(map(_as_implied, value)) if isinstance(value, tuple) else value
