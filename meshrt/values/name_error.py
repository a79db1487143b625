"""The built-in sum type `NameError`: the reason why a typed name was not registered or removed."""

from __future__ import annotations

from meshrt.values.adt import Variant

_DERIVES = frozenset({"Display", "Debug", "Eq", "Hash"})


class TakenVariant(Variant):
    __slots__ = ()
    mesh_type = "NameError"
    mesh_name = "Taken"
    mesh_derives = _DERIVES
    mesh_tag = 0
    mesh_arity = 0


class UndecidedVariant(Variant):
    __slots__ = ()
    mesh_type = "NameError"
    mesh_name = "Undecided"
    mesh_derives = _DERIVES
    mesh_tag = 1
    mesh_arity = 0


Taken = TakenVariant()
Undecided = UndecidedVariant()
