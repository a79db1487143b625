"""Writable aliases for the slots of immutable values.

Constructors and in-place updates store through an alias, so that
`meshrt.python.conversion.immutability` can make the field's own name read-only. An alias is the
same slot descriptor under a second name, and costs nothing. A `__setattr__` method would make every
store several times slower.

The alias of `red` is `mesh_red_slot`. Importing `meshrt.python` makes the own names read-only, so
runtime code must not assign to a field outside of `__init__`.
"""

lazy from collections.abc import Callable

CLASS_HOOKS: list[Callable[[type], object]] = []
"""Functions that `add_aliases` calls with each new class."""


def alias_of(slot: str) -> str:
    """Return the name under which `slot` is writable. No field's slot can have that name."""
    return f"mesh_{slot}_slot"


def add_aliases(cls: type) -> None:
    """Add an alias for each slot of `cls`, and make its `__init__` assign to the aliases."""
    members = cls.__dict__
    aliases = {slot: alias_of(slot) for slot in members["__slots__"]}
    for slot, alias in aliases.items():
        setattr(cls, alias, members[slot])
    init = members.get("__init__")
    if init is not None:
        code = init.__code__
        init.__code__ = code.replace(co_names=tuple([aliases.get(n, n) for n in code.co_names]))
    for hook in CLASS_HOOKS:
        hook(cls)
