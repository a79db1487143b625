import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Card:
    name: str
    handles: list[str]


def make_card(n, size):
    mail = f"User{n * 7 % (size * 2 // 3 + 1)}@Example.org"
    phone = f"555-{1000 + (n * n + n // 2) % (size * 3)}"
    if n % 3 == 0:
        handles = [mail.lower()]
    elif n % 3 == 1:
        handles = [mail, phone]
    else:
        handles = [phone.replace("-", " "), mail]
    return Card(f"Contact {n}", handles)


def normal(handle):
    return handle.lower().replace("-", "").replace(" ", "")


def root(parents, i):
    while parents[i] != i:
        i = parents[i]
    return i


def unite(parents, a, b):
    a, b = root(parents, a), root(parents, b)
    parents[max(a, b)] = min(a, b)


def people(cards):
    parents = list(range(len(cards)))
    owners = {}
    for i, card in enumerate(cards):
        for handle in map(normal, card.handles):
            if handle in owners:
                unite(parents, owners[handle], i)
            else:
                owners[handle] = i
    groups = defaultdict(list)
    for i, card in enumerate(cards):
        groups[root(parents, i)].append(card)
    return list(groups.values())


def run(size):
    groups = people([make_card(n, size) for n in range(size)])
    lines = []
    for group in groups:
        if len(group) > 1:
            handles = sorted({normal(handle) for card in group for handle in card.handles})
            lines.append(f"{group[0].name} ({len(group)} cards): {', '.join(handles)}")
    lines.append(f"{len(groups)} people")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
