import sys
from collections import Counter
from dataclasses import dataclass
from typing import NamedTuple


class Slot(NamedTuple):
    depot: str
    article: int


@dataclass
class Received:
    slot: Slot
    count: int


@dataclass
class Shipped:
    slot: Slot
    count: int


@dataclass
class Moved:
    slot: Slot
    depot: str
    count: int


def movement(n):
    depots = ["north", "south", "west"]
    slot = Slot(depots[n % 3], n * 7919 % 41)
    match n % 5:
        case 0 | 1:
            return Received(slot, n % 17 + 5)
        case 2 | 3:
            return Shipped(slot, n % 19 + 1)
        case _:
            return Moved(slot, depots[(n + 1) % 3], n % 7 + 1)


def book(stock, change):
    match change:
        case Received(slot, count):
            stock[slot] += count
        case Shipped(slot, count) if stock[slot] >= count:
            stock[slot] -= count
        case Moved(slot, depot, count) if stock[slot] >= count:
            stock[slot] -= count
            stock[Slot(depot, slot.article)] += count
        case _:
            return False
    return True


def run(size):
    stock = Counter()
    refused = 0
    for n in range(size):
        if not book(stock, movement(n)):
            refused += 1
    low = [
        f"{slot.depot}/{slot.article}: {count}"
        for slot, count in sorted(stock.items())
        if count < 15
    ]
    return f"{stock.total()} in stock, {refused} refused, low: {', '.join(low)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
