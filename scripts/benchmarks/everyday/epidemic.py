import sys
from dataclasses import dataclass

HEALTHY, ILL, IMMUNE = "healthy", "ill", "immune"


@dataclass
class Person:
    contacts: list[int]
    resistance: int
    state: str
    days_left: int


def tomorrow(person, town, day):
    if person.state == HEALTHY:
        exposure = sum(town[other].state == ILL for other in person.contacts)
        if exposure * 25 > (person.resistance + day * 37) % 100:
            return ILL, 5
        return HEALTHY, 0
    if person.days_left > 1:
        return person.state, person.days_left - 1
    return (IMMUNE, 9) if person.state == ILL else (HEALTHY, 0)


def population(size):
    town = []
    for n in range(size):
        state, days_left = (ILL, 5) if n % 40 == 0 else (HEALTHY, 0)
        contacts = [(n + offset) % size for offset in (1, 2, 11, n * 3 + 5)]
        town.append(Person(contacts, n * 7919 % 100, state, days_left))
    return town


def run(size):
    town = population(size)
    curve = []
    for day in range(40):
        # Compute all changes from today's state before applying any of them.
        changes = [tomorrow(person, town, day) for person in town]
        for person, health in zip(town, changes, strict=False):
            person.state, person.days_left = health
        curve.append(sum(person.state == ILL for person in town))
    peak = max(curve)
    return f"peak of {peak} on day {curve.index(peak)}: {curve}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
