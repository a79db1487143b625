"""Choose the best guest list from an org chart so that no guest's direct manager attends."""

import sys
from collections import defaultdict
from dataclasses import dataclass

FIRST_NAMES = ["Ada", "Ben", "Cleo", "Dev", "Eva", "Finn", "Gus"]


@dataclass
class Person:
    name: str
    fun: int
    reports: list["Person"]


@dataclass
class Party:
    fun: int
    guests: list[str]


def boss_of(n):
    return (n - 1) // (2 + n * 7 % 3)


def chart(n, staff):
    reports = [chart(other, staff) for other in staff.get(n, [])]
    return Person(f"{FIRST_NAMES[n % 7]} {n}", 1 + (n * n + n * 13) % 23, reports)


def together(parties):
    guests = [guest for party in parties for guest in party.guests]
    return Party(sum(party.fun for party in parties), guests)


def plan(person):
    """Return the best party for a person's department, and the best party without that person."""
    plans = [plan(other) for other in person.reports]
    absent = together([best for best, _ in plans])
    present = together([Party(person.fun, [person.name])] + [headless for _, headless in plans])
    return (present if present.fun > absent.fun else absent), absent


def outline(person, invited, depth):
    mark = "[x]" if person.name in invited else "[ ]"
    lines = [f"{'  ' * depth}{mark} {person.name}"]
    for other in person.reports:
        lines.extend(outline(other, invited, depth + 1))
    return lines


def run(size):
    staff = defaultdict(list)
    for n in range(1, size):
        staff[boss_of(n)].append(n)
    head = chart(0, staff)
    party, _ = plan(head)
    lines = outline(head, set(party.guests), 0)
    return f"{len(party.guests)} guests, fun {party.fun}\n" + "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
