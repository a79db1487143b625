import sys
from dataclasses import dataclass

VOCABULARY = [
    "the",
    "a",
    "in",
    "on",
    "now",
    "here",
    "no",
    "where",
    "there",
    "pen",
    "island",
    "is",
    "land",
    "expert",
    "experts",
    "change",
    "exchange",
    "book",
    "books",
    "shop",
    "hop",
    "art",
    "start",
    "star",
    "tart",
    "up",
    "cup",
    "cake",
    "cakes",
    "best",
    "rest",
]


@dataclass
class Cut:
    cost: int
    words: list[str]


def domain(words, n):
    parts = [words[(n * 17 + i * i * 5 + n // 7 * i) % len(words)] for i in range(3 + n % 4)]
    return ("x" if n % 6 == 0 else "").join(parts)


def cost(costs, word):
    return costs.get(word, 60 + 40 * len(word))


def segment(costs, name):
    best = [Cut(0, [])]
    for stop in range(1, len(name) + 1):
        least, start = min(
            (best[start].cost + cost(costs, name[start:stop]), start)
            for start in range(max(0, stop - 8), stop)
        )
        best.append(Cut(least, [*best[start].words, name[start:stop]]))
    return best[-1]


def run(size):
    costs = {word: 20 + rank for rank, word in enumerate(VOCABULARY)}
    lines = []
    for n in range(size):
        cut = segment(costs, domain(VOCABULARY, n))
        lines.append(f"{'-'.join(cut.words)} ({cut.cost})")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
