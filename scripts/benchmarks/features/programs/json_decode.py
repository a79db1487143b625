"""Decode JSON documents to nested structs."""

import json
from dataclasses import dataclass


@dataclass
class Line:
    count: int
    price: float
    sku: str


@dataclass
class Order:
    id: int
    lines: list[Line]
    note: str | None
    paid: bool


def decode(text: str) -> Order:
    data = json.loads(text)
    return Order(
        data["id"], [Line(**line) for line in data["lines"]], data.get("note"), data["paid"]
    )


def run(n: int) -> str:
    lines = '{"count": 2, "price": 4.5, "sku": "tea"}, {"count": 1, "price": 12.25, "sku": "pot"}'
    orders = (
        decode(f'{{"id": {i}, "lines": [{lines}], "note": null, "paid": true}}') for i in range(n)
    )
    return str(sum(order.id + order.lines[0].count for order in orders))
