"""Find each field's most profitable crop rotation, where yield depends on the last two crops."""

import sys
from dataclasses import dataclass


@dataclass
class Crop:
    name: str
    family: str
    margin: int


@dataclass
class Plan:
    profit: int
    sown: list[str]


# The best plan for each pair of families that were grown in the last two years.
Table = dict[tuple[str, str], Plan]

CROPS = [
    Crop("wheat", "cereal", 820),
    Crop("barley", "cereal", 700),
    Crop("rapeseed", "brassica", 900),
    Crop("beans", "legume", 480),
    Crop("potatoes", "root", 1150),
    Crop("clover", "legume", 350),
]
YEARS = 10


def expected(field: int, year: int, crop: Crop) -> int:
    return crop.margin * (75 + (field * 31 + year * year * 7 + crop.margin) % 53) // 100


def percent(before: str, last: str, family: str) -> int:
    if family == last:
        return 80 if family == "cereal" else 40
    if family == before and family != "cereal":
        return 65
    return 125 if last == "legume" else 100


def next_year(table: Table, field: int, year: int) -> Table:
    offers = [(crop, expected(field, year, crop)) for crop in CROPS]
    best: Table = {}
    for (before, last), plan in table.items():
        for crop, margin in offers:
            profit = plan.profit + margin * percent(before, last, crop.family) // 100
            known = best.get((last, crop.family))
            if known is None or profit > known.profit:
                best[last, crop.family] = Plan(profit, [*plan.sown, crop.name])
    return best


def best_plan(field: int) -> Plan:
    table = {("cereal", CROPS[field % 6].family): Plan(0, [])}
    for year in range(YEARS):
        table = next_year(table, field, year)
    return max(table.values(), key=lambda plan: plan.profit)


def run(size: int) -> str:
    lines = []
    for field in range(size):
        plan = best_plan(field)
        lines.append(f"field {field}: {plan.profit} a hectare from {', '.join(plan.sown)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
