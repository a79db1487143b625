"""Propagate speeds through a graph of gears, shafts and belts to find the output speed or a jam."""

import math
import sys
from collections import defaultdict, deque
from dataclasses import dataclass
from enum import Enum, auto


class Coupling(Enum):
    TEETH = auto()
    SHAFT = auto()
    BELT = auto()


@dataclass
class Machine:
    teeth: list[int]
    couplings: list[tuple[int, int, Coupling]]


class JamError(Exception):
    """A wheel would have to turn at two speeds."""


Drives = dict[int, list[tuple[int, float]]]

KINDS = [Coupling.TEETH, Coupling.SHAFT, Coupling.TEETH, Coupling.BELT, Coupling.TEETH]
MOTOR_RPM = 1450.0


def make_machine(n: int) -> Machine:
    wheels = 20 + n % 13
    couplings = [(max(w - 1 - (n + w) % 3, 0), w, KINDS[(n + w * w) % 5]) for w in range(1, wheels)]
    if n % 3 == 0:
        couplings.append((wheels - 4, wheels - 2, Coupling.TEETH))
    return Machine([12 + (n * 7 + w * 29) % 49 for w in range(wheels)], couplings)


def ratio(coupling: Coupling, driver: int, driven: int) -> float:
    match coupling:
        case Coupling.TEETH:
            return -driver / driven
        case Coupling.BELT:
            return driver / driven
        case Coupling.SHAFT:
            return 1.0


def drives_of(machine: Machine) -> Drives:
    drives = defaultdict(list)
    for a, b, coupling in machine.couplings:
        factor = ratio(coupling, machine.teeth[a], machine.teeth[b])
        drives[a].append((b, factor))
        drives[b].append((a, 1 / factor))
    return drives


def speeds_of(drives: Drives) -> dict[int, float]:
    speeds: dict[int, float] = {}
    pending = deque([(0, MOTOR_RPM)])
    while pending:
        wheel, rpm = pending.popleft()
        if wheel not in speeds:
            speeds[wheel] = rpm
            pending.extend((other, rpm * factor) for other, factor in drives[wheel])
        elif abs(speeds[wheel] / rpm - 1) > 1e-9:
            raise JamError(wheel)
    return speeds


def verdict(machine: Machine) -> str:
    try:
        speeds = speeds_of(drives_of(machine))
    except JamError as wheel:
        return f"jams at wheel {wheel}"
    output = math.floor(speeds[len(machine.teeth) - 1])
    return f"gives {output} rpm, {sum(rpm < 0 for rpm in speeds.values())} wheels turn backwards"


def run(size: int) -> str:
    return "\n".join(f"machine {n} {verdict(make_machine(n))}" for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
