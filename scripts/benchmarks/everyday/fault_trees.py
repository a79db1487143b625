"""Analyze fault trees for failure probability, minimal cut sets and the best parts to replace."""

import math
import sys
from dataclasses import dataclass

KINDS = ["pump", "valve", "sensor", "relay", "fuse"]


@dataclass
class Part:
    name: str
    chance: float


@dataclass
class AllOf:
    causes: list["Fault"]


@dataclass
class AnyOf:
    causes: list["Fault"]


Fault = Part | AllOf | AnyOf


def grow(n: int, depth: int) -> Fault:
    if depth == 0 or (depth < 3 and n % 5 == 0):
        return Part(f"{KINDS[n // 3 % 5]} {n}", (1 + n * 7 % 19) / 97)
    causes = [grow(n * 3 + k, depth - 1) for k in range(1, 3 + n % 2)]
    return AllOf(causes) if (n + depth) % 3 == 0 else AnyOf(causes)


def chance(fault: Fault) -> float:
    if isinstance(fault, Part):
        return fault.chance
    if isinstance(fault, AllOf):
        return math.prod(chance(cause) for cause in fault.causes)
    return 1 - math.prod(1 - chance(cause) for cause in fault.causes)


def fewest(fault: Fault) -> list[str]:
    if isinstance(fault, Part):
        return [fault.name]
    if isinstance(fault, AllOf):
        return [name for cause in fault.causes for name in fewest(cause)]
    return min(map(fewest, fault.causes), key=len)


def renew(fault: Fault, kind: str) -> Fault:
    """Return the tree with the parts of one kind upgraded to fail a quarter as often."""
    if isinstance(fault, Part):
        return Part(fault.name, fault.chance / 4) if fault.name.startswith(kind) else fault
    causes = [renew(cause, kind) for cause in fault.causes]
    return AllOf(causes) if isinstance(fault, AllOf) else AnyOf(causes)


def run(size: int) -> str:
    lines = []
    for n in range(1, size + 1):
        plant = grow(n, 5)
        lowest, kind = min((chance(renew(plant, kind)), kind) for kind in KINDS)
        lines.append(
            f"plant {n}: {chance(plant):.5f}, with new {kind}s {lowest:.5f}; "
            f"stopped by {', '.join(fewest(plant))}"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
