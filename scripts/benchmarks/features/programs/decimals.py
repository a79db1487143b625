"""Compute prices with tax in decimal arithmetic."""

from decimal import ROUND_HALF_UP, Decimal


def run(n: int) -> str:
    rate, cent, total = Decimal("0.19"), Decimal("0.01"), Decimal(0)
    for i in range(n):
        net = Decimal(f"{i % 300}.99") * (i % 5 + 1)
        if net > rate:
            total += net + (net * rate).quantize(cent, ROUND_HALF_UP)
    return f"{total:.2f}"
