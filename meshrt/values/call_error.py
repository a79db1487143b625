"""The built-in sum type `CallError`: the reason why a call failed.

The names of the variants are in stored data.
"""

from meshrt.values.adt import Variant


class TimeoutVariant(Variant, of="CallError", tag=0):
    __slots__ = ()


class NoProcessVariant(Variant, of="CallError", tag=1):
    __slots__ = ()


class NoConnectionVariant(Variant, of="CallError", tag=2):
    __slots__ = ()


class OverloadedVariant(Variant, of="CallError", tag=3):
    __slots__ = ()


class Crashed(Variant, of="CallError", tag=4):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


class Refused(Variant, of="CallError", tag=5):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


class NoReply(Variant, of="CallError", tag=6):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


# As in generated code, the only value of a variant without a payload has the variant's name.
Timeout = TimeoutVariant()
NoProcess = NoProcessVariant()
NoConnection = NoConnectionVariant()
Overloaded = OverloadedVariant()
