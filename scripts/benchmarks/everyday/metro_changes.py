"""Find the metro trips with the fewest transfers by breadth-first search over the lines."""

import sys
from collections import defaultdict, deque
from dataclasses import dataclass

STATION_COUNT = 240


@dataclass
class Ride:
    line: str
    exit: str


@dataclass
class Metro:
    stops: dict[str, list[str]]
    lines_at: dict[str, list[str]]


def make_metro() -> Metro:
    stops = {
        f"M{n + 1}": [f"S{(n * 10 + k * (1 + n % 3)) % STATION_COUNT}" for k in range(14)]
        for n in range(24)
    }
    lines_at = defaultdict(list)
    for line, stations in stops.items():
        for station in stations:
            lines_at[station].append(line)
    return Metro(stops, lines_at)


def search(metro: Metro, start: str, goal: str) -> list[Ride] | None:
    """Each entry of the queue is a line that has been boarded, with the rides that led to it."""
    first = metro.lines_at.get(start, [])
    queue: deque[tuple[str, list[Ride]]] = deque((line, []) for line in first)
    seen = set(first)
    while queue:
        line, rides = queue.popleft()
        stations = metro.stops[line]
        if goal in stations:
            return [*rides, Ride(line, goal)]
        for station in stations:
            for other in metro.lines_at[station]:
                if other not in seen:
                    seen.add(other)
                    queue.append((other, [*rides, Ride(line, station)]))
    return None


def directions(metro: Metro, start: str, goal: str) -> str:
    rides = search(metro, start, goal)
    if rides is None:
        return f"no way to {goal}"
    return ", ".join(f"{ride.line} to {ride.exit}" for ride in rides)


def run(size: int) -> str:
    metro = make_metro()
    stations = list(metro.lines_at)
    trips = []
    for n in range(size):
        start = stations[n * 37 % len(stations)]
        goal = stations[(n * n + 101) % len(stations)]
        trips.append(f"from {start}: {directions(metro, start, goal)}")
    return "\n".join(trips)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
