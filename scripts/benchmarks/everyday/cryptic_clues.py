"""Find cryptic crossword answers hidden in a clue forwards, backwards or in its initials."""

import re
import sys
from dataclasses import dataclass

PROSE = "Grand opera, terribly often sad: the artist's rapid rawhide album; near the old inn"
LEXICON = "dope rate heart strap draw ideal earth tens ton tot rot tar oat star tea art hear"
VOCABULARY = PROSE.split()
DICTIONARY = set(LEXICON.split())


@dataclass
class Clue:
    words: list[str]
    length: int


def clue_text(n: int) -> str:
    words = [VOCABULARY[(n * 5 + k * (1 + n % 3)) % len(VOCABULARY)] for k in range(5 + n % 4)]
    return f"{' '.join(words)} ({3 + n // 5 % 3})"


def read_clue(text: str) -> Clue:
    wording, _, count = text.partition(" (")
    return Clue(re.sub(r"[^a-z ]", "", wording.lower()).split(), int(count.removesuffix(")")))


def hidden_in(letters: str, length: int) -> list[str]:
    pieces = (letters[start : start + length] for start in range(len(letters) - length + 1))
    return [piece for piece in pieces if piece in DICTIONARY]


def answers(clue: Clue) -> list[str]:
    letters = "".join(clue.words)
    initials = "".join(word[0] for word in clue.words)
    readings = [("hidden", letters), ("reversed", letters[::-1]), ("initials", initials)]
    return [
        f"{answer.upper()} ({device})"
        for device, text in readings
        for answer in hidden_in(text, clue.length)
        if answer not in clue.words
    ]


def run(size: int) -> str:
    lines = []
    for n in range(size):
        text = clue_text(n)
        found = answers(read_clue(text))
        lines.append(f"{text}: {' or '.join(found) if found else 'no idea'}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
