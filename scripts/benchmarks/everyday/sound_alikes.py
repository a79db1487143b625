"""Group the surnames in a parish register by Soundex code, under the most common spelling."""

import sys
from collections import Counter, defaultdict
from itertools import groupby

BEGINNINGS = ["Ash", "Asch", "Rob", "Rup", "Mey", "Mai", "Schm", "Sm", "Ph", "F", "Cl", "Kl", "Tym"]
MIDDLES = ["a", "er", "i", "ow", "ey", "ar", "el"]
ENDINGS = ["t", "dt", "th", "croft", "son", "sen", "mann", "man", "czak", "ck", "ler"]
SOUNDS = {
    letter: str(digit)
    for digit, letters in enumerate(["bfpv", "cgjkqsxz", "dt", "l", "mn", "r"], 1)
    for letter in letters
}


def entry(n: int) -> str:
    surname = BEGINNINGS[n * 5 % 13] + MIDDLES[n // 3 % 7] + ENDINGS[n * n // 7 % 11]
    return f"{surname}, baptised {1700 + n * 37 % 150}"


def soundex(surname: str) -> str:
    first, *rest = list(surname.lower())
    heard = [first] + [letter for letter in rest if letter not in "hw"]
    sounds = [sound for sound, _ in groupby(SOUNDS.get(letter, "") for letter in heard)]
    return (first.upper() + "".join(sounds[1:])).ljust(4, "0")[:4]


def describe(code: str, surnames: list[str]) -> str:
    counts = Counter(surnames)
    usual, _ = counts.most_common(1)[0]
    others = sorted(counts.keys() - {usual})
    return f"{code} {usual} ({len(surnames)} entries), also {', '.join(others)}"


def run(size: int) -> str:
    register = "\n".join(entry(n) for n in range(size))
    groups = defaultdict(list)
    for line in register.splitlines():
        surname = line.split(",")[0]
        groups[soundex(surname)].append(surname)
    lines = [
        describe(code, surnames) for code, surnames in groups.items() if len(set(surnames)) > 1
    ]
    return "\n".join(sorted(lines))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
