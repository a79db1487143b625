import sys
from dataclasses import dataclass


@dataclass
class Thing:
    weight: int
    value: int


def things(count):
    return [Thing(n * 7 % 23 + 1, n * 31 % 97 + 1) for n in range(1, count + 1)]


def run(size):
    best = [0] * (size + 1)
    for thing in things(40):
        best = [
            value if room < thing.weight else max(value, best[room - thing.weight] + thing.value)
            for room, value in enumerate(best)
        ]
    return best[-1]


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
