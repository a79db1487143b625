"""Compute yearly diversity and species turnover per site from a CSV of bird counts."""

import csv
import io
import math
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

SITES = ["Reed Marsh", "Oak Wood", "Harbour, north", "Old Quarry", "Heath"]
NAMES = "wren robin heron coot swift linnet dunlin teal rook jay snipe kestrel siskin"
BIRDS = NAMES.split()


@dataclass
class Sighting:
    site: str
    year: int
    species: str
    count: int


def encode(rows: list[list[object]]) -> str:
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(rows)
    return text.getvalue()


def survey(size: int) -> str:
    rows: list[list[object]] = [["site", "year", "species", "count"]]
    for n in range(size):
        year = 2000 + n // 100
        species = BIRDS[(n * n // 7 % 9 + year + n % 5) % len(BIRDS)]
        rows.append([SITES[n % 5], year, species, 1 + n * 17 % 23])
    return encode(rows)


def shannon_index(counts: Counter[str]) -> float:
    total = counts.total()
    shares = [count / total for count in counts.values()]
    return sum(-share * math.log(share) for share in shares)


def only_in(counts: Counter[str], others: Counter[str]) -> str:
    return " ".join(sorted(counts.keys() - others.keys()))


def site_rows(site: str, sightings: list[Sighting]) -> list[list[object]]:
    years: dict[int, Counter[str]] = defaultdict(Counter)
    for seen in sightings:
        years[seen.year][seen.species] += seen.count
    rows: list[list[object]] = []
    for year, counts in years.items():
        before = years.get(year - 1, counts)
        came, went = only_in(counts, before), only_in(before, counts)
        rows.append([site, year, len(counts), f"{shannon_index(counts):.3f}", came, went])
    return rows


def run(size: int) -> str:
    by_site = defaultdict(list)
    for row in csv.DictReader(io.StringIO(survey(size))):
        seen = Sighting(row["site"], int(row["year"]), row["species"], int(row["count"]))
        by_site[seen.site].append(seen)
    rows = [row for site in sorted(by_site) for row in site_rows(site, by_site[site])]
    return encode([["site", "year", "species", "diversity", "came", "went"], *rows])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
