"""Find cows with a reduced yield, or salty milk from one teat, in a milking robot's log."""

import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

TEATS = ["front left", "front right", "rear left", "rear right"]
HERD = 37


@dataclass
class Milking:
    day: int
    cow: str
    grams: int
    conductivity: list[int]


def log_line(n: int) -> str:
    cow = n * 11 % HERD
    day = n // (2 * HERD)
    start = f"day {day} | cow DE{4100 + cow}"
    if n % 29 == 0:
        return f"{start} | REFUSED | too soon after the last visit"
    loss = min(day * 350, 7000) if cow % 6 == 0 else 0
    readings = []
    for teat in range(4):
        raised = n % 17 if cow % 5 == 0 and teat == cow % 4 else 0
        readings.append(str(48 + (n + teat * 3) % 7 + raised))
    return f"{start} | MILKED | {11000 + cow * 90 + n * n % 1300 - loss} g | {'/'.join(readings)}"


def parse(line: str) -> Milking | None:
    match line.split(" | "):
        case [day, cow, "MILKED", weight, readings]:
            return Milking(
                int(day.removeprefix("day ")),
                cow.removeprefix("cow "),
                int(weight.removesuffix(" g")),
                [int(reading) for reading in readings.split("/")],
            )
        case _:
            return None


def mean_yield(milkings: list[Milking]) -> int:
    return sum(m.grams for m in milkings) // len(milkings)


def salty_teats(milking: Milking) -> list[str]:
    lowest = min(milking.conductivity)
    return [
        teat
        for teat, reading in zip(TEATS, milking.conductivity, strict=True)
        if reading * 100 > lowest * 120
    ]


def findings(cow: str, milkings: list[Milking]) -> list[str]:
    recent = [m for m in milkings if m.day > milkings[-1].day - 2]
    earlier = [m for m in milkings if m.day <= milkings[-1].day - 2]
    counts = Counter(teat for m in milkings for teat in salty_teats(m))
    salty = [f"{cow}: {teat} salty {count} times" for teat, count in counts.items() if count >= 2]
    if earlier and mean_yield(recent) * 100 < mean_yield(earlier) * 90:
        return [f"{cow}: down from {mean_yield(earlier)} g to {mean_yield(recent)} g", *salty]
    return salty


def run(size: int) -> str:
    log = "\n".join(map(log_line, range(size)))
    milkings = [milking for line in log.splitlines() if (milking := parse(line))]
    by_cow = defaultdict(list)
    for milking in milkings:
        by_cow[milking.cow].append(milking)
    alerts = [alert for cow in sorted(by_cow) for alert in findings(cow, by_cow[cow])]
    return "\n".join([f"{len(milkings)} milkings of {mean_yield(milkings)} g", *alerts])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
