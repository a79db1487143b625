"""The built-in sum type `RunState`: the state of a run of a workflow."""

from meshrt.values.adt import Variant


class QueuedVariant(Variant, of="RunState", tag=0):
    __slots__ = ()


class RunningVariant(Variant, of="RunState", tag=1):
    __slots__ = ()


class WaitingVariant(Variant, of="RunState", tag=2):
    __slots__ = ()


class BlockedVariant(Variant, of="RunState", tag=3):
    __slots__ = ()


class CompletedVariant(Variant, of="RunState", tag=4):
    __slots__ = ()


class CancelledVariant(Variant, of="RunState", tag=5):
    __slots__ = ()


# As in generated code, the only value of a variant without a payload has the variant's name.
Queued = QueuedVariant()
Running = RunningVariant()
Waiting = WaitingVariant()
Blocked = BlockedVariant()
Completed = CompletedVariant()
Cancelled = CancelledVariant()
