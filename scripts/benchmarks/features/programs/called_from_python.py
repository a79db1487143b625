"""Python builds structs, passes them to a Mesh function and reads its result."""

from dataclasses import dataclass


@dataclass
class Item:
    name: str
    cents: int


@dataclass
class Quote:
    cents: int
    names: list[str]


def quote(items: list[Item]) -> Quote:
    return Quote(sum([item.cents for item in items]), [item.name for item in items])


def run(n: int) -> str:
    quotes = (quote([Item("tea", i), Item("pot", 900), Item("cup", 250)]) for i in range(n))
    return str(sum(q.cents + len(q.names) for q in quotes))
