"""Price parcels and letters through an interface, in generic functions."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass


class Shipment(ABC):
    @abstractmethod
    def grams(self) -> int: ...

    def postage(self) -> int:
        return 120 + self.grams() // 50 * 15


@dataclass
class Letter(Shipment):
    sheets: int

    def grams(self) -> int:
        return 8 + self.sheets * 5


@dataclass
class Parcel(Shipment):
    weight: int
    fragile: bool

    def grams(self) -> int:
        return self.weight + 200

    def postage(self) -> int:
        return 900 if self.fragile else 450 + self.grams() // 100


def bill(items: Sequence[Shipment]) -> int:
    return sum(item.postage() for item in items)


def heavy(items: Sequence[Shipment], limit: int) -> int:
    return sum(item.grams() > limit for item in items)


def largest(items: list[int], best: int) -> int:
    for item in items:
        if item > best:
            best = item
    return best


def run(n: int) -> str:
    letters = [Letter(i % 30) for i in range(n)]
    parcels = [Parcel(i * 37 % 5000, i % 9 == 0) for i in range(n)]
    top = largest([parcel.grams() for parcel in parcels], 0)
    return f"{bill(letters) + bill(parcels)} {heavy(letters, 100) + heavy(parcels, 2000)} {top}"
