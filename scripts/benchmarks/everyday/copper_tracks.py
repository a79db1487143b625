"""Lay out a two-layer circuit board on a grid, and check for short circuits and narrow gaps."""

import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

Cell = tuple[int, int, int]

HEADINGS = {"east": (1, 0), "north": (0, 1), "west": (-1, 0)}


@dataclass
class Track:
    net: str
    start: Cell
    moves: list[tuple[str, int]]


def make_track(n: int) -> Track:
    turn = "west" if n % 3 == 0 else "east"
    return Track(
        net=f"N{n * 7 % 41}",
        start=(n % 2, n % 12 * 9 + n % 5, n // 12 * 7 + n % 3),
        moves=[
            ("east", 3 + n % 6),
            ("north", 2 + n % 4),
            ("via", 1),
            (turn, 2 + n * 3 % 7),
            ("north", 3),
        ],
    )


def cells_of(track: Track) -> list[Cell]:
    cells = [track.start]
    for heading, length in track.moves:
        layer, x, y = cells[-1]
        if heading == "via":
            cells.append((1 - layer, x, y))
        else:
            dx, dy = HEADINGS[heading]
            cells += [(layer, x + k * dx, y + k * dy) for k in range(1, length + 1)]
    return cells


def pairs(nets: set[str], others: set[str]) -> list[tuple[str, str]]:
    return [(a, b) for a in nets for b in others if a < b]


def too_close(copper: dict[Cell, set[str]], cell: Cell) -> list[tuple[str, str]]:
    layer, x, y = cell
    around = [(layer, x + 1, y), (layer, x - 1, y), (layer, x, y + 1), (layer, x, y - 1)]
    return [
        pair
        for beside in around
        if beside in copper
        for pair in pairs(copper[cell], copper[beside])
    ]


def run(size: int) -> str:
    copper = defaultdict(set)
    for track in map(make_track, range(size)):
        for cell in cells_of(track):
            copper[cell].add(track.net)
    shorts = {pair for nets in copper.values() for pair in pairs(nets, nets)}
    gaps = Counter(pair for cell in copper for pair in too_close(copper, cell))
    short_lines = [f"{a} touches {b}" for a, b in sorted(shorts)]
    gap_lines = [
        f"{a} is too close to {b} in {count} places"
        for (a, b), count in sorted(gaps.items())
        if (a, b) not in shorts
    ]
    return "\n".join([f"{len(copper)} cells of copper", *short_lines, *gap_lines])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
