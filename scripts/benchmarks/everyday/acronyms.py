"""Find the acronyms in a report, their expansions, and those used before their definition."""

import re
import sys
from collections import defaultdict

TERMS = [
    "annual",
    "budget",
    "control",
    "data",
    "energy",
    "field",
    "growth",
    "health",
    "index",
    "joint",
    "local",
    "market",
    "network",
]
DEFINITION = re.compile(r"([a-z ]+) \(([A-Z]{2,})\)")
ACRONYM = re.compile(r"\b[A-Z]{2,}\b")


def initials(words):
    return "".join(word[0] for word in words).upper()


def sentence(n):
    phrase = [TERMS[n * 7 % 13], TERMS[n // 3 % 13], TERMS[n * n % 5]]
    match n % 5:
        case 0:
            return f"We set up the {' '.join(phrase)} ({initials(phrase)}) last spring."
        case 1 | 3:
            return f"According to the {initials(phrase)}, costs fell by {n % 40} percent."
        case 2:
            return f"Nobody has asked about {' '.join(phrase)} (see page {n % 90})."
        case _:
            return f"The board (CEO) thanks the {initials(phrase)}."


def definitions(sentences):
    known = {}
    for number, text in enumerate(sentences):
        for before, short in DEFINITION.findall(text):
            long = before.split()[-len(short) :]
            if initials(long) == short and short not in known:
                known[short] = (number, " ".join(long))
    return known


def run(size):
    report = " ".join(sentence(n) for n in range(size))
    sentences = report.split(". ")
    known = definitions(sentences)
    uses = defaultdict(list)
    for number, text in enumerate(sentences):
        for short in ACRONYM.findall(text):
            uses[short].append(number)
    lines = []
    for short, places in sorted(uses.items()):
        if short in known:
            defined, long = known[short]
            early = sum(number < defined for number in places)
            lines.append(f"{short}: {long}, {len(places)} uses, {early} too early")
        else:
            lines.append(f"{short}: never explained, {len(places)} uses")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
