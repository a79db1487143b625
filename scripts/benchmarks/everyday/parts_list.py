import sys
from dataclasses import dataclass


@dataclass
class Bought:
    cents: int
    days: int


@dataclass
class Built:
    labour: int
    components: list[tuple[str, int]]


@dataclass
class Quote:
    cents: int
    days: int


def catalogue(size):
    parts = {}
    for n in range(size * 6):
        level, number = divmod(n, size)
        if level == 0 or n % 11 == 0:
            part = Bought(5 + n * 37 % 400, 1 + n % 19)
        else:
            components = [
                (f"P{level - 1}-{(number * 7 + i * 13) % size}", 1 + (n + i) % 3)
                for i in range(2 + n % 3)
            ]
            part = Built(100 + n % 250, components)
        parts[f"P{level}-{number}"] = part
    return parts


def quote(parts, name, known):
    if name not in known:
        known[name] = work_out(parts, parts[name], known)
    return known[name]


def work_out(parts, part, known):
    if isinstance(part, Bought):
        return Quote(part.cents, part.days)
    total = Quote(part.labour, 0)
    for name, count in part.components:
        one = quote(parts, name, known)
        total.cents += count * one.cents
        total.days = max(total.days, one.days + 1)
    return total


def run(size):
    parts = catalogue(size)
    products = [name for name in parts if name.startswith("P5-")]
    known = {}
    lines = []
    for name in products:
        found = quote(parts, name, known)
        lines.append(f"{name}: {found.cents} cents, {found.days} days")
    lines.append(f"{len(known)} parts in use")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
