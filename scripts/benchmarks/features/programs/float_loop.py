"""Sum great-circle distances."""

from math import asin, cos, sin, sqrt


def distance(a: float, b: float, c: float, d: float) -> float:
    h = sin((c - a) / 2) ** 2 + cos(a) * cos(c) * sin((d - b) / 2) ** 2
    return 12742.0 * asin(min(1.0, sqrt(h)))


def run(n: int) -> str:
    total = 0.0
    for i in range(n):
        t = i / n
        total += abs(distance(t, 0.2, 0.5, t * 2))
    return f"{total:.1f}"
