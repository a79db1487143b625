"""Match hummed tunes to known tunes by dynamic time warping of their pitches."""

import sys

TITLES = ["Greensleeves", "Frere Jacques", "Sakura", "Kalinka", "La Paloma"]
FAR = 1_000_000


def melody(tune):
    return [60 + (i * i * (tune + 2) + i * tune) // 3 % 12 for i in range(16)]


def hum(n):
    """Return the tune in another key, with some notes lengthened and some out of tune."""
    pitches = []
    for i, pitch in enumerate(melody(n * 3 % 5)):
        off = 1 if (i + n) % 5 == 0 else 0
        pitches += [pitch + n % 7 + off] * (1 + (i * n + i) % 3 // 2)
    return pitches


def centred(pitches):
    mean = sum(pitches) // len(pitches)
    return [pitch - mean for pitch in pitches]


def distance(heard, known):
    above = [0] + [FAR] * len(known)
    for pitch in heard:
        row = [FAR]
        for j, note in enumerate(known):
            row.append(abs(pitch - note) + min(row[-1], above[j], above[j + 1]))
        above = row
    return above[-1]


def run(size):
    tunes = [(title, centred(melody(i))) for i, title in enumerate(TITLES)]
    lines = []
    for n in range(size):
        heard = centred(hum(n))
        ranked = sorted((distance(heard, notes), title) for title, notes in tunes)
        cost, title = ranked[0]
        next_cost, next_title = ranked[1]
        lines.append(f"{n}: {title} ({cost}), then {next_title} ({next_cost})")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
