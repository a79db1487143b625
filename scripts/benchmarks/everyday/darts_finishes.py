"""For each darts score, find and count the shortest finishes on a double, with memoization."""

import sys
from dataclasses import dataclass


@dataclass
class Throw:
    name: str
    points: int
    double: bool


BOARD = [
    throw
    for n in range(1, 21)
    for throw in (
        Throw(f"S{n}", n, False),
        Throw(f"D{n}", 2 * n, True),
        Throw(f"T{n}", 3 * n, False),
    )
] + [Throw("25", 25, False), Throw("Bull", 50, True)]


def ways(score, darts, memo):
    if score < 2 or score > darts * 60:
        return 0
    if (score, darts) not in memo:
        if darts == 1:
            total = sum(t.double and t.points == score for t in BOARD)
        else:
            total = sum(ways(score - t.points, darts - 1, memo) for t in BOARD)
        memo[score, darts] = total
    return memo[score, darts]


def fewest(score, memo):
    darts = 1
    while (count := ways(score, darts, memo)) == 0:
        darts += 1
    return darts, count


def run(size):
    memo = {}
    lines = []
    for score in range(2, size + 2):
        darts, count = fewest(score, memo)
        spare = ways(score, darts + 1, memo)
        lines.append(f"{score}: {count} ways with {darts} darts, {spare} with one more")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
