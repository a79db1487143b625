"""`U64`, `U128` and `I128`: integers whose range exceeds that of Int."""

from _operator import attrgetter
lazy from typing import ClassVar, Self

from meshrt.values.slots import add_aliases

__mesh_preemptible__ = True

# The number of digits of the largest U128.
_MAX_DIGITS = 39


class WideInteger:
    """The base class of the three types. `number` is between `lowest` and `highest`, inclusive."""

    __slots__ = ("number",)

    lowest: ClassVar[int]
    highest: ClassVar[int]

    def __init__(self, number: int) -> None:
        self.number = number

    @classmethod
    def parse(cls, text: str) -> Self | None:
        """Parse ASCII digits after an optional sign. Return None if invalid or out of range.

        An unsigned type accepts no minus sign, even before zero.
        """
        is_negative = cls.lowest < 0 and text.startswith("-")
        digits = text[1:] if is_negative else text.removeprefix("+")
        significant = digits.lstrip("0") or digits[-1:]
        if len(significant) > _MAX_DIGITS or not (significant.isascii() and significant.isdigit()):
            return None
        number = -int(significant) if is_negative else int(significant)
        return cls(number) if cls.lowest <= number <= cls.highest else None

    mesh_sort_key = attrgetter("number")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, self.__class__) and self.number == other.number

    def __hash__(self) -> int:
        return hash(self.number)

    def __lt__(self, other: Self) -> bool:
        return self.number < other.number

    def __le__(self, other: Self) -> bool:
        return self.number <= other.number

    def __gt__(self, other: Self) -> bool:
        return self.number > other.number

    def __ge__(self, other: Self) -> bool:
        return self.number >= other.number

    def __str__(self) -> str:
        return str(self.number)

    mesh_display = __str__

    def __repr__(self) -> str:
        return f"{self.__class__.__name__}({self.number})"


add_aliases(WideInteger)


class U64(WideInteger):
    """An unsigned integer of 64 bits."""

    __slots__ = ()
    lowest, highest = 0, 2**64 - 1


class U128(WideInteger):
    """An unsigned integer of 128 bits."""

    __slots__ = ()
    lowest, highest = 0, 2**128 - 1


class I128(WideInteger):
    """A signed integer of 128 bits."""

    __slots__ = ()
    lowest, highest = -(2**127), 2**127 - 1


WIDE_INTEGERS: dict[str, type[WideInteger]] = {"U64": U64, "U128": U128, "I128": I128}
"""The classes by the name of their type."""
