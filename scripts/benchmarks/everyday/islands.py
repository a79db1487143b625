import sys


def chart(size):
    return [
        "".join(
            "#" if (x // 2 * 7 + y // 3 * 13 + x * y // 11) % 9 < 4 else "." for x in range(size)
        )
        for y in range(size)
    ]


def land_of(rows):
    return [(x, y) for y, row in enumerate(rows) for x, mark in enumerate(row) if mark == "#"]


def neighbours(place):
    x, y = place
    return [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)]


def flood(land, start):
    island = set()
    pending = [start]
    while pending:
        place = pending.pop()
        if place in land and place not in island:
            island.add(place)
            pending.extend(neighbours(place))
    return island


def coast(island):
    return sum(other not in island for place in island for other in neighbours(place))


def run(size):
    places = land_of(chart(size))
    land = set(places)
    islands, seen = [], set()
    for place in places:
        if place not in seen:
            island = flood(land, place)
            islands.append(island)
            seen |= island
    measures = sorted(((len(island), coast(island)) for island in islands), reverse=True)
    largest = " ".join(f"{area}/{length}" for area, length in measures[:10])
    return f"{len(islands)} islands: {largest}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
