import sys
from dataclasses import dataclass


@dataclass
class Number:
    value: int


@dataclass
class Negative:
    inner: "Expr"


@dataclass
class Binary:
    operator: str
    left: "Expr"
    right: "Expr"


Expr = Number | Negative | Binary


class Parser:
    def __init__(self, text):
        self.tokens = text.replace("(", "( ").replace(")", " )").split()
        self.position = 0

    def peek(self):
        return self.tokens[self.position] if self.position < len(self.tokens) else None

    def next(self):
        token = self.peek()
        self.position += 1
        return token

    def sum(self):
        left = self.product()
        while self.peek() in ("+", "-"):
            left = Binary(self.next(), left, self.product())
        return left

    def product(self):
        left = self.factor()
        while self.peek() in ("*", "/"):
            left = Binary(self.next(), left, self.factor())
        return left

    def factor(self):
        token = self.next()
        if token == "-":
            return Negative(self.factor())
        if token == "(":
            inner = self.sum()
            self.next()
            return inner
        return Number(int(token))


def value(expr):
    match expr:
        case Number(n):
            return n
        case Negative(inner):
            return -value(inner)
        case Binary("+", left, right):
            return value(left) + value(right)
        case Binary("-", left, right):
            return value(left) - value(right)
        case Binary("*", left, right):
            return value(left) * value(right)
        case Binary(_, left, right):
            return value(left) // value(right)


def run(size):
    texts = [f"({n} + 3) * {n % 7 + 1} - (8 - -{n % 5}) / 2 * (1 + 2 * 3)" for n in range(size)]
    return sum(value(Parser(text).sum()) for text in texts)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
