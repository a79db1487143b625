import math
import sys
from collections import Counter
from dataclasses import dataclass
from itertools import groupby


@dataclass
class Mode:
    name: str
    speed: float
    spread: float


MODES = [
    Mode("rest", 0.0, 1.0),
    Mode("walk", 5.0, 2.0),
    Mode("bike", 18.0, 5.0),
    Mode("bus", 35.0, 12.0),
]


def fit(mode, reading):
    distance = (reading - mode.speed) / mode.spread
    return -0.5 * distance * distance - math.log(mode.spread)


def switching(origin, target):
    return -0.1 if origin == target else -3.5


def advance(modes, scores, reading):
    next_scores, origins = [], []
    for target, mode in enumerate(modes):
        best, origin = max((score + switching(i, target), i) for i, score in enumerate(scores))
        next_scores.append(best + fit(mode, reading))
        origins.append(origin)
    return next_scores, origins


def likeliest(modes, readings):
    scores = [fit(mode, readings[0]) for mode in modes]
    trail = []
    for reading in readings[1:]:
        scores, origins = advance(modes, scores, reading)
        trail.append(origins)
    path = [scores.index(max(scores))]
    for origins in reversed(trail):
        path.append(origins[path[-1]])
    return [modes[index].name for index in reversed(path)]


def run(size):
    paces = [0.3, 4.5, 33.0, 5.5, 17.0]
    readings = [paces[n // 23 % 5] * (0.5 + n * 7919 % 100 / 100) for n in range(size)]
    path = likeliest(MODES, readings)
    shares = ", ".join(f"{name} {count}" for name, count in Counter(path).items())
    return f"{shares}: {'>'.join(name for name, _ in groupby(path))}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
