"""Translate museum labels to braille, with contractions and capital and number signs."""

import sys

LETTERS = dict(zip("abcdefghijklmnopqrstuvwxyz,.", "⠁⠃⠉⠙⠑⠋⠛⠓⠊⠚⠅⠇⠍⠝⠕⠏⠟⠗⠎⠞⠥⠧⠺⠭⠽⠵⠂⠲", strict=True))
DIGITS = str.maketrans("1234567890", "⠁⠃⠉⠙⠑⠋⠛⠓⠊⠚")
WHOLE_WORDS = {"from": "⠋", "people": "⠏", "this": "⠹", "very": "⠧"}
GROUPS = {"and": "⠯", "the": "⠮", "ing": "⠬", "ch": "⠡", "st": "⠌", "er": "⠻"}
SUBJECTS = ["Morning on the river", "Standing people", "Chestnut and pear", "The last harvest"]
MAKERS = ["Esther Marchand", "Christian Winter", "Sandra Sterling"]
REMARKS = ["a very early sketch", "from the painters estate", "this etching is restored"]
CELLS_PER_LINE = 28


def label(n: int) -> str:
    return f"{SUBJECTS[n % 4]}, {1780 + n * 37 % 220} by {MAKERS[n % 3]}, {REMARKS[n // 4 % 3]}."


def contract(text: str) -> str:
    cells = []
    while text:
        for start in (text[:3], text[:2]):
            if start in GROUPS:
                cells.append(GROUPS[start])
                text = text.removeprefix(start)
                break
        else:
            cells.append(LETTERS[text[0]])
            text = text[1:]
    return "".join(cells)


def transcribe(word: str) -> str:
    if word.isdigit():
        return "⠼" + word.translate(DIGITS)
    small = word.lower()
    cells = WHOLE_WORDS.get(small) or contract(small)
    return cells if small == word else "⠠" + cells


def wrap(words: list[str]) -> list[str]:
    lines = [words[0]]
    for word in words[1:]:
        if len(lines[-1]) + 1 + len(word) <= CELLS_PER_LINE:
            lines[-1] += f" {word}"
        else:
            lines.append(word)
    return lines


def run(size: int) -> str:
    plates = ["\n".join(wrap([transcribe(word) for word in label(n).split()])) for n in range(size)]
    return "\n\n".join(plates)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
