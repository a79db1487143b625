"""Find the best route of up to five exchanges from one currency to every other."""

import math
import sys
from dataclasses import dataclass

MOST_EXCHANGES = 5


@dataclass
class Offer:
    source: str
    target: str
    rate: float
    fee: float


def code(n):
    return chr(65 + n // 676 % 26) + chr(65 + n // 26 % 26) + chr(65 + n % 26)


def worth(n):
    return 0.5 + n * 37 % 90 / 20


def offers_of(n, size):
    offers = []
    for i in range(1, 9):
        other = (n * i + i * i * 7 + 1) % size
        spread = 0.999 - (n + i * 5) % 30 / 1000
        offers.append(Offer(code(n), code(other), worth(n) / worth(other) * spread, float(i % 3)))
    return offers


def exchange_once(best, offers):
    better = dict(best)
    for offer in offers:
        if offer.source in best:
            amount, route = best[offer.source]
            bought = (amount - offer.fee) * offer.rate
            known, _ = better.get(offer.target, (0.0, []))
            if bought > known:
                better[offer.target] = (bought, [*route, offer.target])
    return better


def run(size):
    offers = [offer for n in range(size) for offer in offers_of(n, size)]
    best = {code(0): (10_000.0, [code(0)])}
    for _ in range(MOST_EXCHANGES):
        best = exchange_once(best, offers)
    return "\n".join(
        f"{math.floor(amount)} {currency} by {'-'.join(route)}"
        for currency, (amount, route) in sorted(best.items())
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
