"""The built-in sum type `StreamEvent<T>`: an item that the reader of a stream receives."""

from __future__ import annotations

from meshrt.values.adt import Variant

_DERIVES = frozenset({"Display", "Debug", "Eq", "Hash"})


class Emitted(Variant):
    __slots__ = ("_0",)
    mesh_type = "StreamEvent"
    mesh_name = "Emitted"
    mesh_derives = _DERIVES
    mesh_tag = 0
    mesh_arity = 1

    def __init__(self, _0: object) -> None:
        self._0 = _0


class Reset(Variant):
    __slots__ = ("_0",)
    mesh_type = "StreamEvent"
    mesh_name = "Reset"
    mesh_derives = _DERIVES
    mesh_tag = 1
    mesh_arity = 1

    def __init__(self, _0: int) -> None:
        self._0 = _0
