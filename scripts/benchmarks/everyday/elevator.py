import sys
from dataclasses import dataclass, field


@dataclass
class Rider:
    called: int
    start: int
    goal: int


@dataclass
class Lift:
    floor: int = 0
    direction: int = 1
    waiting: list = field(default_factory=list)
    inside: list = field(default_factory=list)
    trips: list = field(default_factory=list)

    def arrive(self, time):
        if time % 3 == 0:
            start = time * 7919 % 101 % 12
            self.waiting.append(Rider(time, start, (start + 1 + time * 31 % 11) % 12))

    def unload(self, time):
        self.trips += [time - rider.called for rider in self.inside if rider.goal == self.floor]
        self.inside = [rider for rider in self.inside if rider.goal != self.floor]

    def load(self):
        here = [rider for rider in self.waiting if rider.start == self.floor]
        elsewhere = [rider for rider in self.waiting if rider.start != self.floor]
        room = 6 - len(self.inside)
        self.inside += here[:room]
        self.waiting = elsewhere + here[room:]

    def move(self):
        goals = [rider.goal for rider in self.inside] + [rider.start for rider in self.waiting]
        if any((goal - self.floor) * self.direction > 0 for goal in goals):
            self.floor += self.direction
        else:
            self.direction = -self.direction


def run(size):
    lift = Lift()
    for time in range(size):
        lift.arrive(time)
        lift.unload(time)
        lift.load()
        lift.move()
    trips = f"{len(lift.trips)} trips in {sum(lift.trips)} ticks"
    slowest = max(lift.trips, default=0)
    return f"{trips}, slowest {slowest}; {len(lift.waiting)} wait, lift at {lift.floor}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
