"""The built-in sum type `WorkflowError`: the reason why a run has no result."""

from meshrt.values.adt import Variant


class TimeoutVariant(Variant, of="WorkflowError", tag=0):
    __slots__ = ()


class NotFoundVariant(Variant, of="WorkflowError", tag=1):
    __slots__ = ()


class CancelledVariant(Variant, of="WorkflowError", tag=2):
    __slots__ = ()


class Blocked(Variant, of="WorkflowError", tag=3):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


# As in generated code, the only value of a variant without a payload has the variant's name.
Timeout = TimeoutVariant()
NotFound = NotFoundVariant()
Cancelled = CancelledVariant()
