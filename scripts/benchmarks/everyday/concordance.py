import sys
from dataclasses import dataclass

TEXT = (
    "the river of a miller and his daughter ran in old stone bridge to winter market under lantern"
)
VOCABULARY = TEXT.split()
STOP_WORDS = {"the", "of", "a", "and", "his", "in", "to", "under"}
WIDTH = 24


@dataclass
class Entry:
    keyword: str
    line: int
    left: str
    right: str


def verse(n):
    words = [
        VOCABULARY[(n * n + i * i * 3 + n // 4 * i + i) % len(VOCABULARY)] for i in range(6 + n % 5)
    ]
    return " ".join(words).capitalize() + "."


def keyword(word):
    return word.removesuffix(".").lower()


def entries(number, line):
    words = line.split()
    return [
        Entry(keyword(word), number, " ".join(words[:i]), " ".join(words[i:]))
        for i, word in enumerate(words)
        if keyword(word) not in STOP_WORDS
    ]


def show(entry):
    return f"{entry.line:5} {entry.left[-WIDTH:]:>{WIDTH}} | {entry.right[:WIDTH]}"


def run(size):
    text = "\n".join(verse(n) for n in range(size))
    found = []
    for number, line in enumerate(text.splitlines(), 1):
        found.extend(entries(number, line))
    found.sort(key=lambda entry: (entry.keyword, entry.right.lower(), entry.line))
    return "\n".join(show(entry) for entry in found)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
