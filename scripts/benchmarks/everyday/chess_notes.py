"""Parse annotated chess games with comments and nested variations, and print the main lines."""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass

MOVES = ["e4", "Nf3", "Bb5", "O-O", "exd5", "Qxd8+", "Rae1", "c6", "Nbd7", "h3", "Bxf7+"]
REMARKS = ["the only move", "White is better (but not by much)", "a new idea"]
TOKEN = re.compile(r"\{[^}]*\}|[()]|[^\s(){]+")


@dataclass
class Move:
    text: str


@dataclass
class Comment:
    text: str


@dataclass
class Variation:
    items: list["Item"]


Item = Move | Comment | Variation


def write_line(seed: int, length: int) -> str:
    pieces = []
    for k in range(length):
        n = seed * 31 + k * k * 7 + k
        pieces.append(f"{k // 2 + 1}. {MOVES[n % 11]}" if k % 2 == 0 else MOVES[n % 11])
        if n % 9 == 0 and length > 2:
            pieces.append(f"({write_line(n % 1000, length // 4)})")
        elif n % 9 == 4:
            pieces.append(f"{{{REMARKS[k % 3]}}}")
    return " ".join(pieces)


def parse(tokens: Iterator[str]) -> list[Item]:
    """Return the items up to the bracket that closes the variation."""
    items: list[Item] = []
    for token in tokens:
        if token == ")":
            break
        if token == "(":
            items.append(Variation(parse(tokens)))
        elif token.startswith("{"):
            items.append(Comment(token[1:-1]))
        elif not token.endswith("."):
            items.append(Move(token))
    return items


def depth(item: Item) -> int:
    if isinstance(item, Variation):
        return 1 + max(map(depth, item.items), default=0)
    return 0


def comment_words(item: Item) -> int:
    if isinstance(item, Comment):
        return len(item.text.split())
    if isinstance(item, Variation):
        return sum(map(comment_words, item.items))
    return 0


def describe(text: str) -> str:
    items = parse(iter(TOKEN.findall(text)))
    played = [item.text for item in items if isinstance(item, Move)]
    captures = sum("x" in move for move in played)
    deepest = max(map(depth, items), default=0)
    words = sum(map(comment_words, items))
    return (
        f"{' '.join(played[:4])}: {len(played)} moves, "
        f"{captures} captures, depth {deepest}, {words} words"
    )


def run(size: int) -> str:
    return "\n".join(describe(write_line(n, 30 + n % 25)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
