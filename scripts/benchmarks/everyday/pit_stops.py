"""Choose the pit stop laps and tyres for a motor race by dynamic programming over laps."""

import sys
from dataclasses import dataclass


@dataclass
class Tyre:
    name: str
    pace: int
    wear: int
    life: int


@dataclass
class Circuit:
    laps: int
    pit_loss: int
    roughness: int


@dataclass
class Plan:
    millis: int
    changed_at: int
    tyre: str


TYRES = [Tyre("soft", 88_000, 14, 18), Tyre("medium", 88_600, 8, 28), Tyre("hard", 89_100, 5, 40)]


def make_circuit(n: int, laps: int) -> Circuit:
    return Circuit(laps, 17_000 + n * 1900 % 9000, 7 + n * 5 % 11)


def stint(circuit: Circuit, tyre: Tyre, start: int, laps: int) -> int:
    """Tyres lose time with every lap, and more so early in the race, when the car is heavy with
    fuel."""
    worn = tyre.wear * circuit.roughness * laps * (laps - 1) // 2
    stop = 0 if start == 0 else circuit.pit_loss
    return stop + tyre.pace * laps + worn * (300 - start) // 250


def best_plans(circuit: Circuit) -> list[Plan]:
    best = [Plan(0, 0, "")]
    for lap in range(1, circuit.laps + 1):
        options = [
            Plan(best[start].millis + stint(circuit, tyre, start, lap - start), start, tyre.name)
            for tyre in TYRES
            for start in range(max(lap - tyre.life, 0), lap)
        ]
        best.append(min(options, key=lambda plan: plan.millis))
    return best


def stints(best: list[Plan], lap: int) -> list[str]:
    if lap == 0:
        return []
    plan = best[lap]
    return [*stints(best, plan.changed_at), f"{plan.tyre} to lap {lap}"]


def run(size: int) -> str:
    lines = []
    for n in range(3):
        track = make_circuit(n, size)
        best = best_plans(track)
        lines.append(
            f"race {n + 1}: {best[-1].millis // 1000} s on {', '.join(stints(best, track.laps))}"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
