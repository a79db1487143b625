"""The steps that all systems run. An order is a dict, as in `../../workflows/workload.py`."""

import difflib
import os
import random
from pathlib import Path
from typing import TypedDict


class Item(TypedDict):
    sku: str
    quantity: int
    cents: int


class Order(TypedDict):
    id: str
    customer: str
    items: list[Item]


class Receipt(TypedDict):
    reference: str
    cents: int


_CATALOGUE = [f"sku-{n}" for n in random.Random(0).sample(range(9973), 2000)]


def receipt(order: Order, stage: int) -> Receipt:
    """Return the price of an order, which takes microseconds."""
    cents = sum(item["quantity"] * item["cents"] for item in order["items"])
    return {"reference": f"{order['id']}/{stage}", "cents": cents}


def recommend(order: Order, stage: int) -> Receipt:
    """Search a catalogue for each item. That is pure Python, and takes tens of milliseconds."""
    for item in order["items"]:
        difflib.get_close_matches(item["sku"], _CATALOGUE)
    return receipt(order, stage)


def kilobytes(field: str) -> int:
    """Return a field of this OS process's memory statistics, or 0 without Linux."""
    path = Path(f"/proc/{os.getpid()}/smaps_rollup")
    lines = path.read_text().splitlines() if path.exists() else []
    return sum(int(line.split()[1]) for line in lines if line.startswith(field))
