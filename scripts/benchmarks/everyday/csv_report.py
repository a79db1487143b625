import csv
import sys
from collections import defaultdict


def table(size):
    rows = [
        f'2026-{n * 7 % 12 + 1:02}-{n % 28 + 1:02},"Shop {n % 9}",{n * 7919 % 10000},{n % 5 + 1}'
        for n in range(size)
    ]
    return "date,shop,cents,count\n" + "\n".join(rows)


def by_month(rows):
    totals = defaultdict(int)
    for row in rows:
        totals[row["date"][:7]] += int(row["cents"]) * int(row["count"])
    return totals


def run(size):
    totals = by_month(csv.DictReader(table(size).splitlines()))
    return "\n".join(
        f"{month:.<10}{cents / 100:.>12.2f}" for month, cents in sorted(totals.items())
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
