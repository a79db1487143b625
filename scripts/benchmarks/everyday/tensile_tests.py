"""Compute stiffness, strength and toughness from a CSV of tensile tests, and write them as CSV."""

import csv
import io
import math
import sys
from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise

READINGS_PER_ROD = 30
GAUGE_MM = 50.0


@dataclass
class Point:
    strain: float
    stress: float


def reading_line(n: int) -> str:
    rod, step = divmod(n, READINGS_PER_ROD)
    diameter = 8 + rod % 3 * 2
    load = min(step * 52, 280 + rod * 37 % 90 + step * (44 - step) // 4)
    microns = step * 16 + max(step - 6, 0) ** 2 * (14 + rod % 9)
    return f"R{rod},{diameter}.0,{load * diameter * diameter + n % 11}.{n % 10},{microns}"


def point(row: dict[str, str]) -> Point:
    diameter = float(row["diameter_mm"])
    area = math.pi * diameter * diameter / 4
    return Point(float(row["stretch_um"]) / 1000 / GAUGE_MM, float(row["force_n"]) / area)


def stiffness(curve: list[Point]) -> float:
    """The slope of the line through the origin that fits the elastic readings best."""
    elastic = [p for p in curve if p.strain < 0.0017]
    return sum(p.strain * p.stress for p in elastic) / sum(p.strain * p.strain for p in elastic)


def toughness(curve: list[Point]) -> float:
    return sum((b.strain - a.strain) * (a.stress + b.stress) / 2 for a, b in pairwise(curve))


def certificate(rod: str, curve: list[Point]) -> list[str]:
    modulus = stiffness(curve)
    yielded = next((p for p in curve if p.stress < modulus * (p.strain - 0.002)), None)
    proof = f"{yielded.stress:.0f}" if yielded else "brittle"
    strength = max(p.stress for p in curve)
    return [rod, f"{modulus / 1000:.1f}", proof, f"{strength:.0f}", f"{toughness(curve):.1f}"]


def run(size: int) -> str:
    readings = map(reading_line, range(size * READINGS_PER_ROD))
    table = "\n".join(["rod,diameter_mm,force_n,stretch_um", *readings])
    curves = defaultdict(list)
    for row in csv.DictReader(io.StringIO(table)):
        curves[row["rod"]].append(point(row))
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["rod", "modulus_gpa", "yield_mpa", "strength_mpa", "toughness"])
    writer.writerows(certificate(rod, curve) for rod, curve in curves.items())
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
