"""`Name<T>` and `Group<T>`: a string together with the printed message type."""

from typing import Any

from meshrt.values.adt import Struct
from meshrt.values.panic import Panic

_DERIVES = frozenset({"Eq", "Hash", "Display", "Debug"})


def known_type(printed: str | None) -> str:
    """Return the printed type that the compiler supplies. Panics if the caller had none."""
    if printed is None:
        raise Panic("the type of a name or group is unknown; annotate it, as in `Group<Int>`")
    return printed


def fill_type(template: str, *arguments: str | None) -> str:
    """Return a printed type, with `{0}`, `{1}`, … replaced by the printed type parameters."""
    return template.format(*map(known_type, arguments))


def global_name(text: str, type_: str) -> str:
    """Return the name under which `Global` stores a typed name."""
    return f"Name<{type_}> {text}"


def has_text(name: str, text: str) -> bool:
    """Return whether `name` is the `global_name` of `text` for any type."""
    return name.startswith("Name<") and name.endswith(f"> {text}")


def show_typed_name(value: Any) -> str:
    """Format a struct with a `text` and a printed `type`, as in `Group<Int>("prices")`."""
    return f'{value.mesh_name}<{value.type}>("{value.text}")'


class Name(Struct):
    """A cluster-wide name for a process that receives messages of the printed `type`."""

    __slots__ = ("text", "type")

    mesh_type = mesh_name = "Name"
    mesh_derives = _DERIVES
    mesh_display = mesh_inspect = show_typed_name

    def __init__(self, text: str, type_: str) -> None:
        self.text = text
        self.type = type_


class Group(Struct):
    """A group of processes that receive messages of the printed `type`."""

    __slots__ = ("text", "type")

    mesh_type = mesh_name = "Group"
    mesh_derives = _DERIVES
    mesh_display = mesh_inspect = show_typed_name

    def __init__(self, text: str, type_: str) -> None:
        self.text = text
        self.type = type_
