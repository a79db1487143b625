import math
import sys
from dataclasses import dataclass
from itertools import pairwise


@dataclass
class Point:
    x: float
    y: float


def survey(size):
    return [
        Point(
            t + 3 * math.cos(t / 5),
            40 * math.sin(t / 37) + 6 * math.sin(t / 4.3) + math.sin(t * 1.3),
        )
        for t in range(size)
    ]


def distance(a, b):
    return math.hypot(b.x - a.x, b.y - a.y)


def offset(point, a, b):
    return abs((b.x - a.x) * (a.y - point.y) - (a.x - point.x) * (b.y - a.y)) / distance(a, b)


def thin(points, tolerance):
    if len(points) < 3:
        return points
    first, last = points[0], points[-1]
    offsets = [offset(point, first, last) for point in points]
    index, widest = max(enumerate(offsets), key=lambda pair: pair[1])
    if widest <= tolerance:
        return [first, last]
    return thin(points[: index + 1], tolerance) + thin(points[index:], tolerance)[1:]


def total_length(points):
    return sum(distance(a, b) for a, b in pairwise(points))


def run(size):
    coast = survey(size)
    lines = []
    for tolerance in (0.5, 2.0, 10.0):
        kept = thin(coast, tolerance)
        lines.append(f"within {tolerance:.1f}: {len(kept)} points, {total_length(kept):.2f} km")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
