"""Find a snow plough route that covers every lane exactly once, with Hierholzer's algorithm."""

import sys
from collections import defaultdict, deque
from itertools import groupby, pairwise

AVENUES = 12


def lanes(crossings: int) -> list[tuple[int, int]]:
    """Every street has a lane in each direction; some of the cross streets were never built."""
    across = [
        (n, n + 1)
        for n in range(crossings - 1)
        if (n + 1) % AVENUES != 0 and (n < AVENUES or n * n % 7 != 2)
    ]
    along = [(n, n + AVENUES) for n in range(crossings - AVENUES)]
    return [lane for a, b in across + along for lane in [(a, b), (b, a)]]


def drive(exits: dict[int, deque[int]], depot: int) -> list[int]:
    trail = [depot]
    backwards = []
    while trail:
        if ways := exits[trail[-1]]:
            trail.append(ways.popleft())
        else:
            backwards.append(trail.pop())
    return backwards[::-1]


def heading(start: int, stop: int) -> str:
    match stop - start:
        case 1:
            return "east"
        case -1:
            return "west"
        case step if step > 0:
            return "south"
        case _:
            return "north"


def directions(headings: list[str]) -> list[str]:
    return [f"{len(list(blocks))} {way}" for way, blocks in groupby(headings)]


def run(size: int) -> str:
    exits: dict[int, deque[int]] = defaultdict(deque)
    for start, stop in lanes(size * AVENUES):
        exits[start].append(stop)
    headings = [heading(start, stop) for start, stop in pairwise(drive(exits, 0))]
    sheets = [", ".join(directions(headings[n : n + 100])) for n in range(0, len(headings), 100)]
    return f"{len(headings)} lanes\n" + "\n".join(sheets)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
