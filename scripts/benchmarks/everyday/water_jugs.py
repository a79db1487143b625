import sys
from collections import deque
from typing import NamedTuple


class Jugs(NamedTuple):
    small: int
    large: int


def moves(jugs, limit):
    up = min(jugs.small, limit.large - jugs.large)
    down = min(jugs.large, limit.small - jugs.small)
    return [
        ("fill small", Jugs(limit.small, jugs.large)),
        ("fill large", Jugs(jugs.small, limit.large)),
        ("empty small", Jugs(0, jugs.large)),
        ("empty large", Jugs(jugs.small, 0)),
        ("pour up", Jugs(jugs.small - up, jugs.large + up)),
        ("pour down", Jugs(jugs.small + down, jugs.large - down)),
    ]


def way_to(trail, jugs):
    way = []
    while trail[jugs]:
        jugs, move = trail[jugs]
        way.append(move)
    return way[::-1]


def search(limit, goal):
    start = Jugs(0, 0)
    queue = deque([start])
    trail = {start: None}
    while queue:
        jugs = queue.popleft()
        if jugs.small == goal or jugs.large == goal:
            return way_to(trail, jugs)
        for move, following in moves(jugs, limit):
            if following not in trail:
                trail[following] = (jugs, move)
                queue.append(following)
    return None


def run(size):
    lines = []
    for n in range(size):
        goal = 1 + n * 11 % 27
        way = search(Jugs(7 + n * 5 % 19, 29 + n * 7 % 31), goal)
        lines.append(f"{goal} litres: {'impossible' if way is None else ', '.join(way)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
