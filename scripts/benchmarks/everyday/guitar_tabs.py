"""Render a guitar piece as six lines of tablature, and break them into systems at bar lines."""

import sys
from dataclasses import dataclass

STRINGS = [("e", 64), ("B", 59), ("G", 55), ("D", 50), ("A", 45), ("E", 40)]
SCALE = [40, 43, 45, 47, 50, 52, 55, 57, 59, 62, 64, 67, 69, 71, 74, 76]
PAGE_WIDTH = 96


@dataclass
class Note:
    string: str
    fret: int
    beats: int


def make_note(n: int) -> Note:
    """A pitch is played on the highest string that reaches down to it."""
    pitch = SCALE[(n * n // 5 + n * 3) % 16]
    name, lowest = next((name, lowest) for name, lowest in STRINGS if lowest <= pitch)
    return Note(name, pitch - lowest, 1 + n * 7 % 11 % 3)


def cell(note: Note, string: str) -> str:
    mark = str(note.fret) if note.string == string else ""
    return mark.ljust(1 + 2 * note.beats, "-")


def staff_line(bars: list[list[Note]], string: str) -> str:
    return "".join(f"-{''.join(cell(note, string) for note in bar)}|" for bar in bars)


def breaks(line: str) -> list[tuple[int, int]]:
    """Return the start and end of each system, breaking after the last bar line that fits."""
    found = []
    start = 0
    while start < len(line):
        stop = line.rindex("|", start, start + PAGE_WIDTH) + 1
        found.append((start, stop))
        start = stop
    return found


def run(size: int) -> str:
    notes = [make_note(n) for n in range(size)]
    bars = [notes[i : i + 4] for i in range(0, size, 4)]
    staff = [(name, staff_line(bars, name)) for name, _ in STRINGS]
    _, top = staff[0]
    systems = [
        "\n".join(f"{name}|{line[start:stop]}" for name, line in staff)
        for start, stop in breaks(top)
    ]
    sheet = "\n\n".join(systems)
    return (
        f"{sheet}\n\n{top.count('|')} bars, "
        f"{sheet.count('-0-')} open strings, {len(sheet)} characters"
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
