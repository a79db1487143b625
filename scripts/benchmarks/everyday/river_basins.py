"""Compute the Strahler order, longest course and drought survival of a tree of tributaries."""

import sys
from dataclasses import dataclass, replace


@dataclass
class Spring:
    name: str
    km: int
    litres: int


@dataclass
class Confluence:
    km: int
    left: "River"
    right: "River"


River = Spring | Confluence


def make_river(first: int, springs: int) -> River:
    km = 1 + (first * 13 + springs * 7) % 9
    if springs == 1:
        return Spring(f"spring {first}", km, 5 + first * first % 83)
    left = max(1, springs * (25 + (first + springs) * 37 % 50) // 100)
    return Confluence(km, make_river(first, left), make_river(first + left, springs - left))


def flow(river: River) -> int:
    if isinstance(river, Spring):
        return river.litres
    return flow(river.left) + flow(river.right)


def order(river: River) -> int:
    if isinstance(river, Spring):
        return 1
    a, b = order(river.left), order(river.right)
    return a + 1 if a == b else max(a, b)


def longest_course(river: River) -> tuple[int, str]:
    if isinstance(river, Spring):
        return river.km, river.name
    above, source = max(longest_course(river.left), longest_course(river.right))
    return river.km + above, source


def in_drought(river: River, loss: int) -> River | None:
    """Reduce the flow of every spring. If one branch dries up, only the other remains."""
    if isinstance(river, Spring):
        return Spring(river.name, river.km, river.litres - loss) if river.litres > loss else None
    left, right = in_drought(river.left, loss), in_drought(river.right, loss)
    if left and right:
        return Confluence(river.km, left, right)
    only = left or right
    return replace(only, km=only.km + river.km) if only else None


def describe(river: River) -> str:
    km, source = longest_course(river)
    return f"order {order(river)}, {flow(river)} litres a second, {km} km from {source}"


def run(size: int) -> str:
    river = make_river(0, size)
    lines = []
    for loss in [0, 20, 45, 70, 90]:
        rest = in_drought(river, loss)
        lines.append(f"loss {loss}: {describe(rest) if rest else 'dry'}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
