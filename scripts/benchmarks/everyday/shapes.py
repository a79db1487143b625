import math
import sys
from abc import ABC, abstractmethod
from dataclasses import dataclass


class Shape(ABC):
    @abstractmethod
    def area(self): ...

    @abstractmethod
    def name(self): ...

    def label(self):
        return f"{self.name()} of {self.area():.1f}"


@dataclass
class Rectangle(Shape):
    width: float
    height: float

    def area(self):
        return self.width * self.height

    def name(self):
        return "square" if self.width == self.height else "rectangle"


@dataclass
class Circle(Shape):
    radius: float

    def area(self):
        return math.pi * self.radius * self.radius

    def name(self):
        return "circle"


def run(size):
    shapes = [
        *[Rectangle(float(n % 9 + 1), float(n * n % 7 + 1)) for n in range(size)],
        *[Circle(float(n % 5 + 1)) for n in range(size)],
    ]
    total = sum(shape.area() for shape in shapes)
    return f"{total:.2f} {', '.join(shape.label() for shape in shapes if shape.area() > 20)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
