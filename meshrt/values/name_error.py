"""The built-in sum type `NameError`: the reason why a typed name was not registered or removed."""

from meshrt.values.adt import Variant


class TakenVariant(Variant, of="NameError", tag=0):
    __slots__ = ()


class UndecidedVariant(Variant, of="NameError", tag=1):
    __slots__ = ()


Taken = TakenVariant()
Undecided = UndecidedVariant()
