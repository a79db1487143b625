import sys
from collections import Counter
from string import ascii_lowercase

SYLLABLES = ["ba", "ker", "lo", "min", "su", "tra", "ve", "don"]


def word(n):
    return SYLLABLES[n % 8] + SYLLABLES[n // 8 % 8] + SYLLABLES[n // 64 % 8]


def typed(n):
    meant = word(n * 37)
    match n % 4:
        case 0:
            return meant
        case 1:
            return meant[:2] + meant[3:]
        case 2:
            return meant + "e"
        case _:
            return "x" + meant[1:]


def edits(text):
    variants = []
    for i in range(len(text) + 1):
        before, from_here, behind = text[:i], text[i:], text[i + 1 :]
        variants.append(before + behind)
        variants += [before + letter + from_here for letter in ascii_lowercase]
        variants += [before + letter + behind for letter in ascii_lowercase]
    return variants


def correct(text, counts):
    if text in counts:
        return text
    return max((edit for edit in edits(text) if edit in counts), key=counts.get, default=None)


def run(size):
    counts = Counter(word(n * 7 % 401) for n in range(size * 5))
    return " ".join(correct(typed(n), counts) or "?" for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
