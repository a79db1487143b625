import math
import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Point:
    x: float
    y: float


def sample(n):
    angle = n * 2.4
    radius = n * 7919 % 100 / 30
    return Point(n % 3 * 4 + radius * math.cos(angle), n % 2 * 5 + radius * math.sin(angle))


def squared_distance(a, b):
    dx = a.x - b.x
    dy = a.y - b.y
    return dx * dx + dy * dy


def middle(points):
    count = len(points)
    return Point(sum(point.x for point in points) / count, sum(point.y for point in points) / count)


def gather(points, centres):
    groups = defaultdict(list)
    for point in points:
        nearest = min(range(len(centres)), key=lambda i: squared_distance(point, centres[i]))
        groups[nearest].append(point)
    return groups.values()


def run(size):
    points = [sample(n) for n in range(size)]
    centres = points[:5]
    for _ in range(6):
        centres = [middle(group) for group in gather(points, centres)]
    lines = []
    for group in gather(points, centres):
        centre = middle(group)
        lines.append(f"{len(group)} round {centre.x:.3f} {centre.y:.3f}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
