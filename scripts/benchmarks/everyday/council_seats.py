"""Allocate each district's seats by the D'Hondt method from a CSV of polling station results."""

import csv
import io
import sys
from collections import Counter, defaultdict

PARTIES = ["Labour", "Greens", "Liberals", "Farmers", "Pirates", "Unity"]
THRESHOLD_PERCENT = 5


def station_line(n: int) -> str:
    district = n // 8
    votes = ",".join(
        str((40 + (district * (index + 3) * 37 + n * n % 29) % 400) // (index + 1))
        for index in range(len(PARTIES))
    )
    return f'"School {n}, hall",District {district + 1},{5 + district % 7},{votes}'


def count_votes(stations: list[dict[str, str]]) -> dict[str, int]:
    return {party: sum(int(station[party]) for station in stations) for party in PARTIES}


def share_out(votes: dict[str, int], seats: int) -> Counter[str]:
    total = sum(votes.values())
    quotients = [
        (count / divisor, party)
        for party, count in votes.items()
        if count * 100 >= total * THRESHOLD_PERCENT
        for divisor in range(1, seats + 1)
    ]
    quotients.sort(key=lambda pair: -pair[0])
    return Counter(party for _, party in quotients[:seats])


def result_row(label: str, seats: Counter[str]) -> list[str | int]:
    return [label, *(seats[party] for party in PARTIES)]


def run(size: int) -> str:
    header = f"station,district,seats,{','.join(PARTIES)}\n"
    text = header + "\n".join(station_line(n) for n in range(size))
    districts = defaultdict(list)
    for row in csv.DictReader(io.StringIO(text)):
        districts[row["district"]].append(row)
    results = {
        district: share_out(count_votes(stations), int(stations[0]["seats"]))
        for district, stations in districts.items()
    }
    council = sum(results.values(), Counter[str]())
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["district", *PARTIES])
    writer.writerows(result_row(district, seats) for district, seats in results.items())
    writer.writerow(result_row("Council", council))
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
