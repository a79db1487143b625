import csv
import io
import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Reading:
    station: str
    month: str
    millimetres: float


def source(size):
    lines = []
    for n in range(size):
        station = f'"{["Hill", "Lake", "Port", "Moor"][n % 4]}, gauge {n % 5}"'
        date = f"2024-{n // 7 % 12 + 1:02}-{n % 28 + 1:02}"
        amount = "n/a" if n % 19 == 3 else f"{n * 37 % 23}.{n % 10}"
        lines.append(f"{station},{date},{amount}")
    return "station,date,mm\n" + "\n".join(lines)


def read(text):
    readings = []
    for row in csv.DictReader(io.StringIO(text)):
        try:
            readings.append(Reading(row["station"], row["date"][:7], float(row["mm"])))
        except ValueError:
            continue
    return readings


def run(size):
    readings = read(source(size))
    totals = defaultdict(float)
    for reading in readings:
        totals[reading.station, reading.month] += reading.millimetres
    stations = sorted({reading.station for reading in readings})
    months = sorted({reading.month for reading in readings})
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["station", *months, "year"])
    for station in stations:
        amounts = [totals[station, month] for month in months]
        writer.writerow([station, *(f"{amount:.1f}" for amount in [*amounts, sum(amounts)])])
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
