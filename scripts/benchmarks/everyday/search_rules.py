import sys
from collections import deque


def accept(tokens, word):
    if tokens and tokens[0] == word:
        tokens.popleft()
        return True
    return False


def single(tokens):
    if accept(tokens, "not"):
        return ("not", single(tokens))
    if accept(tokens, "("):
        rule = alternatives(tokens)
        if not accept(tokens, ")"):
            raise ValueError("a bracket is open")
        return rule
    if len(tokens) < 3:
        raise ValueError("the rule ends early")
    field, operator, limit = tokens.popleft(), tokens.popleft(), tokens.popleft()
    return (operator, field, int(limit))


def conditions(tokens):
    left = single(tokens)
    return ("and", left, conditions(tokens)) if accept(tokens, "and") else left


def alternatives(tokens):
    left = conditions(tokens)
    return ("or", left, alternatives(tokens)) if accept(tokens, "or") else left


def holds(rule, row):
    match rule:
        case ("<", field, limit):
            return row[field] < limit
        case (">", field, limit):
            return row[field] > limit
        case ("=", field, limit):
            return row[field] == limit
        case ("not", inner):
            return not holds(inner, row)
        case ("and", left, right):
            return holds(left, row) and holds(right, row)
        case ("or", left, right):
            return holds(left, row) or holds(right, row)


def run(size):
    rows = [{"price": n * 37 % 100, "stock": n % 6, "stars": n * 3 % 5 + 1} for n in range(40)]
    counts = []
    for n in range(size):
        wanted = f"( price < {n * 13 % 100} or stars > {n % 5} )"
        rule = alternatives(deque(f"{wanted} and not stock = {n % 6} or price = 74".split()))
        counts.append(sum(holds(rule, row) for row in rows))
    return " ".join(map(str, counts))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
