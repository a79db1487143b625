"""Compute book values for a CSV of assets by straight-line or declining-balance depreciation."""

import csv
import io
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum

KINDS = [("Laptop, 14 inch", 3), ("Van", 6), ("Desk", 13), ("Lathe", 10), ('Shelf "Max"', 8)]
SHOWN_YEARS = [2024, 2025, 2026, 2027, 2028]


class Method(Enum):
    EVEN = "even"
    DECLINING = "declining"


@dataclass
class Asset:
    number: str
    name: str
    bought: int
    cost: int
    life: int
    method: Method


def to_csv(rows: Iterable[Iterable[object]]) -> str:
    output = io.StringIO()
    csv.writer(output, lineterminator="\n").writerows(rows)
    return output.getvalue()


def register_row(n: int) -> list[object]:
    name, life = KINDS[n % 5]
    method = "declining" if n % 3 == 0 else "even"
    return [f"A-{1000 + n}", name, 2015 + n * 7 % 12, 400 + n * n % 9000, life, method]


def read_asset(row: dict[str, str]) -> Asset:
    return Asset(
        number=row["number"],
        name=row["name"],
        bought=int(row["bought"]),
        cost=int(row["cost"]),
        life=int(row["life"]),
        method=Method(row["method"]),
    )


def write_off(method: Method, value: int, years_left: int) -> int:
    if method is Method.DECLINING:
        return max(value // 4, value // years_left)
    return value // years_left


def schedule(asset: Asset) -> list[int]:
    value = asset.cost
    book_values = {}
    for age in range(asset.life):
        value -= write_off(asset.method, value, asset.life - age)
        book_values[asset.bought + age] = value
    return [book_values.get(year, 0) for year in SHOWN_YEARS]


def run(size: int) -> str:
    header = ["number", "name", "bought", "cost", "life", "method"]
    register = to_csv([header, *map(register_row, range(size))])
    assets = [read_asset(row) for row in csv.DictReader(io.StringIO(register))]
    schedules = [schedule(asset) for asset in assets]
    rows = [
        [asset.number, asset.name, *values]
        for asset, values in zip(assets, schedules, strict=True)
        if any(values)
    ]
    totals = [sum(column) for column in zip(*schedules, strict=True)]
    return to_csv([["number", "name", *SHOWN_YEARS], *rows, ["total", "", *totals]])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
