import sys
from dataclasses import dataclass


@dataclass
class Label:
    text: str

    def measure(self):
        return len(self.text), 1

    def place(self, x, y):
        return [(self.text, x, y)]


@dataclass
class Padded:
    margin: int
    inner: object

    def measure(self):
        width, height = self.inner.measure()
        return width + 2 * self.margin, height + 2 * self.margin

    def place(self, x, y):
        return self.inner.place(x + self.margin, y + self.margin)


@dataclass
class Row:
    children: list

    def measure(self):
        widths, heights = zip(*(child.measure() for child in self.children), strict=False)
        return sum(widths), max(heights)

    def place(self, x, y):
        placed = []
        for child in self.children:
            placed += child.place(x, y)
            x += child.measure()[0]
        return placed


@dataclass
class Column:
    children: list

    def measure(self):
        widths, heights = zip(*(child.measure() for child in self.children), strict=False)
        return max(widths), sum(heights)

    def place(self, x, y):
        placed = []
        for child in self.children:
            placed += child.place(x, y)
            y += child.measure()[1]
        return placed


def build(seed, depth):
    if depth == 0:
        return Label(f"item {seed % 1000}")
    children = [build(seed * 3 + i + depth, depth - 1) for i in range(2 + seed % 2)]
    if seed % 3 == 0:
        return Row(children)
    if seed % 3 == 1:
        return Column(children)
    return Padded(1 + depth % 2, Row(children))


def run(size):
    screen = Column([build(n, 4) for n in range(size)])
    width, height = screen.measure()
    visible = [f"{text}@{x},{y}" for text, x, y in screen.place(0, 0) if x < 80]
    return f"{width}x{height}: {' '.join(visible)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
