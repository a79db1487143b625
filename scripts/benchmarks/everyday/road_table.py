import sys


def roads(size):
    known = {}
    for a in range(size):
        for b in [(a + 1) % size, (a * 7 + 3) % size]:
            known[a, b] = known[b, a] = 5 + (a * 31 + b * 17) % 60
    return known


def direct(size):
    known = roads(size)
    return [
        [0 if a == b else known.get((a, b), 1_000_000) for b in range(size)] for a in range(size)
    ]


def shorten(table):
    for stop in range(len(table)):
        onward = table[stop]
        for row in table:
            there = row[stop]
            for goal, rest in enumerate(onward):
                row[goal] = min(row[goal], there + rest)


def run(size):
    table = direct(size)
    shorten(table)
    lines = ["".join(f"{km:4}" for km in row) for row in table]
    depot = min(range(size), key=lambda town: (max(table[town]), sum(table[town])))
    lines.append(f"depot in town {depot}, at most {max(table[depot])} km away")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
