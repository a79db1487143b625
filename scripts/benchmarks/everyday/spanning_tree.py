import sys
from dataclasses import dataclass


@dataclass
class Cable:
    start: int
    end: int
    cost: int


def offers(size):
    return [
        Cable(town, (town + step) % size, (town * 7919 + step * 613) % 1000)
        for town in range(size)
        for step in (1, 7, 31)
    ]


def root(parents, town):
    while town in parents:
        town = parents[town]
    return town


def cheapest(cables):
    parents, sizes, laid = {}, {}, []
    for cable in sorted(cables, key=lambda cable: cable.cost):
        a, b = root(parents, cable.start), root(parents, cable.end)
        if a == b:
            continue
        size_a, size_b = sizes.get(a, 1), sizes.get(b, 1)
        # Union by size: attach the smaller group to the larger so that root paths stay short.
        small, large = (a, b) if size_a < size_b else (b, a)
        parents[small] = large
        sizes[large] = size_a + size_b
        laid.append(cable)
    return laid


def run(size):
    laid = cheapest(offers(size))
    total = sum(cable.cost for cable in laid)
    dearest = laid[-1]
    return f"{len(laid)} cables for {total}, the dearest from {dearest.start} to {dearest.end}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
