"""Split a long trail into daily stages between huts, each close to a target duration."""

import sys
from dataclasses import dataclass

LONGEST_DAY = 600


@dataclass
class Hut:
    name: str
    minutes: int
    comfort: int


@dataclass
class Plan:
    penalty: int
    previous: int


def make_trail(size: int) -> list[Hut]:
    """Each hut stores the walking time in minutes from the start, by Naismith's rule."""
    huts = [Hut("Trailhead", 0, 0)]
    for n in range(1, size + 1):
        metres, climb = 1500 + n * 733 % 3500, n * n * 31 % 420
        minutes = huts[-1].minutes + metres * 12 // 1000 + climb // 10
        huts.append(Hut(f"Hut {n}", minutes, n * 7 % 5))
    return huts


def day_penalty(start: Hut, stop: Hut, wanted: int) -> int:
    off = stop.minutes - start.minutes - wanted
    return off * off + 400 * (4 - stop.comfort)


def best_plans(huts: list[Hut], wanted: int) -> list[Plan]:
    plans = [Plan(0, 0)]
    for i, hut in enumerate(huts[1:], start=1):
        options = []
        for j in reversed(range(i)):
            if hut.minutes - huts[j].minutes > LONGEST_DAY:
                break
            options.append(Plan(plans[j].penalty + day_penalty(huts[j], hut, wanted), j))
        plans.append(min(options, key=lambda plan: plan.penalty))
    return plans


def nights(plans: list[Plan], i: int) -> list[int]:
    stops = []
    while i > 0:
        stops.append(i)
        i = plans[i].previous
    return stops[::-1]


def run(size: int) -> str:
    huts = make_trail(size)
    lines = []
    for hours in [4, 6, 8]:
        plans = best_plans(huts, hours * 60)
        names = [huts[i].name for i in nights(plans, size)]
        lines.append(
            f"{hours} hours a day: {len(names)} days, "
            f"penalty {plans[-1].penalty}: {', '.join(names)}"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
