"""The built-in sum type `DbValue`: a parameter of an SQL statement, or a column of a row."""

from meshrt.values.adt import Variant


class Text(Variant, of="DbValue", tag=0):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


class Binary(Variant, of="DbValue", tag=1):
    __slots__ = ("_0",)

    def __init__(self, _0: bytes) -> None:
        self._0 = _0


class NullVariant(Variant, of="DbValue", tag=2):
    __slots__ = ()


Null = NullVariant()
