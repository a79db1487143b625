"""Play Battleships with a search pattern, targeting the adjacent cells after each hit."""

import sys

SIDE = 10
FLEET = [("carrier", 5), ("cruiser", 4), ("frigate", 3), ("submarine", 3), ("launch", 2)]

Cell = tuple[int, int]


def inside(cell: Cell) -> bool:
    x, y = cell
    return 0 <= x < SIDE and 0 <= y < SIDE


def place(sea: dict[Cell, str], name: str, length: int, seed: int) -> None:
    while True:
        x, y = seed % SIDE, seed // SIDE % SIDE
        cells = [(x + k, y) if seed // 100 % 2 == 0 else (x, y + k) for k in range(length)]
        if all(inside(cell) and cell not in sea for cell in cells):
            sea.update(dict.fromkeys(cells, name))
            return
        seed = (seed * 75 + 74) % 65537


def play(afloat: dict[Cell, str], pattern: list[Cell]) -> tuple[int, list[str]]:
    """Return the number of shots, and the ships in the order in which they sank."""
    targets = pattern[::-1]
    shots = set()
    sunk = []
    while afloat:
        cell = targets.pop()
        if cell in shots:
            continue
        shots.add(cell)
        if name := afloat.pop(cell, None):
            x, y = cell
            targets.extend(filter(inside, [(x, y - 1), (x, y + 1), (x - 1, y), (x + 1, y)]))
            if name not in afloat.values():
                sunk.append(name)
    return len(shots), sunk


def run(size: int) -> str:
    cells = [(n * 37 % SIDE, n * 37 // SIDE % SIDE) for n in range(SIDE * SIDE)]
    pattern = [(x, y) for x, y in cells if (x + y) % 2 == 0]
    lines = []
    for game in range(size):
        sea: dict[Cell, str] = {}
        for name, length in FLEET:
            place(sea, name, length, game * 131 + length * 17)
        shots, sunk = play(sea, pattern)
        lines.append(f"game {game}: {shots} shots sank {', '.join(sunk)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
