import math
import sys
from dataclasses import dataclass, field


@dataclass
class Turtle:
    x: float = 0.0
    y: float = 0.0
    heading: int = 0
    down: bool = False
    marks: list = field(default_factory=list)


def parse(words):
    orders = []
    for word in words:
        match word:
            case "]":
                break
            case "forward":
                orders.append(("forward", float(next(words))))
            case "turn":
                orders.append(("turn", int(next(words))))
            case "pen":
                orders.append(("pen", next(words) == "down"))
            case "repeat":
                times = int(next(words))
                if next(words) != "[":
                    raise ValueError("[ expected")
                orders.append(("repeat", times, parse(words)))
            case _:
                raise ValueError(f"unknown word {word}")
    return orders


def obey(turtle, orders):
    for order in orders:
        match order:
            case ("forward", length):
                angle = turtle.heading * math.pi / 180
                turtle.x += length * math.cos(angle)
                turtle.y += length * math.sin(angle)
                if turtle.down:
                    turtle.marks.append((turtle.x, turtle.y))
            case ("turn", angle):
                turtle.heading = (turtle.heading + angle) % 360
            case ("pen", down):
                turtle.down = down
            case ("repeat", times, body):
                for _ in range(times):
                    obey(turtle, body)


def extent(values):
    return f"{max(values) - min(values):.2f}"


def run(size):
    figures = []
    for n in range(size):
        petal = f"repeat {3 + n % 4} [ forward {5 + n % 9} turn {40 + n * 7 % 90} ]"
        figures.append(f"pen down repeat 6 [ {petal} turn 60 ] pen up forward {20 + n % 13}")
    turtle = Turtle()
    obey(turtle, parse(iter("\n".join(figures).split())))
    xs, ys = zip(*turtle.marks, strict=False)
    return f"{len(xs)} marks within {extent(xs)} by {extent(ys)}, heading {turtle.heading}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
