"""Simulate a FIFO fridge, and compare waste and shortages for several shopping frequencies."""

import sys
from dataclasses import dataclass, field


@dataclass
class Food:
    name: str
    keeps: int
    portions: int
    appetite: int


@dataclass
class Pack:
    expires: int
    left: int


FOODS = [
    Food("milk", 6, 5, 3),
    Food("salad", 3, 4, 2),
    Food("cheese", 14, 10, 2),
    Food("fish", 2, 2, 1),
    Food("eggs", 20, 6, 2),
]


@dataclass
class Shelf:
    packs: list[Pack] = field(default_factory=list)
    wasted: int = 0
    missed: int = 0

    def clear_out(self, day: int) -> None:
        self.wasted += sum(pack.left for pack in self.packs if pack.expires < day)
        self.packs = [pack for pack in self.packs if pack.expires >= day]

    def shop(self, food: Food, day: int, interval: int) -> None:
        needed = max(0, food.appetite * interval - sum(pack.left for pack in self.packs))
        for _ in range((needed + food.portions - 1) // food.portions):
            self.packs.append(Pack(day + food.keeps, food.portions))

    def eat(self, wanted: int) -> None:
        while self.packs and self.packs[0].left <= wanted:
            wanted -= self.packs.pop(0).left
        if self.packs:
            self.packs[0].left -= wanted
        else:
            self.missed += wanted


def simulate(food: Food, interval: int, days: int) -> Shelf:
    shelf = Shelf()
    for day in range(days):
        shelf.clear_out(day)
        if day % interval == 0:
            shelf.shop(food, day, interval)
        shelf.eat((day * day // 3 + food.keeps) % (2 * food.appetite + 1))
    return shelf


def run(size: int) -> str:
    lines = []
    for interval in [2, 4, 7]:
        results = []
        for food in FOODS:
            shelf = simulate(food, interval, size)
            results.append(f"{food.name} {shelf.wasted} wasted, {shelf.missed} missed")
        lines.append(f"every {interval} days: {'; '.join(results)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
