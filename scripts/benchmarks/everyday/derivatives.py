import sys
from dataclasses import dataclass


@dataclass
class Sum:
    left: object
    right: object


@dataclass
class Product:
    left: object
    right: object


@dataclass
class Power:
    base: object
    exponent: int


def formula(seed, depth):
    if depth == 0:
        return seed % 7 if seed % 3 == 0 else "x"
    left = formula((seed * 31 + 7) % 1009, depth - 1)
    if seed % 5 == 0:
        return Power(left, 2 + seed % 3)
    if seed % 5 in (1, 2):
        return Product(left, formula((seed * 17 + 3) % 1009, depth - 1))
    return Sum(left, formula((seed * 13 + 5) % 1009, depth - 1))


def derive(term):
    match term:
        case Sum(a, b):
            return Sum(derive(a), derive(b))
        case Product(a, b):
            return Sum(Product(derive(a), b), Product(a, derive(b)))
        case Power(base, n):
            return Product(Product(n, Power(base, n - 1)), derive(base))
    return 1 if term == "x" else 0


def simplify(term):
    match term:
        case Sum(a, b):
            match simplify(a), simplify(b):
                case int(m), int(n):
                    return m + n
                case (0, other) | (other, 0):
                    return other
                case left, right:
                    return Sum(left, right)
        case Product(a, b):
            match simplify(a), simplify(b):
                case int(m), int(n):
                    return m * n
                case (0, _) | (_, 0):
                    return 0
                case (1, other) | (other, 1):
                    return other
                case left, right:
                    return Product(left, right)
        case Power(base, n):
            return simplify(base) if n == 1 else Power(simplify(base), n)
    return term


def show(term):
    match term:
        case Sum(a, b):
            return f"({show(a)} + {show(b)})"
        case Product(a, b):
            return f"{show(a)} * {show(b)}"
        case Power(base, n):
            return f"({show(base)})^{n}"
    return str(term)


def run(size):
    return "\n".join(show(simplify(derive(formula(n, 4)))) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
