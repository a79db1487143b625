"""Read the room outlines of flats from JSON, and write a decorator's quotes as JSON."""

import json
import sys
from collections import defaultdict
from collections.abc import Iterable
from itertools import pairwise
from typing import Any

FLOORINGS = ["oak", "tile", "carpet"]
CENTS_PER_SQUARE_METRE = {"oak": 6400, "tile": 4100, "carpet": 2300}
CENTS_PER_METRE_OF_SKIRTING = 750

Document = dict[str, Any]
Corner = dict[str, int]


def room_json(n: int) -> Document:
    w, d = 250 + n * 37 % 300, 220 + n * n % 240
    if n % 3 == 0:
        outline = [(0, 0), (w, 0), (w, d // 2), (w // 2, d // 2), (w // 2, d), (0, d)]
    else:
        outline = [(0, 0), (w, 0), (w, d), (0, d)]
    corners = [{"x": x, "y": y} for x, y in outline]
    return {"flooring": FLOORINGS[n // 2 % 3], "corners": corners, "doors": [80] * (1 + n % 2)}


def flat_json(n: int) -> Document:
    rooms = [room_json(k) for k in range(n, n + 2 + n % 4)]
    return {"address": f"{n + 1} Mill Lane", "rooms": rooms}


def walls(room: Document) -> Iterable[tuple[Corner, Corner]]:
    return pairwise([*room["corners"], room["corners"][0]])


def area(room: Document) -> int:
    return abs(sum(a["x"] * b["y"] - b["x"] * a["y"] for a, b in walls(room))) // 2


def skirting(room: Document) -> int:
    doors: int = sum(room["doors"])
    return sum(abs(a["x"] - b["x"]) + abs(a["y"] - b["y"]) for a, b in walls(room)) - doors


def quote(flat: Document) -> Document:
    areas: dict[str, int] = defaultdict(int)
    for room in flat["rooms"]:
        areas[room["flooring"]] += area(room)
    square_metres = {flooring: (total + 9999) // 10000 for flooring, total in areas.items()}
    metres = (sum(skirting(room) for room in flat["rooms"]) + 99) // 100
    floors = sum(
        amount * CENTS_PER_SQUARE_METRE[flooring] for flooring, amount in square_metres.items()
    )
    return {
        "address": flat["address"],
        "square_metres": square_metres,
        "skirting_metres": metres,
        "cents": floors + metres * CENTS_PER_METRE_OF_SKIRTING,
    }


def run(size: int) -> str:
    flats = json.loads(json.dumps([flat_json(n) for n in range(size)]))
    return json.dumps([quote(flat) for flat in flats], sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
