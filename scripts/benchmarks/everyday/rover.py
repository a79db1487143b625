import sys
from collections import Counter
from dataclasses import dataclass, field
from typing import NamedTuple

RIGHT_OF = {"north": "east", "east": "south", "south": "west", "west": "north"}


class Point(NamedTuple):
    x: int
    y: int


def ahead(place, heading):
    match heading:
        case "north":
            return Point(place.x, (place.y - 1) % 40)
        case "east":
            return Point((place.x + 1) % 40, place.y)
        case "south":
            return Point(place.x, (place.y + 1) % 40)
        case "west":
            return Point((place.x - 1) % 40, place.y)


@dataclass
class Rover:
    place: Point
    heading: str
    visited: set = field(default_factory=set)
    bumps: Counter = field(default_factory=Counter)

    def obey(self, order, rocks):
        if order == "R":
            self.heading = RIGHT_OF[self.heading]
        elif order == "U":
            self.heading = RIGHT_OF[RIGHT_OF[self.heading]]
        elif (target := ahead(self.place, self.heading)) in rocks:
            self.bumps[self.heading] += 1
        else:
            self.place = target
            self.visited.add(target)


def run(size):
    rocks = {Point(n * 7 % 40, n * n // 3 % 40) for n in range(1, 150)}
    orders = ["FFFRFFFFUFFRF"[(n * n // 17 + n) % 13] for n in range(size)]
    rover = Rover(Point(0, 0), "east")
    for order in orders:
        rover.obey(order, rocks)
    bumps = "/".join(str(rover.bumps[heading]) for heading in RIGHT_OF)
    return f"at {rover.place.x},{rover.place.y} after {len(rover.visited)} places; bumps {bumps}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
