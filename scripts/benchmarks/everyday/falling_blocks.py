"""Drop blocks into a well at the lowest position, clearing full rows and resetting when full."""

import sys
from collections import Counter

WIDTH = 8
DEPTH = 16
SHAPES = [
    [(0, 0), (1, 0), (2, 0), (3, 0)],
    [(0, 0), (1, 0), (0, 1), (1, 1)],
    [(0, 0), (1, 0), (2, 0), (1, 1)],
    [(0, 0), (1, 0), (0, 1), (0, 2)],
    [(0, 0), (1, 0), (1, 1), (2, 1)],
    [(0, 0), (0, 1), (0, 2), (0, 3)],
]


def fits(well, shape, x, y):
    return y >= 0 and all((x + dx, y + dy) not in well for dx, dy in shape)


def landing(well, shape, x):
    y = DEPTH
    while fits(well, shape, x, y - 1):
        y -= 1
    return y


def clear_rows(well):
    counts = Counter(y for _, y in well)
    full = [y for y, count in counts.items() if count == WIDTH]
    if not full:
        return well, 0
    return {(x, y - sum(row < y for row in full)) for x, y in well if y not in full}, len(full)


def run(size):
    well = set()
    rows = 0
    games = 1
    for n in range(size):
        shape = SHAPES[(n * n // 5 + n * 7) % 6]
        reach = max(dx for dx, _ in shape)
        y, x = min((landing(well, shape, x), x) for x in range(WIDTH - reach))
        if y + 4 > DEPTH:
            well = set()
            games += 1
            continue
        well.update((x + dx, y + dy) for dx, dy in shape)
        well, cleared = clear_rows(well)
        rows += cleared
    picture = [
        "".join("#" if (x, y) in well else "." for x in range(WIDTH))
        for y in reversed(range(DEPTH))
    ]
    return f"{rows} rows in {games} games\n" + "\n".join(picture)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
