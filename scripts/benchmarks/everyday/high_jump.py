"""Rank high jumpers per group by best height, attempts at it and total failures, allowing ties."""

import sys
from collections import defaultdict
from dataclasses import dataclass
from itertools import groupby

HEIGHTS = [165, 170, 175, 180, 184, 188, 191, 194, 197]
GROUPS = ["U18", "U20", "senior", "masters"]
SURNAMES = ["Berg", "Costa", "Ito", "Novak", "Okafor", "Silva", "Weiss"]
CLEARANCES = ["o", "o", "xo", "-", "o", "xxo", "xo"]


@dataclass
class Jumper:
    name: str
    group: str
    best: int
    tries: int
    failures: int


def card(n: int) -> list[str]:
    cleared = [CLEARANCES[(n // 3 + k * k + n * k) % 7] for k in range(n * 13 % 29 % 9)]
    return [*cleared, "xxx"]


def make_jumper(n: int) -> Jumper:
    made = [
        (height, marks)
        for height, marks in zip(HEIGHTS, card(n), strict=False)
        if marks.endswith("o")
    ]
    best, marks = max(made, default=(0, ""))
    return Jumper(
        name=f"{SURNAMES[n * 3 % 7]} {n}",
        group=GROUPS[n % 4],
        best=best,
        tries=len(marks),
        failures=sum(marks.count("x") for _, marks in made),
    )


def merit(jumper: Jumper) -> tuple[int, int, int]:
    return -jumper.best, jumper.tries, jumper.failures


def standings(jumpers: list[Jumper]) -> list[str]:
    ranked = sorted(jumpers, key=lambda j: (merit(j), j.name))
    lines: list[str] = []
    for _, tied in groupby(ranked, key=merit):
        equals = list(tied)
        sign = "=" if len(equals) > 1 else ""
        place = f"{sign}{len(lines) + 1}"
        lines += [result_line(place, j) for j in equals]
    return lines


def result_line(place: str, jumper: Jumper) -> str:
    if jumper.best == 0:
        return f"   NM {jumper.name}"
    return f"{place:>5} {jumper.name:<12} {jumper.best} cm"


def run(size: int) -> str:
    entries = defaultdict(list)
    for jumper in map(make_jumper, range(size)):
        entries[jumper.group].append(jumper)
    return "\n".join(
        line for group in sorted(entries) for line in [group, *standings(entries[group])]
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
