import csv
import io
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

STATIONS = ["Harbour", "Zoo", "Old Town", "Campus", "Market", "Airport", "Park", "Arena", "Mill"]


@dataclass
class Trip:
    origin: str
    goal: str
    minutes: int
    member: bool


def station(n):
    return STATIONS[n % 9]


def table(size):
    lines = ["id,from,to,minutes,rider"]
    for n in range(size):
        rider = "casual" if n % 3 == 0 else "member"
        lines.append(f"{n},{station(n * n % 101)},{station(n * 13 % 47)},{n * 17 % 53},{rider}")
    return "\n".join(lines)


def describe(origin, goal, trips):
    count = len(trips)
    median = sorted(t.minutes for t in trips)[count // 2]
    members = 100 * sum(t.member for t in trips) // count
    return f"{origin} to {goal}: {count} trips, median {median} min, {members}% members"


def run(size):
    trips = [
        Trip(row["from"], row["to"], int(row["minutes"]), row["rider"] == "member")
        for row in csv.DictReader(io.StringIO(table(size)))
    ]
    trips = [t for t in trips if t.minutes >= 2]
    routes = defaultdict(list)
    for t in trips:
        routes[t.origin, t.goal].append(t)
    ranked = sorted(routes.items(), key=lambda item: (-len(item[1]), item[0]))
    busiest = [describe(origin, goal, group) for (origin, goal), group in ranked[:25]]
    taken = Counter(t.origin for t in trips)
    returned = Counter(t.goal for t in trips)
    short = [f"{name} needs {count} bikes" for name, count in sorted((taken - returned).items())]
    return "\n".join(busiest + short)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
