"""Parse GraphQL-style queries, and estimate their cost by the number of values returned."""

import re
import sys
from collections import deque
from dataclasses import dataclass

NAMES = ["author", "posts", "comments", "tags", "friends", "albums", "likes"]
TOKEN = re.compile(r"\w+|[{}():]")


@dataclass
class Field:
    name: str
    arguments: dict[str, int]
    children: list["Field"]


def selection_text(n: int, depth: int) -> str:
    fields = []
    for k in range(n, n + 1 + n % 3):
        name = NAMES[k % 7]
        if depth == 0 or k % 4 == 0:
            fields.append(name)
        elif k % 4 == 1:
            fields.append(f"{name} {selection_text(k * 3 + 1, depth - 1)}")
        else:
            inner = selection_text(k * 5 + 2, depth - 1)
            fields.append(f"{name}(first: {2 + k % 19}, skip: {k % 5}) {inner}")
    return f"{{ id {' '.join(fields)} }}"


def query_text(n: int) -> str:
    text = selection_text(n, 3)
    if n % 13 == 5:
        return text.removesuffix("}")
    return text.replace("skip:", "skip") if n % 13 == 9 else text


def accept(tokens: deque[str], wanted: str) -> bool:
    if tokens and tokens[0] == wanted:
        tokens.popleft()
        return True
    return False


def arguments(tokens: deque[str]) -> dict[str, int]:
    found = {}
    while not accept(tokens, ")"):
        if len(tokens) < 3 or tokens[1] != ":" or not tokens[2].isdigit():
            raise ValueError("an argument needs a name, a colon and a number")
        name, _, value = tokens.popleft(), tokens.popleft(), tokens.popleft()
        found[name] = int(value)
    return found


def field(name: str, tokens: deque[str]) -> Field:
    given = arguments(tokens) if accept(tokens, "(") else {}
    children = selection(tokens) if accept(tokens, "{") else []
    return Field(name, given, children)


def selection(tokens: deque[str]) -> list[Field]:
    fields = []
    while not accept(tokens, "}"):
        if not tokens:
            raise ValueError("a brace is not closed")
        name = tokens.popleft()
        if not name.isalpha():
            raise ValueError(f"unexpected {name}")
        fields.append(field(name, tokens))
    return fields


def cost(field: Field) -> int:
    return field.arguments.get("first", 1) * (1 + sum(map(cost, field.children)))


def verdict(text: str) -> str:
    tokens = deque(TOKEN.findall(text))
    try:
        query = field("query", tokens)
    except ValueError as reason:
        return f"refused: {reason}"
    if tokens:
        return "refused: text behind the query"
    return f"costs {cost(query)}, most of it for {max(query.children, key=cost).name}"


def run(size: int) -> str:
    return "\n".join(f"{n}: {verdict(query_text(n))}" for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
