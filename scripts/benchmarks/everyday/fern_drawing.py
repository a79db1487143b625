"""Grow plants with an L-system, then prune, measure and wrap the resulting string."""

import re
import sys
from dataclasses import dataclass

WIDTH = 72
IDLE_MOVES = [("+-", ""), ("-+", ""), ("+]", "]"), ("-]", "]"), ("[]", "")]


@dataclass
class Plant:
    name: str
    seed: str
    rules: dict[str, str]


PLANTS = [
    Plant("fern", "X", {"X": "F+[[X]-X]-F[-FX]+X", "F": "FF"}),
    Plant("weed", "X", {"X": "F[+X]F[-X]+X", "F": "FF"}),
    Plant("bush", "Y", {"X": "X[-FFF][+FFF]FX", "Y": "YFX[+Y][-Y]"}),
]


def grow(plant: Plant, size: int) -> tuple[str, int]:
    """Return the first `size` symbols of the first generation that is long enough, and its age."""
    text, age = plant.seed, 0
    while len(text) < size:
        text = "".join(plant.rules.get(symbol, symbol) for symbol in text)
        age += 1
    return text[:size], age


def prune(text: str) -> str:
    """Repeatedly remove branches and turns that draw nothing."""
    while True:
        shorter = text
        for idle, rest in IDLE_MOVES:
            shorter = shorter.replace(idle, rest)
        if shorter == text:
            return text
        text = shorter


def deepest_branch(text: str) -> int:
    depth = deepest = 0
    for symbol in text:
        if symbol == "[":
            depth += 1
            deepest = max(deepest, depth)
        elif symbol == "]":
            depth -= 1
    return deepest


def describe(plant: Plant, size: int) -> str:
    grown, age = grow(plant, size)
    drawing = prune(grown.replace("X", "").replace("Y", ""))
    short = re.sub(r"F{3,}", lambda found: f"{len(found[0])}F", drawing)
    lines = [short[start : start + WIDTH] for start in range(0, len(short), WIDTH)]
    heading = (
        f"{plant.name}, age {age}: {drawing.count('F')} strokes, {deepest_branch(drawing)} deep"
    )
    return "\n".join([heading, *lines])


def run(size: int) -> str:
    return "\n\n".join(describe(plant, size) for plant in PLANTS)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
