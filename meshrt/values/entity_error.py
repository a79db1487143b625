"""The built-in sum type `EntityError`: the reason why an entity call failed."""

from meshrt.values.adt import Variant


class Panicked(Variant, of="EntityError", tag=0):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


class Refused(Variant, of="EntityError", tag=1):
    __slots__ = ("_0",)

    def __init__(self, _0: str) -> None:
        self._0 = _0


class OverloadedVariant(Variant, of="EntityError", tag=2):
    __slots__ = ()


class UnavailableVariant(Variant, of="EntityError", tag=3):
    __slots__ = ()


class UnknownVariant(Variant, of="EntityError", tag=4):
    __slots__ = ()


# As in generated code, the only value of a variant without a payload has the variant's name.
Overloaded = OverloadedVariant()
Unavailable = UnavailableVariant()
Unknown = UnknownVariant()
