"""Validate orders through several functions that return results."""


def positive(n: int) -> int:
    if n <= 0:
        raise ValueError("not positive")
    return n


def below(n: int, limit: int) -> int:
    if n >= limit:
        raise ValueError("too large")
    return n


def total(count: int, price: int) -> int:
    count = below(positive(count), 95)
    return below(count * positive(price), 40000) + 5


def run(n: int) -> str:
    result = 0
    for i in range(n):
        try:
            result += total(i % 97, i % 431)
        except ValueError as error:
            result += len(str(error))
    return str(result)
