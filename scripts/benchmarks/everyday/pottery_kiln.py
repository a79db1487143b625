"""Simulate a kiln controller on a ramp-and-hold schedule, and compare its settings by error."""

import sys
from dataclasses import dataclass

ROOM = 20.0
# Each segment is a target temperature and a duration in minutes.
SEGMENTS = [(100.0, 60), (100.0, 30), (600.0, 200), (1000.0, 160), (1000.0, 30), (800.0, 120)]


@dataclass
class Gains:
    proportional: float
    integral: float
    derivative: float


@dataclass
class Kiln:
    coils: float = ROOM
    chamber: float = ROOM
    summed: float = 0.0
    last_error: float = 0.0
    overshoot: float = 0.0
    minutes_off: int = 0
    energy: float = 0.0

    def next_minute(self, gains: Gains, wanted: float) -> None:
        error = wanted - self.chamber
        demand = (
            gains.proportional * error
            + gains.integral * self.summed
            + gains.derivative * (error - self.last_error)
        )
        power = min(max(demand, 0.0), 1.0)
        flow = (self.coils - self.chamber) * 0.15
        self.coils += power * 40 - flow
        self.chamber += flow * 0.2 - (self.chamber - ROOM) * 0.005
        if power == demand:
            self.summed += error
        self.last_error = error
        self.overshoot = max(self.overshoot, -error)
        if abs(error) > 5:
            self.minutes_off += 1
        self.energy += power * 0.1


def setpoints(start: float, segments: list[tuple[float, int]]) -> list[float]:
    schedule: list[float] = []
    for goal, minutes in segments:
        schedule += [start + (goal - start) * m / minutes for m in range(1, minutes + 1)]
        start = goal
    return schedule


def fire(gains: Gains, schedule: list[float]) -> Kiln:
    kiln = Kiln()
    for wanted in schedule:
        kiln.next_minute(gains, wanted)
    return kiln


def run(size: int) -> str:
    schedule = setpoints(ROOM, SEGMENTS)
    lines = []
    for n in range(size):
        kiln = fire(Gains(0.01 * (1 + n % 5), 0.0004 * (1 + n % 3), 0.03 * (n % 4)), schedule)
        lines.append(
            f"setting {n}: {kiln.minutes_off} minutes off, "
            f"{kiln.overshoot:.1f} over, {kiln.energy:.2f} kWh"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
