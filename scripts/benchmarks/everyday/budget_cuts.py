"""Distribute a cut over a city's budget tree, sparing mandatory items, and list the worst hit."""

import sys
from collections.abc import Iterator
from dataclasses import dataclass

AREAS = ["schools", "roads", "libraries", "parks", "care", "waste", "fire"]


@dataclass
class Item:
    name: str
    euros: int
    required: int


@dataclass
class Heading:
    name: str
    parts: list[Budget]


Budget = Item | Heading


def make_budget(number: int, items: int) -> Budget:
    name = f"{AREAS[number % 7]} {number}"
    if items == 1:
        euros = 5000 + number * 7919 % 90000
        return Item(name, euros, euros * (number % 11) // 10)
    count = min(items, 2 + number % 4)
    return Heading(
        name, [make_budget(number * 5 + k + 1, (items + k) // count) for k in range(count)]
    )


def total(budget: Budget) -> int:
    if isinstance(budget, Item):
        return budget.euros
    return sum(total(part) for part in budget.parts)


def spare(budget: Budget) -> int:
    if isinstance(budget, Item):
        return budget.euros - budget.required
    return sum(spare(part) for part in budget.parts)


def cut(budget: Budget, saving: int) -> Budget:
    if isinstance(budget, Item):
        return Item(budget.name, max(budget.required, budget.euros - saving), budget.required)
    margins = [spare(part) for part in budget.parts]
    whole = max(1, sum(margins))
    shares = zip(budget.parts, margins, strict=True)
    return Heading(budget.name, [cut(part, saving * margin // whole) for part, margin in shares])


def losses(before: Budget, now: Budget, path: str) -> Iterator[tuple[int, str]]:
    match before, now:
        case Heading(name, old_parts), Heading(_, new_parts):
            for a, b in zip(old_parts, new_parts, strict=True):
                yield from losses(a, b, f"{path}{name} / ")
        case Item(name, old), Item(_, new) if new < old:
            yield old - new, path + name


def outline(budget: Budget, depth: int) -> Iterator[str]:
    if isinstance(budget, Heading) and depth < 3:
        yield f"{'  ' * depth}{budget.name}: {total(budget)}"
        for part in budget.parts:
            yield from outline(part, depth + 1)


def run(size: int) -> str:
    budget = make_budget(2, size)
    reduced = cut(budget, total(budget) * 8 // 100)
    ranked = sorted(losses(budget, reduced, ""), reverse=True)
    hardest = [f"{path} loses {euros}" for euros, path in ranked[:8]]
    return "\n".join([f"saved {total(budget) - total(reduced)}", *outline(reduced, 0), *hardest])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
