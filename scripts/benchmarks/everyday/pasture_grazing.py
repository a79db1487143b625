"""Simulate rotational grazing with grass regrowth, and compare several herd sizes."""

import sys
from dataclasses import dataclass

# In kg of dry grass: the minimum and maximum per hectare, and a cow's daily intake.
STUBBLE = 1500.0
CEILING = 4200.0
APPETITE = 16.0


@dataclass
class Paddock:
    hectares: float
    cover: float

    def grow(self, rate: float) -> None:
        self.cover += rate * self.cover * (1.0 - self.cover / CEILING)

    def on_offer(self) -> float:
        return max(0.0, self.cover - STUBBLE) * self.hectares


@dataclass
class Farm:
    paddocks: list[Paddock]
    grazed: Paddock
    moves: int = 0
    eaten: float = 0.0
    hay: float = 0.0

    def move_on(self, demand: float) -> None:
        if self.grazed.on_offer() >= demand:
            return
        best = max(self.paddocks, key=Paddock.on_offer)
        if best.on_offer() >= demand:
            self.grazed = best
            self.moves += 1

    def graze(self, demand: float) -> None:
        bite = min(demand, self.grazed.on_offer())
        self.grazed.cover -= bite / self.grazed.hectares
        self.eaten += bite
        self.hay += demand - bite


def growth_rate(day: int) -> float:
    season = [0.1, 0.2, 0.6, 1.1, 1.3, 1.0, 0.7, 0.6, 0.8, 0.5, 0.2, 0.1][day // 30 % 12]
    weather = 0.5 if day * day % 17 < 4 else 1.0
    return 0.055 * season * weather


def simulate(cows: int, days: int) -> Farm:
    paddocks = [Paddock(1.5 + n * 7 % 5 * 0.4, 1800.0 + n * 70.0) for n in range(12)]
    demand = cows * APPETITE
    farm = Farm(paddocks, paddocks[0])
    for day in range(days):
        rate = growth_rate(day)
        for paddock in farm.paddocks:
            paddock.grow(rate)
        farm.move_on(demand)
        farm.graze(demand)
    return farm


def run(size: int) -> str:
    lines = []
    for cows in [30, 45, 60, 80]:
        farm = simulate(cows, size)
        lines.append(
            f"{cows} cows: {farm.moves} moves, "
            f"{int(farm.eaten)} kg of grass, {int(farm.hay)} kg of hay"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
