"""Find the species in a food web whose loss would cause the most cascading extinctions."""

import sys
from collections import defaultdict

PLANTS = 12

Web = dict[str, list[str]]


def species(n: int) -> str:
    return f"plant {n}" if n < PLANTS else f"animal {n}"


def make_diets(size: int) -> Web:
    diets = {}
    for n in range(PLANTS, PLANTS + size):
        prey = [species((n * 7919 + k * 613) % 1009 % n) for k in range(1 + n % 7 // 3)]
        diets[species(n)] = list(dict.fromkeys(prey))
    return diets


def predators_of(diets: Web) -> Web:
    predators = defaultdict(list)
    for eater, diet in diets.items():
        for prey in diet:
            predators[prey].append(eater)
    return predators


def collapse(diets: Web, predators: Web, first: str) -> set[str]:
    lost = {first}
    pending = [first]
    while pending:
        for eater in predators.get(pending.pop(), []):
            if eater not in lost and all(prey in lost for prey in diets[eater]):
                lost.add(eater)
                pending.append(eater)
    return lost


def trophic_levels(diets: Web) -> dict[str, int]:
    """Plants are on level 1. An animal is one level above its highest prey."""
    levels: dict[str, int] = {}
    for eater, diet in diets.items():
        levels[eater] = 1 + max(levels.get(prey, 1) for prey in diet)
    return levels


def run(size: int) -> str:
    diets = make_diets(size)
    predators = predators_of(diets)
    levels = trophic_levels(diets)
    losses = [(name, len(collapse(diets, predators, name)) - 1) for name in predators]
    losses.sort(key=lambda loss: (-loss[1], loss[0]))
    return "\n".join(
        f"{name} (level {levels.get(name, 1)}) takes {count} with it" for name, count in losses[:15]
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
