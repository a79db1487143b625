"""The built-in sum type `StreamEvent<T>`: an item that the reader of a stream receives."""

from meshrt.values.adt import Variant


class Emitted(Variant, of="StreamEvent", tag=0):
    __slots__ = ("_0",)

    def __init__(self, _0: object) -> None:
        self._0 = _0


class Reset(Variant, of="StreamEvent", tag=1):
    __slots__ = ("_0",)

    def __init__(self, _0: int) -> None:
        self._0 = _0
