"""Analyze the boot logs of a server fleet to find units that start slowly or never start."""

import sys
from collections import defaultdict
from collections.abc import Iterator
from statistics import median_high

UNITS = [
    "network",
    "disks",
    "clock",
    "firewall",
    "database",
    "cache",
    "queue",
    "web",
    "metrics",
    "backup",
]


def entry(host: str, millis: int, text: str) -> str:
    return f"{host} [{millis / 1000:9.3f}] {text}"


def boot_log(n: int) -> Iterator[str]:
    host = f"node{n}"
    for k, unit in enumerate(UNITS):
        begin = 900 + k * 350 + n % 40
        finish = begin + 20 + (n * 31 + k * k * 57) % (200 + k * 130)
        outcome = f"kernel: {unit} is blocked" if (n + k * k) % 37 == 0 else f"init: Started {unit}"
        yield entry(host, begin, f"init: Starting {unit}")
        yield entry(host, finish, outcome)


def describe(unit: str, times: list[float]) -> str:
    usual = median_high(times)
    slow = sum(seconds > 1.5 * usual for seconds in times)
    return f"{unit}: usually {usual:.3f} s, at worst {max(times):.3f} s, {slow} slow"


def run(size: int) -> str:
    log = "\n".join(line for n in range(size) for line in boot_log(n))
    starting: dict[tuple[str, str], float] = {}
    took = defaultdict(list)
    for line in log.splitlines():
        host, rest = line.split(" [", 1)
        stamp, text = rest.split("] ", 1)
        now = float(stamp)
        match text.split():
            case ["init:", "Starting", unit]:
                starting[host, unit] = now
            case ["init:", "Started", unit]:
                took[unit].append(now - starting.pop((host, unit)))
    report = [describe(unit, times) for unit, times in took.items()]
    stuck = [f"{unit} never came up on {host}" for host, unit in starting]
    return "\n".join(report + stuck)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
