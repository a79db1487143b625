"""Compute exact quarterly VAT returns from a CSV of gross sales and purchases."""

import csv
import io
import sys
from collections import defaultdict
from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Decimal

PERCENTS = {"standard": 19, "reduced": 7, "exempt": 0}
RATES = ["standard", "reduced", "standard", "exempt", "standard"]
PARTIES = ["Miller & Sons", '"Baker, Finch and Co"', "Town Hall", '"North, Ltd"']
CENT = Decimal("0.01")


@dataclass
class Booking:
    quarter: int
    sale: bool
    net: Decimal
    tax: Decimal


def ledger_line(n: int) -> str:
    date = f"2025-{1 + n * 5 % 12:02}-{1 + n % 28:02}"
    side = "sale" if n % 7 < 4 else "purchase"
    sign = "-" if n % 31 == 0 else ""
    gross = f"{sign}{5 + n * n % 1900}.{n * 37 % 100:02}"
    return f"{date},{PARTIES[n % 4]},{side},{RATES[n % 5]},{gross}"


def booking(row: dict[str, str]) -> Booking:
    month = int(row["date"][5:7])
    gross = Decimal(row["gross"])
    percent = PERCENTS[row["rate"]]
    tax = (gross * percent / (100 + percent)).quantize(CENT, ROUND_HALF_UP)
    return Booking((month + 2) // 3, row["side"] == "sale", gross - tax, tax)


def declaration(quarter: int, bookings: list[Booking]) -> list[str]:
    turnover = sum(b.net for b in bookings if b.sale)
    collected = sum(b.tax for b in bookings if b.sale)
    paid = sum(b.tax for b in bookings if not b.sale)
    amounts = [turnover, collected, paid, collected - paid]
    return [f"Q{quarter}", *(f"{amount:.2f}" for amount in amounts)]


def run(size: int) -> str:
    ledger = "\n".join(["date,party,side,rate,gross", *map(ledger_line, range(size))])
    quarters = defaultdict(list)
    for row in csv.DictReader(io.StringIO(ledger)):
        entry = booking(row)
        quarters[entry.quarter].append(entry)
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["quarter", "turnover", "collected", "paid", "due"])
    writer.writerows(declaration(quarter, quarters[quarter]) for quarter in sorted(quarters))
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
