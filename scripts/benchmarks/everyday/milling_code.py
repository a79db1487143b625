"""Interpret G-code for a milling machine, and report each tool's cut length and the total time."""

import math
import sys
from collections import defaultdict
from dataclasses import dataclass, field

RAPID_FEED = 5000.0

Point = tuple[float, float, float]


@dataclass
class Machine:
    position: Point = (0.0, 0.0, 0.0)
    relative: bool = False
    feed: float = 100.0
    tool: int = 0
    minutes: float = 0.0
    cuts: dict[int, float] = field(default_factory=lambda: defaultdict(float))

    def target(self, values: dict[str, float]) -> Point:
        x, y, z = self.position
        if self.relative:
            return x + values.get("X", 0.0), y + values.get("Y", 0.0), z + values.get("Z", 0.0)
        return values.get("X", x), values.get("Y", y), values.get("Z", z)

    def execute(self, words: list[str]) -> None:
        values = {word[0]: float(word[1:]) for word in words[1:]}
        match words[0]:
            case "G0":
                goal = self.target(values)
                self.minutes += math.dist(self.position, goal) / RAPID_FEED
                self.position = goal
            case "G1":
                goal = self.target(values)
                length = math.dist(self.position, goal)
                self.feed = values.get("F", self.feed)
                self.cuts[self.tool] += length
                self.minutes += length / self.feed
                self.position = goal
            case "G4":
                self.minutes += values["P"] / 60
            case "G90":
                self.relative = False
            case "G91":
                self.relative = True
            case code if code.startswith("T"):
                self.tool = int(code[1:])
            case code:
                raise ValueError(f"unknown code {code}")


def pocket(n: int) -> str:
    side = f"{5 + n * 7 % 30}.5"
    return f"""\
T{1 + n // 4 % 5} ; pocket {n}
G90
G0 X{n * 37 % 400} Y{n * n % 300} Z5
G1 Z-{1 + n % 3}.25 F120
G91 ; around the edge
G1 X{side} F{400 + n % 4 * 100}
G1 Y{side}
G1 X-{side} Y-{side}
G4 P{n % 3}
G0 Z10"""


def run(size: int) -> str:
    program = "\n".join(pocket(n) for n in range(size))
    machine = Machine()
    for line in program.splitlines():
        if words := line.split(";")[0].split():
            machine.execute(words)
    lines = [f"tool {tool} cuts {length:.1f} mm" for tool, length in machine.cuts.items()]
    return "\n".join([*lines, f"{machine.minutes:.2f} minutes"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
