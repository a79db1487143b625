"""Match incompatible kidney donor pairs in cycles of two or three, most urgent cycles first."""

import sys
from collections.abc import Iterator
from dataclasses import dataclass

BLOOD_GROUPS = ["O", "A", "B", "A", "O", "AB", "A"]

Graph = dict[int, set[int]]
Ring = tuple[int, ...]


@dataclass
class Couple:
    id: int
    patient_blood: str
    donor_blood: str
    antigens: set[int]
    antibodies: set[int]
    months_waiting: int


def couple(n: int) -> Couple:
    return Couple(
        id=n,
        patient_blood=BLOOD_GROUPS[n % 7],
        donor_blood=BLOOD_GROUPS[(n // 7 + n * 3) % 7],
        antigens={(n * n * k + k * 7 + n) % 23 for k in range(1, 5)},
        antibodies={(n * 13 + k * (n % 5 + 2)) % 23 for k in range(3 + n % 8)},
        months_waiting=1 + n * 29 % 71,
    )


def can_give(giver: Couple, taker: Couple) -> bool:
    blood_fits = giver.donor_blood in ("O", taker.patient_blood) or taker.patient_blood == "AB"
    return blood_fits and giver.antigens.isdisjoint(taker.antibodies)


def graph_of(couples: list[Couple]) -> Graph:
    return {
        giver.id: {taker.id for taker in couples if taker.id != giver.id and can_give(giver, taker)}
        for giver in couples
    }


def rings_from(graph: Graph, a: int) -> Iterator[Ring]:
    """Return the cycles in which the first pair has the lowest number."""
    for b in graph[a]:
        if b > a:
            if a in graph[b]:
                yield (a, b)
            for c in graph[b]:
                if c > a and a in graph[c]:
                    yield (a, b, c)


def choose(rings: list[Ring]) -> list[Ring]:
    chosen = []
    taken: set[int] = set()
    for ring in rings:
        if taken.isdisjoint(ring):
            chosen.append(ring)
            taken.update(ring)
    return chosen


def run(size: int) -> str:
    couples = [couple(n) for n in range(size)]
    graph = graph_of(couples)

    def need(ring: Ring) -> int:
        return sum(couples[member].months_waiting for member in ring)

    rings = [ring for a in graph for ring in rings_from(graph, a)]
    chosen = choose(sorted(rings, key=lambda ring: (-need(ring), ring)))
    lines = [f"{' > '.join(map(str, ring))}: {need(ring)} months" for ring in chosen]
    heading = f"{sum(map(len, chosen))} transplants from {len(rings)} possible rings"
    return "\n".join([heading, *lines])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
