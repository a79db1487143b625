"""Score a regatta by corrected time, drop each boat's worst race, and break ties by placings."""

import sys
from dataclasses import dataclass

CLASSES = [("Laser", 1100), ("Finn", 1050), ("Solo", 1140), ("Topper", 1365)]
RACES = 6


@dataclass
class Boat:
    sail: str
    kind: str
    handicap: int
    seconds: list[int | None]


@dataclass
class Standing:
    boat: Boat
    places: list[int]
    points: int


def make_boat(n: int) -> Boat:
    kind, handicap = CLASSES[n % 4]
    seconds = [
        None
        if (n * 5 + race * 3) % 37 == 0
        else (2400 + (n * n * 7 + race * n * 131 + race * 17) % 600) * handicap // 1000
        for race in range(RACES)
    ]
    return Boat(f"GBR {1000 + n * 37 % 9000}", kind, handicap, seconds)


def race_places(boats: list[Boat], race: int) -> dict[str, int]:
    finishers = sorted(
        (time * 1000 // boat.handicap, time, boat.sail)
        for boat in boats
        if (time := boat.seconds[race]) is not None
    )
    return {sail: place for place, (_, _, sail) in enumerate(finishers, start=1)}


def standing(boat: Boat, results: list[dict[str, int]], retired: int) -> Standing:
    places = [result.get(boat.sail, retired) for result in results]
    return Standing(boat, places, sum(places) - max(places))


def run(size: int) -> str:
    boats = [make_boat(n) for n in range(size)]
    results = [race_places(boats, race) for race in range(RACES)]
    table = [standing(boat, results, size + 1) for boat in boats]
    table.sort(key=lambda row: (row.points, sorted(row.places), row.places[-1], row.boat.sail))
    lines = []
    for rank, row in enumerate(table, start=1):
        places = " ".join(map(str, row.places))
        lines.append(f"{rank}. {row.boat.sail} {row.boat.kind:<6} {row.points} ({places})")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
