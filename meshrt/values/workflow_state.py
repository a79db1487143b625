"""The built-in sum type `RunState`: the state of a run of a workflow."""

from __future__ import annotations

from meshrt.values.adt import Variant

_DERIVES = frozenset({"Display", "Debug", "Eq", "Hash"})


class QueuedVariant(Variant):
    __slots__ = ()
    mesh_type = "RunState"
    mesh_name = "Queued"
    mesh_derives = _DERIVES
    mesh_tag = 0
    mesh_arity = 0


class RunningVariant(Variant):
    __slots__ = ()
    mesh_type = "RunState"
    mesh_name = "Running"
    mesh_derives = _DERIVES
    mesh_tag = 1
    mesh_arity = 0


class WaitingVariant(Variant):
    __slots__ = ()
    mesh_type = "RunState"
    mesh_name = "Waiting"
    mesh_derives = _DERIVES
    mesh_tag = 2
    mesh_arity = 0


class BlockedVariant(Variant):
    __slots__ = ()
    mesh_type = "RunState"
    mesh_name = "Blocked"
    mesh_derives = _DERIVES
    mesh_tag = 3
    mesh_arity = 0


class CompletedVariant(Variant):
    __slots__ = ()
    mesh_type = "RunState"
    mesh_name = "Completed"
    mesh_derives = _DERIVES
    mesh_tag = 4
    mesh_arity = 0


class CancelledVariant(Variant):
    __slots__ = ()
    mesh_type = "RunState"
    mesh_name = "Cancelled"
    mesh_derives = _DERIVES
    mesh_tag = 5
    mesh_arity = 0


# As in generated code, the only value of a variant without a payload has the variant's name.
Queued = QueuedVariant()
Running = RunningVariant()
Waiting = WaitingVariant()
Blocked = BlockedVariant()
Completed = CompletedVariant()
Cancelled = CancelledVariant()
