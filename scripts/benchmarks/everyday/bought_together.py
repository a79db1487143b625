import sys
from collections import Counter
from dataclasses import dataclass
from itertools import combinations

GOODS = ["tea", "milk", "bread", "jam", "rice", "beans", "soap", "salt", "figs", "oats"]


@dataclass
class Rule:
    bought: str
    also: str
    baskets: int
    percent: int


def basket(n):
    picks = set()
    for i in range(2 + n % 6):
        pick = (n * n + i * (n % 13 + 1) * 7) % 97
        picks.add(f"{GOODS[pick % 10]}-{pick % 3}")
    return sorted(picks)


def run(size):
    baskets = [basket(n) for n in range(size)]
    singles = Counter(product for products in baskets for product in products)
    together = Counter(pair for products in baskets for pair in combinations(products, 2))
    rules = [
        Rule(bought, also, count, 100 * count // singles[bought])
        for (a, b), count in together.items()
        if count >= 2
        for bought, also in [(a, b), (b, a)]
    ]
    rules.sort(key=lambda r: (-r.percent, -r.baskets, r.bought, r.also))
    return "\n".join(f"{r.bought} -> {r.also}: {r.percent}% ({r.baskets})" for r in rules[:15])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
