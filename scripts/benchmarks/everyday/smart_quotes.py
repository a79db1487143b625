"""Add curly quotes, dashes and ellipses to a manuscript, and list unclosed quotations."""

import sys
from itertools import pairwise

SPEAKERS = ["Anna", "the captain", "Mr. O'Neill", "her brother"]
REPLACEMENTS = [("---", "—"), ("--", "–"), ("...", "…")]


def sentence(n: int) -> str:
    speaker = SPEAKERS[n // 2 % 4]
    match n * n % 23 % 6:
        case 0:
            return f'"I don\'t know..." said {speaker}.'
        case 1:
            return f"It was late --- too late --- for {speaker}'s train."
        case 2:
            return f"\"They call it 'the old way',\"  {speaker} explained."
        case 3:
            return f'The letter ("pages {n % 50}--{n % 50 + 4}") was gone.'
        case _ if n % 7 == 0:
            return f'"Wait, cried {speaker}.'
        case _:
            return f"Nobody  answered for {n % 9 + 2} minutes."


def curl(before: str, letter: str) -> str:
    opens = before in " ([—"
    if letter == '"':
        return "“" if opens else "”"
    if letter == "'":
        return "‘" if opens else "’"
    return letter


def typeset(paragraph: str) -> str:
    text = " ".join(paragraph.split())
    for plain, fine in REPLACEMENTS:
        text = text.replace(plain, fine)
    return "".join(curl(before, letter) for before, letter in pairwise(" " + text))


def run(size: int) -> str:
    sentences = [sentence(n) for n in range(size)]
    manuscript = "\n\n".join(" ".join(sentences[start : start + 5]) for start in range(0, size, 5))
    paragraphs = [typeset(paragraph) for paragraph in manuscript.split("\n\n")]
    notes = [
        f"Check the quotes of paragraph {number}: {text[:30]}"
        for number, text in enumerate(paragraphs, 1)
        if text.count("“") != text.count("”")
    ]
    return "\n".join(paragraphs + notes)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
