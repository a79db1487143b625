import re
import sys
from collections import defaultdict

PASSAGE = re.compile(r"^\[(\d\d):(\d\d)\] (\S+): (in|out) plate=(\S+)$")


def log_line(n, size):
    minute = n * 1440 // size
    car = (n // 2 + n % 2 * (200 - n // 40 % 5)) * 37 % 211
    way = "in" if n % 2 == 0 else "out"
    event = "paper low" if n % 29 == 28 else f"{way} plate=KL-{100 + car}"
    return f"[{minute // 60:02}:{minute % 60:02}] gate-{n % 3}: {event}"


def fee(minutes):
    if minutes <= 10:
        return 0
    return min(1800, (minutes + 29) // 30 * 120)


def run(size):
    log = [log_line(n, size) for n in range(size)]
    inside = {}
    takings = defaultdict(int)
    peak = 0
    strays = []
    for line in log:
        found = PASSAGE.match(line)
        if not found:
            continue
        hours, minutes, gate, way, plate = found.groups()
        now = int(hours) * 60 + int(minutes)
        if way == "in":
            inside[plate] = now
            peak = max(peak, len(inside))
        elif plate in inside:
            takings[gate] += fee(now - inside.pop(plate))
        else:
            strays.append(f"{plate} at {hours}:{minutes}")
    gates = [f"{gate}: {cents // 100}.{cents % 100:02}" for gate, cents in sorted(takings.items())]
    notes = [
        f"most cars at once: {peak}",
        f"still inside: {' '.join(sorted(inside))}",
        f"never seen going in: {', '.join(strays)}",
    ]
    return "\n".join(gates + notes)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
