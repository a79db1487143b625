import sys
from dataclasses import dataclass


class UnitError(Exception):
    pass


@dataclass
class Operation:
    sign: str
    left: "Operation | str"
    right: "Operation | str"


@dataclass
class Powers:
    metres: int
    seconds: int

    def __str__(self):
        return f"m^{self.metres} s^{self.seconds}"


def formula(seed, depth):
    if depth == 0:
        return ["length", "time", "speed", "area", "gravity"][seed % 5]
    left = formula((seed * 31 + 7) % 1009, depth - 1)
    right = formula((seed * 17 + 3) % 1009, depth - 1)
    kind = seed % 23
    if kind == 0:
        return Operation("+", left, right)
    if kind <= 3:
        return Operation("+", left, Operation("/", Operation("*", left, right), right))
    return Operation("*" if kind % 2 == 0 else "/", left, right)


def check(node, known):
    if isinstance(node, str):
        if node not in known:
            raise UnitError(f"unknown: {node}")
        return known[node]
    a, b = check(node.left, known), check(node.right, known)
    if node.sign == "*":
        return Powers(a.metres + b.metres, a.seconds + b.seconds)
    if node.sign == "/":
        return Powers(a.metres - b.metres, a.seconds - b.seconds)
    if a != b:
        raise UnitError(f"cannot add {a} and {b}")
    return a


def run(size):
    known = {
        "length": Powers(1, 0),
        "time": Powers(0, 1),
        "speed": Powers(1, -1),
        "area": Powers(2, 0),
        "gravity": Powers(1, -2),
    }
    verdicts = []
    for n in range(size):
        try:
            verdicts.append(str(check(formula(n, 4), known)))
        except UnitError as reason:
            verdicts.append(str(reason))
    return "\n".join(verdicts)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
