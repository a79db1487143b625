"""Price a CSV of streams by country and plan, and split royalties among writers from another."""

import csv
import io
import sys
from collections import defaultdict

COUNTRIES = ["US", "DE", "BR", "IN", "JP"]
WRITERS = ['"Lane, Ada"', "Ben Okoro", '"Diaz, Cleo"', "Dev Rao", "Eli Stone", "Fay Wu", "Gus Berg"]
SPLITS = [[100], [50, 50], [60, 25, 15], [40, 30, 20, 10]]
# Cents per 1,000 streams by paying listeners. Free listeners earn a quarter of this rate.
RATES = {"US": 420, "DE": 390, "BR": 130, "IN": 60, "JP": 350}


def credits_table(songs: int) -> str:
    lines = [
        f"S{song},{WRITERS[(song + k * 2) % 7]},{percent}"
        for song in range(songs)
        for k, percent in enumerate(SPLITS[song % 4])
    ]
    return "\n".join(["song,writer,percent", *lines])


def streams_table(size: int, songs: int) -> str:
    lines = ["song,country,plan,streams"]
    for n in range(size):
        plan = "free" if n % 3 == 0 else "paid"
        lines.append(
            f"S{n * 13 % (songs + 2)},{COUNTRIES[n // 2 % 5]},{plan},{100 + n * n % 90_000}"
        )
    return "\n".join(lines)


def earned(row: dict[str, str]) -> int:
    cents = int(row["streams"]) * RATES[row["country"]] // 1000
    return cents // 4 if row["plan"] == "free" else cents


def shares(cents: int, credits: list[dict[str, str]]) -> list[tuple[str, int]]:
    """The cents that are lost in rounding go to the writer who is named first."""
    if not credits:
        return [("unclaimed", cents)]
    (first, _), *others = [(row["writer"], cents * int(row["percent"]) // 100) for row in credits]
    return [(first, cents - sum(part for _, part in others)), *others]


def run(size: int) -> str:
    songs = size // 8 + 1
    credits = defaultdict(list)
    for row in csv.DictReader(io.StringIO(credits_table(songs))):
        credits[row["song"]].append(row)
    income: dict[str, int] = defaultdict(int)
    for row in csv.DictReader(io.StringIO(streams_table(size, songs))):
        income[row["song"]] += earned(row)
    due: dict[str, int] = defaultdict(int)
    for song, cents in income.items():
        for name, part in shares(cents, credits[song]):
            due[name] += part
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["writer", "due"])
    writer.writerows(
        [name, f"{cents // 100}.{cents % 100:02}"] for name, cents in sorted(due.items())
    )
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
