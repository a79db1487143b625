"""Analyze the garbage collection logs of several services for pauses and heap growth."""

import re
import sys
from collections import defaultdict
from dataclasses import dataclass

SERVICES = ["billing", "search", "mailer", "gateway", "reports"]
PAUSE = re.compile(r"\[(\d+)s\]\[(\w+)\] Pause (\w+) \(.*\) (\d+)M->(\d+)M\S* (\d+)ms")


@dataclass
class Collection:
    program: str
    second: int
    full: bool
    before: int
    left: int
    pause: int


def log_line(n: int) -> str:
    prefix = f"[{n * 3}s][{SERVICES[n % 5]}]"
    left = 200 + n * n % 37 + n % 5 % 3 * n // 20
    heap = f"{left + 100 + n * 13 % 400}M->{left}M(2048M)"
    match n % 11:
        case 0:
            return f"{prefix} Pause Full (Allocation Failure) {heap} {150 + n * 7 % 300}ms"
        case 4 | 9:
            return f"{prefix} Concurrent Mark Cycle {n % 90}ms"
        case _:
            return f"{prefix} Pause Young (Normal) {heap} {2 + n * 7 % 23}ms"


def parse(line: str) -> Collection | None:
    found = PAUSE.match(line)
    if not found:
        return None
    second, program, kind, before, left, pause = found.groups()
    return Collection(program, int(second), kind == "Full", int(before), int(left), int(pause))


def growth(collections: list[Collection]) -> int:
    """Return the slope of the best-fit line, in megabytes per hour."""
    count = len(collections)
    times = sum(c.second for c in collections)
    heaps = sum(c.left for c in collections)
    products = sum(c.second * c.left for c in collections)
    squares = sum(c.second * c.second for c in collections)
    return max(0, count * products - times * heaps) * 3600 // (count * squares - times * times)


def report(program: str, collections: list[Collection]) -> str:
    paused = sum(c.pause for c in collections)
    freed = sum(c.before - c.left for c in collections)
    full = sum(c.full for c in collections)
    worst = max(collections, key=lambda c: c.pause)
    slope = growth(collections)
    verdict = f"leaks {slope} MB an hour" if slope > 30 else "steady"
    return (
        f"{program}: {paused} ms paused, worst at {worst.second} s, "
        f"{full} full, {freed} MB freed, {verdict}"
    )


def run(size: int) -> str:
    log = "\n".join(log_line(n) for n in range(size))
    by_program = defaultdict(list)
    for line in log.splitlines():
        if collection := parse(line):
            by_program[collection.program].append(collection)
    return "\n".join(report(program, by_program[program]) for program in sorted(by_program))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
