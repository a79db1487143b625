import math
import sys
from dataclasses import dataclass


@dataclass
class Point:
    x: float
    y: float


@dataclass
class Split:
    low: "Split | None"
    shop: Point
    high: "Split | None"


def coordinate(point, depth):
    return point.x if depth % 2 == 0 else point.y


def build(points, depth):
    if not points:
        return None
    points = sorted(points, key=lambda point: coordinate(point, depth))
    middle = len(points) // 2
    low = build(points[:middle], depth + 1)
    high = build(points[middle + 1 :], depth + 1)
    return Split(low, points[middle], high)


def distance(a, b):
    dx, dy = a.x - b.x, a.y - b.y
    return math.sqrt(dx * dx + dy * dy)


def nearest(tree, home, depth, best):
    if tree is None:
        return best
    gap = coordinate(home, depth) - coordinate(tree.shop, depth)
    near, far = (tree.low, tree.high) if gap < 0 else (tree.high, tree.low)
    found = nearest(near, home, depth + 1, min(best, distance(home, tree.shop)))
    return nearest(far, home, depth + 1, found) if abs(gap) < found else found


def scatter(count, seed):
    return [
        Point((n + seed) * 7919 % 1009 / 10, (n * n + seed) * 613 % 997 / 10) for n in range(count)
    ]


def run(size):
    shops = build(scatter(size, 1), 0)
    ways = [nearest(shops, home, 0, 1000.0) for home in scatter(size * 2, 500)]
    remote = sum(way > 5 for way in ways)
    return f"mean {sum(ways) / len(ways):.3f} km, worst {max(ways):.3f} km, {remote} remote"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
