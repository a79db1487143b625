import re
import sys
from collections import Counter, deque

WEIGHTS = {
    "H": 1.008,
    "C": 12.011,
    "N": 14.007,
    "O": 15.999,
    "Na": 22.99,
    "Mg": 24.305,
    "S": 32.06,
    "K": 39.098,
    "Ca": 40.078,
    "Fe": 55.845,
}
TOKEN = re.compile(r"[A-Z][a-z]?|\d+|[()]")


def formula(n):
    metal = ["Na", "Ca", "Fe2", "K4", "Mg", "Xy"][n % 6]
    ion = ["OH", "SO4", "NO3", "Fe(CN)6", f"CH3(CH2){n % 17 + 2}COO"][n % 5]
    close = "" if n % 23 == 22 else ")"
    return f"{metal}({ion}{close}{n % 3 + 2}(H2O){n % 7 + 2}"


def multiplier(tokens):
    return int(tokens.popleft()) if tokens and tokens[0].isdigit() else 1


def group(tokens):
    atoms = Counter()
    while tokens and tokens[0] != ")":
        token = tokens.popleft()
        if token == "(":
            inner = group(tokens)
            if not tokens:
                raise ValueError("a bracket is not closed")
            tokens.popleft()
            times = multiplier(tokens)
            for symbol, count in inner.items():
                atoms[symbol] += count * times
        else:
            atoms[token] += multiplier(tokens)
    return atoms


def describe(text):
    tokens = deque(TOKEN.findall(text))
    counts = sorted(group(tokens).items())
    if tokens:
        raise ValueError("a bracket is not opened")
    mass = 0.0
    for symbol, count in counts:
        if symbol not in WEIGHTS:
            raise ValueError(f"no element {symbol}")
        mass += WEIGHTS[symbol] * count
    flat = "".join(f"{symbol}{count}" for symbol, count in counts)
    return f"{flat}, {mass:.3f} g/mol"


def run(size):
    lines = []
    for n in range(size):
        text = formula(n)
        try:
            lines.append(f"{text} = {describe(text)}")
        except ValueError as reason:
            lines.append(f"{text}: {reason}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
