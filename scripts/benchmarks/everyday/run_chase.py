"""Compute the odds of a cricket run chase with optimal tactics for each ball, with memoization."""

import sys
from dataclasses import dataclass
from functools import cache


@dataclass
class Outcome:
    chance: float
    runs: int
    wickets: int


def outcomes(dot: float, single: float, four: float, six: float, out: float) -> list[Outcome]:
    return [
        Outcome(dot, 0, 0),
        Outcome(single, 1, 0),
        Outcome(four, 4, 0),
        Outcome(six, 6, 0),
        Outcome(out, 0, 1),
    ]


APPROACHES = [
    ("nudge", outcomes(0.31, 0.59, 0.07, 0.01, 0.02)),
    ("slog", outcomes(0.27, 0.23, 0.21, 0.16, 0.13)),
]


def with_approach(balls: int, wickets: int, needed: int, approach: list[Outcome]) -> float:
    return sum(
        outcome.chance * winning(balls - 1, wickets - outcome.wickets, needed - outcome.runs)
        for outcome in approach
    )


def best_approach(balls: int, wickets: int, needed: int) -> tuple[float, str]:
    return max(
        (with_approach(balls, wickets, needed, approach), name) for name, approach in APPROACHES
    )


@cache
def winning(balls: int, wickets: int, needed: int) -> float:
    if needed <= 0:
        return 1.0
    if wickets == 0 or needed > 6 * balls:
        return 0.0
    chance, _ = best_approach(balls, wickets, needed)
    return chance


def run(size: int) -> str:
    winning.cache_clear()
    lines = []
    for wickets in range(1, 4):
        for rate in range(2, 5):
            needed = size * rate // 2
            chance, name = best_approach(size, wickets, needed)
            lines.append(f"{needed} off {size} with {wickets} in hand: {name}, {100 * chance:.2f}%")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
