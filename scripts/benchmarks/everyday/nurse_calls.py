"""Compute patient waiting times by ward and shift from a log of nurse call buttons."""

import re
import sys
from collections import defaultdict
from dataclasses import dataclass

WARDS = ["cardiology", "maternity", "oncology", "surgery", "geriatrics"]
ENTRY = re.compile(r"(\d\d):(\d\d):(\d\d) \[(\w+)\] bed (\d+) (called|answered|cancelled)")


@dataclass
class Wait:
    ward: str
    shift: str
    seconds: int


def log_line(n: int) -> str:
    time = n * 47 % 86400
    clock = f"{time // 3600:02}:{time // 60 % 60:02}:{time % 60:02}"
    mixed = (n * n * 31 + n * 7) % 10007
    match mixed % 11:
        case 0:
            what = "battery low"
        case 1:
            what = "cancelled"
        case 2 | 3 | 4 | 5 | 6:
            what = f"answered by nurse {mixed % 23}"
        case _:
            what = "called"
    return f"{clock} [{WARDS[mixed % 5]}] bed {1 + mixed // 5 % 3} {what}"


def shift_of(time: int) -> str:
    hour = time // 3600
    if hour < 6 or hour >= 22:
        return "night"
    return "early" if hour < 14 else "late"


def waits_in(log: str) -> list[Wait]:
    open_calls: dict[tuple[str, str], int] = {}
    waits = []
    for line in log.splitlines():
        found = ENTRY.match(line)
        if not found:
            continue
        hours, minutes, seconds, ward, bed, what = found.groups()
        time = int(hours) * 3600 + int(minutes) * 60 + int(seconds)
        place = (ward, bed)
        if what == "called":
            open_calls.setdefault(place, time)
        elif place in open_calls:
            since = open_calls.pop(place)
            if what == "answered":
                waits.append(Wait(ward, shift_of(since), (time - since) % 86400))
    return waits


def run(size: int) -> str:
    log = "\n".join(map(log_line, range(size)))
    groups = defaultdict(list)
    for wait in waits_in(log):
        groups[wait.ward, wait.shift].append(wait.seconds)
    lines = []
    for (ward, shift), times in sorted(groups.items()):
        times.sort()
        median = times[len(times) // 2]
        slow = sum(seconds > 900 for seconds in times)
        lines.append(
            f"{ward}, {shift}: {len(times)} calls, median {median} s, "
            f"longest {times[-1]} s, {slow} slow"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
