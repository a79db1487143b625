"""Encode nested structs as JSON."""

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


encode = json.JSONEncoder(default=vars, separators=(",", ":")).encode


def run(n: int) -> str:
    lines = [Line(k, 2.25 * k, f"sku-{k}") for k in range(1, 4)]
    return str(sum(len(encode(Order(i, lines, "ring twice", i % 2 == 0))) for i in range(n)))
