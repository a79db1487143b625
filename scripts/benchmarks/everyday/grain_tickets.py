"""Correct a CSV of grain weighbridge tickets for moisture and dirt, and compute farm payments."""

import csv
import io
import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Terms:
    moisture: float
    price: float


@dataclass
class Load:
    farm: str
    crop: str
    tonnes: float
    euros: float


TERMS = {"wheat": Terms(14.5, 221.5), "barley": Terms(14.0, 187.25), "rapeseed": Terms(9.0, 468.0)}
FARMS = [
    "Oak Hill",
    "Marsh End",
    '"Dale; Upper"',
    "Long Acre",
    "Mill Farm",
    "Two Elms",
    "Westfield",
]
DRYING_FEE = 3.8


def ticket(n: int) -> str:
    crop = ["wheat", "barley", "wheat", "rapeseed", "wheat"][n % 5]
    tare = "" if n % 53 == 0 else str(7200 + n * 37 % 2100)
    moisture = f"{8 + n * n % 13},{n % 10}"
    return (
        f"{n};{FARMS[n % 7]};{crop};{21000 + n * 613 % 17000};"
        f"{tare};{moisture};{n % 4},{n * 7 % 10}"
    )


def figure(row: dict[str, str], column: str) -> float:
    try:
        return float(row[column].replace(",", "."))
    except ValueError:
        raise ValueError(f"ticket {row['ticket']} has no {column}") from None


def settle(row: dict[str, str]) -> Load:
    agreed = TERMS[row["crop"]]
    net = (figure(row, "gross") - figure(row, "tare")) / 1000
    clean = net * (1 - figure(row, "dirt") / 100)
    excess = max(0.0, figure(row, "moisture") - agreed.moisture)
    dry = clean * (1 - excess / (100 - agreed.moisture))
    return Load(row["farm"], row["crop"], dry, dry * agreed.price - net * excess * DRYING_FEE)


def run(size: int) -> str:
    table = "\n".join(["ticket;farm;crop;gross;tare;moisture;dirt", *map(ticket, range(size))])
    accounts = defaultdict(list)
    incomplete = 0
    for row in csv.DictReader(io.StringIO(table), delimiter=";"):
        try:
            load = settle(row)
        except ValueError:
            incomplete += 1
        else:
            accounts[load.farm, load.crop].append(load)
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["farm", "crop", "loads", "tonnes", "euros"])
    for (farm, crop), loads in sorted(accounts.items()):
        tonnes = sum(load.tonnes for load in loads)
        euros = sum(load.euros for load in loads)
        writer.writerow([farm, crop, len(loads), f"{tonnes:.2f}", f"{euros:.2f}"])
    return f"{output.getvalue()}{incomplete} tickets are incomplete"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
