"""Parse folk tunes in ABC notation, and report their range and any bars of the wrong length."""

import sys
from dataclasses import dataclass

SEMITONES = {"C": 0, "D": 2, "E": 4, "F": 5, "G": 7, "A": 9, "B": 11}
ACCIDENTALS = {"^": 1, "_": -1}
OCTAVES = {"'": 12, ",": -12}
FIGURES = [
    "G2AB",
    "c2^c2",
    "d/e/fga",
    "_B,2D2",
    "z2e'2",
    "FAdf",
    "E4",
    "g3f",
    "B,CDE",
    "a2z/b/a",
    "A3",
]


@dataclass
class Note:
    pitch: int | None
    sixteenths: int


def tune(n: int) -> str:
    return " | ".join(
        f"{FIGURES[(n + k * k) % 10]} {FIGURES[(n * 3 + k * 5) % 11]}" for k in range(8)
    )


def duration(text: str, at: int) -> tuple[int, int]:
    char = text[at : at + 1]
    if char == "/":
        return 1, at + 1
    if char.isdigit():
        return 2 * int(char), at + 1
    return 2, at


def pitch(text: str, at: int) -> tuple[int | None, int]:
    shift = ACCIDENTALS.get(text[at], 0)
    if shift:
        at += 1
    letter = text[at]
    at += 1
    if letter == "z":
        return None, at
    while at < len(text) and text[at] in OCTAVES:
        shift += OCTAVES[text[at]]
        at += 1
    base = 60 if letter.isupper() else 72
    return base + SEMITONES[letter.upper()] + shift, at


def parse(text: str) -> list[list[Note]]:
    bars: list[list[Note]] = [[]]
    at = 0
    while at < len(text):
        if text[at] == " ":
            at += 1
        elif text[at] == "|":
            bars.append([])
            at += 1
        else:
            height, at = pitch(text, at)
            sixteenths, at = duration(text, at)
            bars[-1].append(Note(height, sixteenths))
    return bars


def describe(text: str) -> str:
    bars = parse(text)
    pitches = [note.pitch for bar in bars for note in bar if note.pitch is not None]
    wrong = [
        str(i) for i, bar in enumerate(bars, start=1) if sum(note.sixteenths for note in bar) != 16
    ]
    return (
        f"{len(pitches)} notes from {min(pitches)} to {max(pitches)}, "
        f"wrong bars [{' '.join(wrong)}]"
    )


def run(size: int) -> str:
    return "\n".join(describe(tune(n)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
