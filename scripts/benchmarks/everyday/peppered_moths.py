"""Simulate natural selection in peppered moths as soot darkens the trees and then fades."""

import sys
from dataclasses import dataclass
from enum import Enum, auto

POPULATION = 60


class Allele(Enum):
    DARK = auto()
    PALE = auto()


@dataclass
class Moth:
    mother: Allele
    father: Allele

    def is_dark(self) -> bool:
        return Allele.DARK in (self.mother, self.father)


def chance(generation: int, moth: int, decision: int) -> int:
    """Return a pseudorandom number from 0 to 9999 for one decision about one moth."""
    n = (generation * 7919 + moth * 613 + decision * 104_729) % 65521
    return (n * n + 12345) % 1_000_003 % 10000


def survives(moth: Moth, soot: int, luck: int) -> bool:
    contrast = 100 - soot if moth.is_dark() else soot
    return luck >= 1000 + contrast * 40


def gamete(parent: Moth, luck: int) -> Allele:
    n = luck % 100
    if n == 0:
        return Allele.DARK
    if n == 1:
        return Allele.PALE
    return parent.mother if n % 2 == 0 else parent.father


def soot_in(generation: int) -> int:
    return 100 - abs(generation % 50 - 25) * 4


def breed(moths: list[Moth], generation: int) -> list[Moth]:
    soot = soot_in(generation)
    adults = [
        moth for i, moth in enumerate(moths) if survives(moth, soot, chance(generation, i, 0))
    ]
    young = []
    for i in range(POPULATION):
        mother = adults[chance(generation, i, 1) % len(adults)]
        father = adults[chance(generation, i, 2) % len(adults)]
        young.append(
            Moth(gamete(mother, chance(generation, i, 3)), gamete(father, chance(generation, i, 4)))
        )
    return young


def census(moths: list[Moth], generation: int) -> str:
    dark = sum(moth.is_dark() for moth in moths)
    mixed = sum(moth.mother != moth.father for moth in moths)
    return f"{generation}: soot {soot_in(generation)}, {dark} dark, {mixed} of mixed descent"


def run(size: int) -> str:
    moths = [Moth(Allele.PALE, Allele.DARK) for _ in range(POPULATION)]
    lines = []
    for generation in range(size):
        moths = breed(moths, generation)
        lines.append(census(moths, generation))
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
