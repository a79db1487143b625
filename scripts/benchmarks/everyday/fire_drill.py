"""Evacuate a building by the nearest exits, and report the busiest door and blocked-exit costs."""

import sys
from collections import defaultdict, deque
from dataclasses import dataclass

WIDTH = 14


@dataclass
class Room:
    name: str
    people: int
    doors: list[int]


@dataclass
class Sign:
    towards: int | None
    steps: int


def make_rooms(size: int) -> list[Room]:
    along = [(n - 1, n) for n in range(1, size) if n % WIDTH != 0]
    across = [(n - WIDTH, n) for n in range(WIDTH, size) if n * 37 % 11 < 3]
    doors = defaultdict(list)
    for a, b in along + across:
        doors[a].append(b)
        doors[b].append(a)
    return [Room(f"{n // WIDTH + 1}.{n % WIDTH + 1}", n * 7919 % 9, doors[n]) for n in range(size)]


def signpost(rooms: list[Room], exits: list[int]) -> dict[int, Sign]:
    """Find the escape route from each room that has one, starting with the nearest rooms."""
    signs = {n: Sign(None, 0) for n in exits}
    queue = deque(exits)
    while queue:
        here = queue.popleft()
        sign = Sign(here, signs[here].steps + 1)
        for neighbour in rooms[here].doors:
            if neighbour not in signs:
                signs[neighbour] = sign
                queue.append(neighbour)
    return signs


def crowds(rooms: list[Room], signs: dict[int, Sign]) -> dict[int, int]:
    passing = {n: rooms[n].people for n in signs}
    for n, sign in reversed(signs.items()):
        if sign.towards is not None:
            passing[sign.towards] += passing[n]
    return passing


def drill(rooms: list[Room], exits: list[int]) -> str:
    signs = signpost(rooms, exits)
    passing = crowds(rooms, signs)
    inner = [n for n, sign in signs.items() if sign.steps > 0]
    worst = max(inner, key=lambda n: (passing[n], n))
    walked = sum(rooms[n].people * sign.steps for n, sign in signs.items())
    return f"{walked} steps in all, {passing[worst]} people through the door of {rooms[worst].name}"


def run(size: int) -> str:
    rooms = make_rooms(size)
    exits = [k * (size - 1) // 4 for k in range(5)]
    lines = [f"all exits: {drill(rooms, exits)}"]
    for blocked in exits:
        lines.append(
            f"without {rooms[blocked].name}: {drill(rooms, [n for n in exits if n != blocked])}"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
