"""The built-in sum type `CallError`: the reason why a service call failed."""

from __future__ import annotations

from meshrt.values.adt import Variant

_DERIVES = frozenset({"Display", "Debug", "Eq", "Hash"})


class TimeoutVariant(Variant):
    __slots__ = ()
    mesh_type = "CallError"
    mesh_name = "Timeout"
    mesh_derives = _DERIVES
    mesh_tag = 0
    mesh_arity = 0


class NoProcessVariant(Variant):
    __slots__ = ()
    mesh_type = "CallError"
    mesh_name = "NoProcess"
    mesh_derives = _DERIVES
    mesh_tag = 1
    mesh_arity = 0


class NoConnectionVariant(Variant):
    __slots__ = ()
    mesh_type = "CallError"
    mesh_name = "NoConnection"
    mesh_derives = _DERIVES
    mesh_tag = 2
    mesh_arity = 0


class OverloadedVariant(Variant):
    __slots__ = ()
    mesh_type = "CallError"
    mesh_name = "Overloaded"
    mesh_derives = _DERIVES
    mesh_tag = 3
    mesh_arity = 0


class Crashed(Variant):
    __slots__ = ("_0",)
    mesh_type = "CallError"
    mesh_name = "Crashed"
    mesh_derives = _DERIVES
    mesh_tag = 4
    mesh_arity = 1

    def __init__(self, _0: str) -> None:
        self._0 = _0


# As in generated code, the only value of a variant without a payload has the variant's name.
Timeout = TimeoutVariant()
NoProcess = NoProcessVariant()
NoConnection = NoConnectionVariant()
Overloaded = OverloadedVariant()
