"""The built-in sum types: Option, Result and Ordering."""

lazy from typing import Any

from meshrt.values.adt import Variant
from meshrt.values.derived_equality import GLOBALS
from meshrt.values.structural import order

__mesh_preemptible__ = True

_DERIVES = frozenset({"Display", "Debug", "Eq", "Ord", "Hash"})


class Some(Variant, of="Option", tag=0, derives=_DERIVES):
    __slots__ = ("_0",)
    __match_args__ = ("_0",)  # for type checkers

    def __init__(self, _0: Any) -> None:
        self._0 = _0

    def __bool__(self) -> bool:
        # Python code would take `Some(False)` and `Some(None)` for true.
        raise TypeError("the truth of a `Some` is ambiguous; match it, or compare it with None")


GLOBALS["Some"] = Some


class NoneVariant(Variant, of="Option", tag=1, derives=_DERIVES):
    __slots__ = ()

    def __bool__(self) -> bool:
        return False


class Ok(Variant, of="Result", tag=0, derives=_DERIVES):
    __slots__ = ("_0",)

    def __init__(self, _0: Any) -> None:
        self._0 = _0


class Err(Variant, of="Result", tag=1, derives=_DERIVES):
    __slots__ = ("_0",)

    def __init__(self, _0: Any) -> None:
        self._0 = _0


class LessVariant(Variant, of="Ordering", tag=0, derives=_DERIVES):
    __slots__ = ()


class EqualVariant(Variant, of="Ordering", tag=1, derives=_DERIVES):
    __slots__ = ()


class GreaterVariant(Variant, of="Ordering", tag=2, derives=_DERIVES):
    __slots__ = ()


NONE = NoneVariant()
LESS = LessVariant()
EQUAL = EqualVariant()
GREATER = GreaterVariant()


def as_option(bare: object) -> Variant:
    """Return `Some(bare)`, or `NONE` for `NONE`. An optimized function omits the `Some`."""
    return NONE if bare is NONE else Some(bare)


def as_result(bare: object) -> Variant:
    """Return `Ok(bare)`, or an `Err` itself. An optimized function omits the `Ok`."""
    return bare if bare.__class__ is Err else Ok(bare)


def compare(a: Any, b: Any) -> Variant:
    """Compare two values and return `LESS`, `EQUAL` or `GREATER`."""
    result = order(a, b)
    if result < 0:
        return LESS
    return GREATER if result else EQUAL
