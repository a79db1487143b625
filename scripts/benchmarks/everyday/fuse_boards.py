"""Model house wiring as trees to find which fuses blow at each hour and what stays powered."""

import sys
from dataclasses import dataclass

APPLIANCES = [
    ("kettle", 2000),
    ("lamp", 40),
    ("fridge", 150),
    ("heater", 1500),
    ("television", 120),
    ("washer", 2200),
    ("router", 15),
]
HOURS = [3, 7, 13, 19]


@dataclass
class Draw:
    watts: int
    blown: list[str]


@dataclass
class Appliance:
    name: str
    watts: int

    def draw(self, hour: int) -> Draw:
        return Draw(self.watts, [])

    def installed(self) -> int:
        return self.watts


@dataclass
class Timed:
    on: int
    off: int
    inner: "Wiring"

    def draw(self, hour: int) -> Draw:
        return self.inner.draw(hour) if self.on <= hour < self.off else Draw(0, [])

    def installed(self) -> int:
        return self.inner.installed()


@dataclass
class Fuse:
    label: str
    amps: int
    branches: list["Wiring"]

    def draw(self, hour: int) -> Draw:
        draws = [branch.draw(hour) for branch in self.branches]
        watts = sum(d.watts for d in draws)
        blown = [label for d in draws for label in d.blown]
        if watts > self.amps * 230:
            return Draw(0, [*blown, self.label])
        return Draw(watts, blown)

    def installed(self) -> int:
        return sum(branch.installed() for branch in self.branches)


Wiring = Appliance | Timed | Fuse


def wiring(label: str, seed: int, depth: int) -> Wiring:
    if depth == 0:
        name, watts = APPLIANCES[seed % 7]
        appliance = Appliance(name, watts)
        return Timed(seed % 17, seed % 17 + 6, appliance) if watts > 1000 else appliance
    branches = [
        wiring(f"{label}.{k + 1}", (seed * 31 + k * 17 + 5) % 1009, depth - 1)
        for k in range(2 + seed % 3)
    ]
    return Fuse(label, [16, 25, 40][depth - 1], branches)


def report(n: int) -> str:
    house = wiring("F", n, 3)
    states = []
    for hour in HOURS:
        now = house.draw(hour)
        states.append(" !".join([f"{hour}h {now.watts} W", *now.blown]))
    return f"house {n + 1}, {house.installed()} W installed: {', '.join(states)}"


def run(size: int) -> str:
    return "\n".join(report(n) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
