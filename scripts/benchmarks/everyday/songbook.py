import sys

NOTES = ["C", "C#", "D", "Eb", "E", "F", "F#", "G", "Ab", "A", "Bb", "B"]
FLAVOURS = ["", "m", "7", "", "m7", "sus4"]
PHRASES = [
    "down by the ",
    "river ",
    "we go ",
    "singing all night ",
    "oh ",
    "far from home ",
    "and ",
]


def song_line(n):
    if n % 12 == 0:
        return f"# Song {n // 12 + 1}"
    pieces = [
        f"[{NOTES[(n * 5 + i * 7) % 12]}{FLAVOURS[(n + i * i) % 6]}]{PHRASES[(n * n + i * 3) % 7]}"
        for i in range(3 + n % 3)
    ]
    return PHRASES[n % 7].capitalize() + "".join(pieces)


def transpose(chord, steps):
    length = 2 if chord[:2] in NOTES else 1
    index = NOTES.index(chord[:length])
    return NOTES[(index + steps) % 12] + chord[length:]


def set_line(line, steps):
    if line.startswith("# "):
        title = line.removeprefix("# ").upper()
        return f"\n{title}\n{'=' * len(title)}\n"
    words, *pieces = line.split("[")
    chords = ""
    for piece in pieces:
        chord, text = piece.split("]", 1)
        column = max(len(chords), len(words))
        chords = chords.ljust(column) + transpose(chord, steps) + " "
        words = words.ljust(column) + text
    return f"{chords.rstrip()}\n{words.rstrip()}\n"


def run(size):
    book = "\n".join(song_line(n) for n in range(size))
    return "".join(set_line(line, 5) for line in book.splitlines())


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
