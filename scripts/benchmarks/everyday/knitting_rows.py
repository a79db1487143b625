"""Interpret knitting patterns with nested repeats, and draw the resulting chart."""

import sys
from collections import deque
from dataclasses import dataclass

# For each stitch: loops taken from the left needle, loops added to the right, and its symbol.
STITCHES = {
    "k": (1, 1, "|"),
    "p": (1, 1, "-"),
    "yo": (0, 1, "o"),
    "dec": (2, 1, "/"),
    "inc": (1, 2, "V"),
}


@dataclass
class Repeat:
    steps: list
    times: int


@dataclass
class Needles:
    left: int
    right: int = 0
    chart: str = ""


def row_text(n):
    if n % 3 == 0:
        return f"k 2 ( yo dec ( k p ) 2 ) {3 + n % 5} inc"
    if n % 3 == 1:
        return f"( p 3 k ) {5 + n % 7}"
    return f"dec ( ( k 2 p ) 2 yo dec ) {2 + n % 4}"


def parse(tokens):
    steps = []
    while tokens and (token := tokens.popleft()) != ")":
        if token == "(":
            inner = parse(tokens)
            steps.append(Repeat(inner, int(tokens.popleft())))
        elif tokens and tokens[0].isdigit():
            steps.append(Repeat([token], int(tokens.popleft())))
        else:
            steps.append(token)
    return steps


def knit(needles, step):
    if isinstance(step, Repeat):
        for _ in range(step.times):
            for inner in step.steps:
                knit(needles, inner)
    else:
        takes, gives, sign = STITCHES[step]
        if takes <= needles.left:
            needles.left -= takes
            needles.right += gives
            needles.chart += sign


def run(size):
    pattern = "\n".join(row_text(n) for n in range(size))
    count = 48
    rows = []
    for line in pattern.splitlines():
        needles = Needles(count)
        for step in parse(deque(line.split())):
            knit(needles, step)
        knit(needles, Repeat(["k"], needles.left))
        count = needles.right
        rows.append(f"{needles.chart} {count}")
    return "\n".join(reversed(rows))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
