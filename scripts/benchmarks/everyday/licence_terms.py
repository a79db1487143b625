"""Parse licence expressions like "MIT OR (GPL AND Zlib)" and pick the most permissive option."""

import sys
from collections import Counter, deque
from dataclasses import dataclass

BURDENS = {"MIT": 1, "Zlib": 1, "BSD": 2, "Apache": 3, "MPL": 8, "GPL": 40, "AGPL": 90}
NAMES = list(BURDENS)


@dataclass
class Both:
    left: "Terms"
    right: "Terms"


@dataclass
class Either:
    left: "Terms"
    right: "Terms"


Terms = str | Both | Either


def expression(n: int, depth: int) -> str:
    if depth == 0:
        return "Custom" if n % 53 == 0 else NAMES[n % 7]
    left = expression(n * 3 + 1, depth - 1)
    right = expression(n // 2 + 5, n % depth)
    if n % 3 == 0:
        return f"{left} AND {right}"
    return f"({left} OR {right})" if n % 3 == 1 else f"{left} OR {right}"


def single(tokens: deque[str]) -> Terms:
    if not tokens:
        raise ValueError("ends too soon")
    token = tokens.popleft()
    if token == "(":
        terms = either(tokens)
        if not tokens or tokens.popleft() != ")":
            raise ValueError("bracket left open")
        return terms
    if token not in BURDENS:
        raise ValueError(f"unknown licence {token}")
    return token


def both(tokens: deque[str]) -> Terms:
    left = single(tokens)
    if tokens and tokens[0] == "AND":
        tokens.popleft()
        return Both(left, both(tokens))
    return left


def either(tokens: deque[str]) -> Terms:
    left = both(tokens)
    if tokens and tokens[0] == "OR":
        tokens.popleft()
        return Either(left, either(tokens))
    return left


def parse(text: str) -> Terms:
    tokens = deque(text.replace("(", "( ").replace(")", " )").split())
    terms = either(tokens)
    if tokens:
        raise ValueError(f"unexpected {tokens[0]}")
    return terms


def mildest(terms: Terms) -> set[str]:
    match terms:
        case Both(left, right):
            return mildest(left) | mildest(right)
        case Either(left, right):
            return min(mildest(left), mildest(right), key=lambda s: sum(BURDENS[x] for x in s))
        case name:
            return {name}


def verdict(text: str) -> str:
    try:
        return " + ".join(sorted(mildest(parse(text))))
    except ValueError as error:
        return str(error)


def run(size: int) -> str:
    verdicts = Counter(verdict(expression(n, n % 5)) for n in range(size))
    return "\n".join(f"{text}: {count} packages" for text, count in verdicts.items())


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
