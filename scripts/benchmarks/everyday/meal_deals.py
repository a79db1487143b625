"""Find the cheapest combination of meal deals for each order, with memoization."""

import sys
from collections import Counter
from dataclasses import dataclass
from functools import cache

# The quantities of burgers, fries, drinks and ice creams.
Amounts = tuple[int, ...]
PRICES = (590, 320, 260, 240)


@dataclass
class Deal:
    name: str
    amounts: Amounts
    cents: int


DEALS = [
    Deal("classic", (1, 1, 1, 0), 990),
    Deal("double", (2, 1, 0, 0), 1290),
    Deal("sweet", (0, 0, 1, 1), 410),
    Deal("kids", (0, 1, 1, 1), 660),
    Deal("family", (4, 3, 4, 2), 3690),
]


def order(n: int) -> Amounts:
    guests = 3 + n // 12
    return 1 + n * 7 % guests, n * n % guests, 1 + n * 5 // 3 % guests, n // 2 % 4


def full_price(wanted: Amounts) -> int:
    return sum(amount * price for amount, price in zip(wanted, PRICES, strict=True))


def run(size: int) -> str:
    @cache
    def cheapest(wanted: Amounts) -> tuple[int, list[str]]:
        best: tuple[int, list[str]] = (full_price(wanted), [])
        for deal in DEALS:
            rest = tuple(amount - given for amount, given in zip(wanted, deal.amounts, strict=True))
            if any(amount < 0 for amount in rest):
                continue
            cents, used = cheapest(rest)
            if cents + deal.cents < best[0]:
                best = (cents + deal.cents, [deal.name, *used])
        return best

    lines = []
    for wanted in map(order, range(size)):
        cents, used = cheapest(wanted)
        counts = ", ".join(f"{count} {name}" for name, count in Counter(used).items())
        lines.append(f"{cents} instead of {full_price(wanted)}: {counts}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
