"""Compute the odds of winning a dice battle in a board game, memoizing each battle state."""

import sys
from collections import Counter
from dataclasses import dataclass
from functools import cache
from itertools import product


@dataclass
class Outcome:
    attackers_lost: int
    defenders_lost: int
    chance: float


def throws(dice: int) -> Counter[tuple[int, ...]]:
    """Return the distinct rolls, each sorted with the highest die first, and their frequencies."""
    rolls = product(range(1, 7), repeat=dice)
    return Counter(tuple(sorted(roll, reverse=True)[:2]) for roll in rolls)


def outcomes(attack: int, defence: int) -> list[Outcome]:
    ways: Counter[int] = Counter()
    for (ours, m), (theirs, n) in product(throws(attack).items(), throws(defence).items()):
        ways[sum(a > d for a, d in zip(ours, theirs, strict=False))] += m * n
    total = 6 ** (attack + defence)
    return [
        Outcome(min(attack, defence) - wins, wins, count / total) for wins, count in ways.items()
    ]


ROUNDS = {(a, d): outcomes(a, d) for a in (1, 2, 3) for d in (1, 2)}


@cache
def conquest(attackers: int, defenders: int) -> float:
    if defenders == 0:
        return 1.0
    if attackers == 0:
        return 0.0
    return sum(
        outcome.chance
        * conquest(attackers - outcome.attackers_lost, defenders - outcome.defenders_lost)
        for outcome in ROUNDS[min(attackers, 3), min(defenders, 2)]
    )


def advice(defenders: int) -> str:
    attackers = 1
    while (chance := conquest(attackers, defenders)) < 0.8:
        attackers += 1
    return f"against {defenders} send {attackers}: {chance * 100:.2f}%"


def run(size: int) -> str:
    conquest.cache_clear()
    return "\n".join(advice(defenders) for defenders in range(1, size + 1))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
