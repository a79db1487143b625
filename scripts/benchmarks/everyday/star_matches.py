"""Match observed stars to a catalogue, one grid cell at a time, to find new or changed stars."""

import sys
from collections import defaultdict
from dataclasses import dataclass

CELL_SIZE = 40
TOLERANCE = 6

Cell = tuple[int, int]


@dataclass
class Star:
    name: str
    x: int
    y: int
    magnitude: int


def catalogued(n: int) -> Star:
    return Star(f"HD {1000 + n}", n * 7919 % 2003, n * n * 31 % 1999, 40 + n * 13 % 90)


def observed(star: Star, n: int) -> Star:
    match n % 29:
        case 0:
            drift, flare = 55, 0
        case 7:
            drift, flare = 0, 12
        case _:
            drift, flare = n % 5 - 2, n % 3
    return Star(f"source {n}", abs(star.x + drift), star.y + n % 3, star.magnitude - flare)


def cell_of(star: Star) -> Cell:
    return star.x // CELL_SIZE, star.y // CELL_SIZE


def squared_distance(a: Star, b: Star) -> int:
    return (a.x - b.x) ** 2 + (a.y - b.y) ** 2


def around(cell: Cell) -> list[Cell]:
    x, y = cell
    return [(x + dx, y + dy) for dx in (-1, 0, 1) for dy in (-1, 0, 1)]


def counterpart(grid: dict[Cell, list[Star]], source: Star) -> Star | None:
    near = [
        star
        for cell in around(cell_of(source))
        for star in grid.get(cell, [])
        if squared_distance(star, source) <= TOLERANCE**2
    ]
    return min(near, key=lambda star: squared_distance(star, source), default=None)


def run(size: int) -> str:
    catalogue = [catalogued(n) for n in range(size)]
    plate = [observed(star, n) for n, star in enumerate(catalogue)]
    grid = defaultdict(list)
    for star in catalogue:
        grid[cell_of(star)].append(star)
    lines = []
    confirmed = set()
    for source in plate:
        known = counterpart(grid, source)
        if known is None:
            lines.append(f"{source.name} at {source.x}, {source.y} is new")
            continue
        confirmed.add(cell_of(known))
        if known.magnitude - source.magnitude >= 10:
            lines.append(f"{known.name} has flared")
    blank = grid.keys() - confirmed
    return "\n".join([*lines, f"nothing confirmed in {len(blank)} of {len(grid)} cells"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
