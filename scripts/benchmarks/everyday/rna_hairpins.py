"""Fold RNA strands to maximize bond strength with the Nussinov algorithm."""

import sys

SHORTEST_LOOP = 3
BONDS = {"GC": 3, "CG": 3, "AU": 2, "UA": 2, "GU": 1, "UG": 1}

# The best fold strength for each (start, end) interval. Short intervals have no entry.
Table = dict[tuple[int, int], int]


def strand(n: int) -> str:
    return "".join("ACGU"[(k * k * (n + 3) + k * 7 + n) % 31 % 4] for k in range(24 + n % 9))


def pairings(bases: str, table: Table, start: int, stop: int) -> list[tuple[int, int]]:
    """Return the bases that can pair with the interval's first base, with their best strengths."""
    return [
        (partner, bond + table.get((start + 1, partner), 0) + table.get((partner + 1, stop), 0))
        for partner in range(start + SHORTEST_LOOP + 1, stop)
        if (bond := BONDS.get(bases[start] + bases[partner]))
    ]


def fill(bases: str) -> Table:
    table: Table = {}
    for length in range(SHORTEST_LOOP + 2, len(bases) + 1):
        for start in range(len(bases) - length + 1):
            stop = start + length
            paired = [strength for _, strength in pairings(bases, table, start, stop)]
            unpaired = table.get((start + 1, stop), 0)
            table[start, stop] = max([unpaired, *paired])
    return table


def brackets(bases: str, table: Table, start: int, stop: int) -> str:
    if start >= stop:
        return ""
    best = table.get((start, stop), 0)
    for partner, strength in pairings(bases, table, start, stop):
        if strength == best:
            inside = brackets(bases, table, start + 1, partner)
            return f"({inside}){brackets(bases, table, partner + 1, stop)}"
    return "." + brackets(bases, table, start + 1, stop)


def run(size: int) -> str:
    folds = []
    for bases in map(strand, range(size)):
        table = fill(bases)
        count = len(bases)
        folds.append(f"{bases}\n{brackets(bases, table, 0, count)} {table[0, count]}")
    return "\n".join(folds)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
