"""The built-in sum type `WorkflowError`: the reason why a run has no result."""

from __future__ import annotations

from meshrt.values.adt import Variant

_DERIVES = frozenset({"Display", "Debug", "Eq", "Hash"})


class TimeoutVariant(Variant):
    __slots__ = ()
    mesh_type = "WorkflowError"
    mesh_name = "Timeout"
    mesh_derives = _DERIVES
    mesh_tag = 0
    mesh_arity = 0


class NotFoundVariant(Variant):
    __slots__ = ()
    mesh_type = "WorkflowError"
    mesh_name = "NotFound"
    mesh_derives = _DERIVES
    mesh_tag = 1
    mesh_arity = 0


class CancelledVariant(Variant):
    __slots__ = ()
    mesh_type = "WorkflowError"
    mesh_name = "Cancelled"
    mesh_derives = _DERIVES
    mesh_tag = 2
    mesh_arity = 0


class Blocked(Variant):
    __slots__ = ("_0",)
    mesh_type = "WorkflowError"
    mesh_name = "Blocked"
    mesh_derives = _DERIVES
    mesh_tag = 3
    mesh_arity = 1

    def __init__(self, _0: str) -> None:
        self._0 = _0


# As in generated code, the only value of a variant without a payload has the variant's name.
Timeout = TimeoutVariant()
NotFound = NotFoundVariant()
Cancelled = CancelledVariant()
