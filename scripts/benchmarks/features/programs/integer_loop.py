"""Compute digit sums and greatest common divisors of numbers from a list."""


def digit_sum(n: int) -> int:
    total = 0
    while n:
        total += n % 10
        n //= 10
    return total


def gcd(a: int, b: int) -> int:
    while b:
        a, b = b, a % b
    return a


def run(n: int) -> str:
    numbers = [i * 7919 + 13 for i in range(1, n)]
    return str(sum(digit_sum(x) * gcd(x, 5040) for x in numbers))
