import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Request:
    guest: str
    arrival: int
    departure: int
    rent: int


def request(n, days):
    arrival = n * 7919 % days
    nights = 2 + n * n % 13
    return Request(f"guest {n}", arrival, arrival + nights, nights * (60 + n * 37 % 45))


def plan(requests, last_day):
    """For each day, return the maximum income so far and the stay that ends on that day."""
    leaving = defaultdict(list)
    for r in requests:
        leaving[r.departure].append(r)
    best = [(0, None)]
    for day in range(1, last_day + 1):
        most, chosen = best[-1][0], None
        for r in leaving[day]:
            earned = best[r.arrival][0] + r.rent
            if earned > most:
                most, chosen = earned, r
        best.append((most, chosen))
    return best


def accepted(best, day):
    stays = []
    while day > 0:
        _, r = best[day]
        if r:
            stays.append(r)
            day = r.arrival
        else:
            day -= 1
    return stays[::-1]


def run(size):
    requests = [request(n, size // 2 + 1) for n in range(size)]
    last_day = max(r.departure for r in requests)
    best = plan(requests, last_day)
    lines = [
        f"days {r.arrival} to {r.departure}: {r.guest} pays {r.rent}"
        for r in accepted(best, last_day)
    ]
    lines.append(f"total {best[-1][0]}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
