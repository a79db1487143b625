import sys
from collections import Counter


def neighbours(cell):
    x, y = cell
    return [
        (x - 1, y - 1),
        (x, y - 1),
        (x + 1, y - 1),
        (x - 1, y),
        (x + 1, y),
        (x - 1, y + 1),
        (x, y + 1),
        (x + 1, y + 1),
    ]


def following(alive):
    counts = Counter(neighbour for cell in alive for neighbour in neighbours(cell))
    return {cell for cell, count in counts.items() if count == 3 or (count == 2 and cell in alive)}


def run(size):
    alive = {(1, 0), (2, 0), (0, 1), (1, 1), (1, 2)}
    for _ in range(size):
        alive = following(alive)
    return len(alive)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
