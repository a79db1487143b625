"""Audit access rights for separation-of-duties conflicts and unused rights."""

import sys
from collections import Counter, defaultdict

ROLES = {
    "buyer": [("enter", "order"), ("enter", "supplier"), ("read", "invoice")],
    "clerk": [("enter", "invoice"), ("enter", "payment"), ("read", "order")],
    "manager": [("approve", "order"), ("approve", "invoice"), ("read", "payment")],
    "treasurer": [("approve", "payment"), ("approve", "supplier")],
    "auditor": [("read", "order"), ("read", "invoice"), ("read", "payment")],
}
ROLE_NAMES = list(ROLES)
COMPANIES = ["north", "south", "holding"]

Grant = tuple[str, str, str]
Right = tuple[str, str]


def grants(n: int) -> list[Grant]:
    return [
        (f"user{n}", COMPANIES[(n + k * k // 2) % 3], ROLE_NAMES[(n * n // 5 + k * 2) % 5])
        for k in range(1 + n % 4)
    ]


def held_rights(granted: list[Grant]) -> dict[tuple[str, str], set[Right]]:
    held: dict[tuple[str, str], set[Right]] = defaultdict(set)
    for user, company, role in granted:
        held[user, company].update(ROLES[role])
    return held


def activity(granted: list[Grant]) -> set[tuple[str, str, Right]]:
    return {
        (user, company, right)
        for n, (user, company, role) in enumerate(granted)
        for right in ROLES[role][: n % 5]
    }


def tally(title: str, findings: list[tuple[str, str]]) -> list[str]:
    return [
        f"{title} in {company}, {what}: {count}"
        for (company, what), count in sorted(Counter(findings).items())
    ]


def run(size: int) -> str:
    granted = [grant for n in range(size) for grant in grants(n)]
    held = held_rights(granted)
    used = activity(granted)
    conflicts = [
        (company, thing)
        for (_, company), rights in held.items()
        for action, thing in rights
        if action == "enter" and ("approve", thing) in rights
    ]
    idle = [
        (company, action)
        for (user, company), rights in held.items()
        for action, thing in rights
        if (user, company, (action, thing)) not in used
    ]
    return "\n".join(tally("conflicts", conflicts) + tally("unused", idle))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
