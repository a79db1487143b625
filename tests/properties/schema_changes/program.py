"""A program as plain data. This module and the model use no code of the compiler or the runtime."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Type = tuple[Any, ...]
"""A built-in name or the identity of a definition, followed by the type arguments."""

INT: Type = ("Int",)
STRING: Type = ("String",)
PARAMETER: Type = ("T",)

MODULES = ("Core", "Lib")


@dataclass
class Member:
    """A field, a variant or a handler.

    Attributes:
        identity: A number that no change affects, so it expresses the intent of the developer.
        attribute: The argument of `@stored`, or "".
        types: The type of a field, the payload of a variant, or the parameters of a handler.
        default: The number from which the default of a field is derived, or None.
        parameters: The names of the parameters of a handler.
    """

    identity: int
    name: str
    types: list[Type]
    attribute: str = ""
    default: int | None = None
    parameters: list[str] = field(default_factory=list)

    @property
    def full_name(self) -> str:
        return self.name

    @property
    def stored_name(self) -> str:
        return self.attribute or self.name

    @property
    def is_optional(self) -> bool:
        return self.default is not None or self.types[0][0] == "Option"


@dataclass
class Definition:
    """A struct, a sum type, an entity, a workflow or a step.

    Attributes:
        level: A definition refers only to those of lower levels, so that any move is possible.
        types: The state of an entity and the types of its upgrades, the argument and the signals of
            a workflow, or the argument and the result of a step.
    """

    kind: str
    identity: int
    name: str
    level: int
    members: list[Member] = field(default_factory=list)
    types: list[Type] = field(default_factory=list)
    attribute: str = ""
    side: int = 0

    @property
    def module(self) -> str:
        return f"{MODULES[self.side]}{self.level}"

    @property
    def full_name(self) -> str:
        return f"{self.module}.{self.name}"

    @property
    def stored_name(self) -> str:
        return self.attribute or self.full_name

    @property
    def is_generic(self) -> bool:
        return any(PARAMETER in member.types for member in self.members)

    def member(self, identity: int) -> Member | None:
        return next((member for member in self.members if member.identity == identity), None)


class Program(dict[int, Definition]):
    """The definitions by their identities."""

    def of_kind(self, *kinds: str) -> list[Definition]:
        return [definition for definition in self.values() if definition.kind in kinds]

    def in_use(self, *kinds: str) -> list[Definition]:
        """Return those definitions of `kinds` that the entities and the workflows reach."""
        pending = self.of_kind("entity", "workflow", "step")
        for definition in pending:
            types = definition.types + [t for member in definition.members for t in member.types]
            for identity in (identity for type_ in types for identity in mentions(type_)):
                if self[identity] not in pending:
                    pending.append(self[identity])
        return [definition for definition in pending if definition.kind in kinds]

    def show(self, type_: Type, attribute: str = "name") -> str:
        """Return the text of a type, with the `attribute` of each definition."""
        head, *arguments = type_
        text = ", ".join(self.show(argument, attribute) for argument in arguments)
        if head == "Tuple":
            return f"({text})"
        if head == "Map":
            text = f"Int, {text}"
        name = getattr(self[head], attribute) if isinstance(head, int) else head
        return f"{name}<{text}>" if text else name

    def key(self, member: Member) -> tuple[str, ...]:
        """Return the stored name and types of a member, by which all builds recognize its data."""
        return member.stored_name, *(self.show(type_, "stored_name") for type_ in member.types)


def mentions(type_: Type) -> Iterator[int]:
    """Yield the identities of the definitions in a type."""
    if isinstance(type_[0], int):
        yield type_[0]
    for argument in type_[1:]:
        yield from mentions(argument)


def field_type(struct: Type, member: Member) -> Type:
    """Return the type of a field in an instance of a struct that may be generic."""
    return struct[1] if member.types[0] == PARAMETER else member.types[0]
