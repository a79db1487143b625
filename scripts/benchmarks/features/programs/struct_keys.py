"""Use structs with an optional field as map keys, and compare them."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Place:
    city: str
    floor: int | None


def run(n: int) -> str:
    places = [Place(f"city {i % 60}", None if i % 4 == 0 else i % 7) for i in range(n)]
    visits: dict[Place, int] = {}
    for place in places:
        visits[place] = visits.get(place, 0) + 1
    home = places[5]
    return f"{len(visits)} {visits[home]} {places.count(home)}"
