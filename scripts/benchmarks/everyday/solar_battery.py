"""Simulate a solar-powered house hourly, and compare the savings for several battery sizes."""

import sys
from dataclasses import dataclass

CAPACITIES = [0, 2500, 5000, 10000]
MOST_WATTS = 2000


@dataclass
class Hour:
    sun: int
    demand: int
    price: int


@dataclass
class House:
    charge: int = 0
    bought: int = 0
    sold: int = 0
    cost: int = 0
    hours_off_grid: int = 0


def hour(n: int) -> Hour:
    day, clock = divmod(n, 24)
    daylight = max(0, 36 - (clock - 13) ** 2)
    base, price = (900, 42) if 17 <= clock < 22 else (250, 28)
    return Hour(daylight * (15 + day * day * 7 % 83), base + n * 37 % 300, price)


def step(house: House, now: Hour, capacity: int) -> None:
    surplus = now.sun - now.demand
    if surplus >= 0:
        stored = min(surplus, MOST_WATTS, capacity - house.charge)
        sold = surplus - stored
        house.charge += stored * 9 // 10
        house.sold += sold
        house.cost -= sold * 8
        house.hours_off_grid += 1
    else:
        drawn = min(-surplus, MOST_WATTS, house.charge)
        bought = -surplus - drawn
        house.charge -= drawn
        if bought == 0:
            house.hours_off_grid += 1
        else:
            house.bought += bought
            house.cost += bought * now.price


def simulate(hours: list[Hour], capacity: int) -> House:
    house = House()
    for now in hours:
        step(house, now, capacity)
    return house


def run(size: int) -> str:
    hours = [hour(n) for n in range(size * 24)]
    houses = [simulate(hours, capacity) for capacity in CAPACITIES]
    lines = []
    for capacity, house in zip(CAPACITIES, houses, strict=True):
        saved = (houses[0].cost - house.cost) // 1000
        lines.append(
            f"{capacity} Wh: {house.bought // 1000} kWh bought, {house.sold // 1000} sold, "
            f"{house.hours_off_grid} hours off the grid, {saved} cents saved"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
