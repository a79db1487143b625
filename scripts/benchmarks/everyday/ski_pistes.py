"""Search a graph of lifts and pistes for reachable areas and dead ends at each skill level."""

import sys
from collections import defaultdict
from dataclasses import dataclass
from enum import IntEnum


class Grade(IntEnum):
    LIFT = 0
    BLUE = 1
    RED = 2
    BLACK = 3


@dataclass
class Way:
    start: str
    finish: str
    grade: Grade


GRADES = [Grade.BLUE, Grade.RED, Grade.BLUE, Grade.BLACK, Grade.RED, Grade.BLUE, Grade.RED]
SKIERS = [("beginners", Grade.BLUE), ("improvers", Grade.RED), ("experts", Grade.BLACK)]
VILLAGE = "station 0"


def way(start: int, finish: int, grade: Grade) -> Way:
    return Way(f"station {start}", f"station {finish}", grade)


def ways_at(n: int) -> list[Way]:
    pistes = [
        way(n, n * 2 // 3, GRADES[n % 7]),
        way(n, max(n - 1 - n % 5, 0), GRADES[n * n // 3 % 7]),
    ]
    return pistes if n % 11 == 10 else [way(n // 3, n, Grade.LIFT), *pistes]


def reachable(links: list[tuple[str, str]]) -> set[str]:
    graph = defaultdict(list)
    for here, there in links:
        graph[here].append(there)
    seen = set()
    pending = [VILLAGE]
    while pending:
        here = pending.pop()
        if here not in seen:
            seen.add(here)
            pending.extend(graph[here])
    return seen


def report(who: str, limit: Grade, ways: list[Way]) -> str:
    usable = [w for w in ways if w.grade <= limit]
    outward = reachable([(w.start, w.finish) for w in usable])
    homeward = reachable([(w.finish, w.start) for w in usable])
    traps = outward - homeward
    signs = sum(w.finish in traps and w.start in homeward for w in usable)
    examples = ", ".join(sorted(traps)[:3])
    return (
        f"{who} reach {len(outward)}, are stuck at {len(traps)} "
        f"({examples}) and need {signs} warning signs"
    )


def run(size: int) -> str:
    ways = [w for n in range(1, size) for w in ways_at(n)]
    return "\n".join(report(who, limit, ways) for who, limit in SKIERS)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
