import math
import sys
from collections import Counter
from dataclasses import dataclass
from itertools import groupby


@dataclass
class Activity:
    name: str
    pulse: float
    spread: float

    def fit(self, pulse):
        z = (pulse - self.pulse) / self.spread
        return -0.5 * z * z - math.log(self.spread)


@dataclass
class Guess:
    score: float
    name: str
    before: "Guess | None" = None

    def reach(self, activity):
        return self.score + math.log(0.91 if self.name == activity.name else 0.03)


def pulses(size):
    return [100 + 50 * math.sin(t / 23) + 14 * math.sin(t * 1.7) for t in range(size)]


def advance(guesses, activities, pulse):
    advanced = []
    for activity in activities:
        best = max(guesses, key=lambda guess: guess.reach(activity))
        advanced.append(Guess(best.reach(activity) + activity.fit(pulse), activity.name, best))
    return advanced


def path_to(guess):
    path = []
    while guess:
        path.append(guess.name)
        guess = guess.before
    return path[::-1]


def run(size):
    activities = [
        Activity("sleep", 55.0, 8.0),
        Activity("sit", 75.0, 10.0),
        Activity("walk", 105.0, 14.0),
        Activity("run", 145.0, 18.0),
    ]
    first, *later = pulses(size)
    guesses = [Guess(activity.fit(first), activity.name) for activity in activities]
    for pulse in later:
        guesses = advance(guesses, activities, pulse)
    best = max(guesses, key=lambda guess: guess.score)
    path = path_to(best)
    minutes = ", ".join(f"{name} {count}" for name, count in Counter(path).items())
    return f"{best.score:.3f}; {minutes}; {'>'.join(name for name, _ in groupby(path))}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
