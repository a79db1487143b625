"""Find people who own at least 25% of a company through chains of holdings, with memoization."""

import math
import sys
from collections import defaultdict
from functools import cache

SURNAMES = ["Adler", "Brandt", "Costa", "Dahl", "Evans", "Fischer", "Gupta", "Horvat", "Ito"]

# A person is identified by a name, and a company by a number.
Holder = str | int
Stakes = dict[str, float]


def shareholders(n: int, size: int) -> list[tuple[Holder, float]]:
    """Companies are held only by companies with higher numbers, in the same group of forty."""
    shares = [[1.0], [0.6, 0.4], [0.5, 0.3, 0.2], [0.75, 0.25]][n * n // 3 % 4]
    holders: list[tuple[Holder, float]] = []
    for k, share in enumerate(shares):
        parent = n + 1 + (n * 7 + k * 5) % 9
        if parent < size and parent // 40 == n // 40 and (n + k) % 6 != 0:
            holders.append((parent, share))
        else:
            holders.append((f"{SURNAMES[(n + k * 4) % 9]} {n // 40 + 1}", share))
    return holders


def entry(company: int, stakes: Stakes) -> str:
    large = [f"{name} {math.floor(part * 100)}%" for name, part in stakes.items() if part >= 0.25]
    names = ", ".join(sorted(large)) or "widely held"
    return f"company {company}: {names}"


def run(size: int) -> str:
    register = {n: shareholders(n, size) for n in range(size)}

    @cache
    def owners(company: int) -> Stakes:
        stakes: Stakes = defaultdict(float)
        for holder, share in register[company]:
            behind = {holder: 1.0} if isinstance(holder, str) else owners(holder)
            for name, part in behind.items():
                stakes[name] += part * share
        return stakes

    return "\n".join(entry(company, owners(company)) for company in register)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
