import sys
from dataclasses import dataclass


@dataclass
class Person:
    name: str
    alive: bool
    children: list["Person"]


def family(seed, generation):
    count = 0 if generation == 4 else 1 + (seed + generation) % 4
    children = [family((seed * 31 + i * 17 + 7) % 10_007, generation + 1) for i in range(count)]
    return Person(f"heir {seed}", generation > 0 and seed % 5 < generation, children)


def members(person):
    return 1 + sum(members(child) for child in person.children)


def line_lives(person):
    return person.alive or any(line_lives(child) for child in person.children)


def divide(person, cents):
    if person.alive:
        return [(person.name, cents)]
    branches = [child for child in person.children if line_lives(child)]
    count = len(branches)
    shares = []
    for i, child in enumerate(branches):
        extra = 1 if i < cents % count else 0
        shares.extend(divide(child, cents // count + extra))
    return shares


def settle(n):
    founder = family(n * 13 + 1, 0)
    shares = divide(founder, 5_000_000 + n * 77_773)
    if not shares:
        return f"estate {n}: goes to the state"
    name, cents = max(shares, key=lambda share: share[1])
    return f"estate {n}: {len(shares)} of {members(founder)} inherit, {name} most with {cents}"


def run(size):
    return "\n".join(settle(n) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
