"""Find the rhyme scheme of each stanza of a long poem, and the most common schemes."""

import re
import sys
from collections import Counter

OPENINGS = ["And all along the", "I dreamt about the", "So softly comes the", "We never saw the"]
LAST_WORDS = ["night", "rain", "day", "light", "stone", "way", "plain", "bone", "spring", "king"]
MARKS = [",", "", ".", "!", ";"]
RHYME = re.compile(r"[aeiouy]+[^aeiouy]*e?$")


def stanza(n):
    verses = []
    for i in range(4 + n % 3):
        word = LAST_WORDS[(n + i * (n // 7) + i * i * 3) % 10]
        verses.append(f"{OPENINGS[(n + i) % 4]} {word}{MARKS[(n + i * 2) % 5]}")
    return "\n".join(verses)


def ending(verse):
    word = "".join(char for char in verse.split()[-1].lower() if char.isalpha())
    found = RHYME.search(word)
    return found.group() if found else word


def scheme(text):
    endings = [ending(verse) for verse in text.splitlines()]
    sounds = list(dict.fromkeys(endings))
    return "".join(chr(65 + sounds.index(sound)) for sound in endings)


def unrhymed(letters):
    return sum(letters.count(letter) == 1 for letter in letters)


def run(size):
    poem = "\n\n".join(stanza(n) for n in range(size))
    counts = Counter(scheme(text) for text in poem.split("\n\n"))
    ranked = sorted(counts.items(), key=lambda item: (-item[1], len(item[0]), item[0]))
    return "\n".join(
        f"{letters:<7}{count} stanzas, {unrhymed(letters)} verses unrhymed"
        for letters, count in ranked
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
