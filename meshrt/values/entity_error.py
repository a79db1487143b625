"""The built-in sum type `EntityError`: the reason why an entity call failed."""

from __future__ import annotations

from meshrt.values.adt import Variant

_DERIVES = frozenset({"Display", "Debug", "Eq", "Hash"})


class Panicked(Variant):
    __slots__ = ("_0",)
    mesh_type = "EntityError"
    mesh_name = "Panicked"
    mesh_derives = _DERIVES
    mesh_tag = 0
    mesh_arity = 1

    def __init__(self, _0: str) -> None:
        self._0 = _0


class Refused(Variant):
    __slots__ = ("_0",)
    mesh_type = "EntityError"
    mesh_name = "Refused"
    mesh_derives = _DERIVES
    mesh_tag = 1
    mesh_arity = 1

    def __init__(self, _0: str) -> None:
        self._0 = _0


class OverloadedVariant(Variant):
    __slots__ = ()
    mesh_type = "EntityError"
    mesh_name = "Overloaded"
    mesh_derives = _DERIVES
    mesh_tag = 2
    mesh_arity = 0


class UnavailableVariant(Variant):
    __slots__ = ()
    mesh_type = "EntityError"
    mesh_name = "Unavailable"
    mesh_derives = _DERIVES
    mesh_tag = 3
    mesh_arity = 0


class UnknownVariant(Variant):
    __slots__ = ()
    mesh_type = "EntityError"
    mesh_name = "Unknown"
    mesh_derives = _DERIVES
    mesh_tag = 4
    mesh_arity = 0


# As in generated code, the only value of a variant without a payload has the variant's name.
Overloaded = OverloadedVariant()
Unavailable = UnavailableVariant()
Unknown = UnknownVariant()
