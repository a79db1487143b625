"""Rank the bids for each lot of a tender by validity, score, price, delivery and arrival time."""

import sys
from collections import defaultdict
from dataclasses import dataclass

FIRMS = [
    "Acorn",
    "Birch",
    "Cedar",
    "Delta",
    "Ember",
    "Flint",
    "Grove",
    "Heath",
    "Ivory",
    "Juno",
    "Kite",
]
SECTIONS = ["roads", "cleaning", "catering", "printing"]


@dataclass
class Bid:
    lot: tuple[str, int]
    firm: str
    price: int
    quality: int
    weeks: int
    received: int
    complete: bool


@dataclass
class Award:
    bid: Bid
    runner_up: str
    premium: int


def make_bid(n: int) -> Bid:
    lot = n // 9
    return Bid(
        lot=(SECTIONS[lot % 4], lot * 37 % 1009),
        firm=FIRMS[(n + lot * lot) % 11],
        price=20000 + lot % 13 * 1000 + n * n % 7 * 500,
        quality=20 + n * 11 % 5 * 5,
        weeks=4 + n * 5 % 3,
        received=n * 7919 % 10007,
        complete=n % 10 != 3,
    )


def award(bids: list[Bid]) -> Award:
    lowest = min(b.price for b in bids)

    def rank(b: Bid) -> tuple[bool, int, int, int, int]:
        score = b.quality + 60 * lowest // b.price
        return not b.complete, -score, b.price, b.weeks, b.received

    best, *others = sorted(bids, key=rank)
    return Award(best, others[0].firm if others else "nobody", best.price - lowest)


def notice(a: Award) -> str:
    section, number = a.bid.lot
    return (
        f"{section} {number}: {a.bid.firm} for {a.bid.price} (+{a.premium}), before {a.runner_up}"
    )


def run(size: int) -> str:
    by_lot = defaultdict(list)
    for bid in map(make_bid, range(size)):
        by_lot[bid.lot].append(bid)
    awards = [award(bids) for bids in by_lot.values()]
    notices = [
        notice(a) for a in sorted(awards, key=lambda a: (a.bid.lot[0], -a.premium, a.bid.lot[1]))
    ]
    won = defaultdict(list)
    for a in awards:
        won[a.bid.firm].append(a.bid.price)
    winners = [(firm, len(prices), sum(prices)) for firm, prices in won.items()]
    winners.sort(key=lambda row: (-row[1], -row[2], row[0]))
    table = [f"{firm}: {lots} lots worth {value:,}" for firm, lots, value in winners]
    return "\n".join(notices + table)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
