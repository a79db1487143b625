import sys
from dataclasses import dataclass


@dataclass
class Cue:
    start: int
    stop: int
    lines: list[str]


def stamp(ms):
    return f"{ms // 3600000:02}:{ms // 60000 % 60:02}:{ms // 1000 % 60:02},{ms % 1000:03}"


def millis(text):
    h, m, s, ms = text.replace(",", ":").split(":")
    return ((int(h) * 60 + int(m)) * 60 + int(s)) * 1000 + int(ms)


def parse(block):
    try:
        _, times, *lines = block.splitlines()
        start, stop = times.split(" --> ", 1)
        return Cue(millis(start), millis(stop), lines)
    except ValueError:
        return None


def retimed(cue):
    lines = [line.removeprefix("<i>").removesuffix("</i>") for line in cue.lines]
    return Cue(cue.start * 25 // 24, cue.stop * 25 // 24, lines)


def write(cues):
    blocks = []
    for number, cue in enumerate(cues, 1):
        text = "\n".join(cue.lines)
        blocks.append(f"{number}\n{stamp(cue.start)} --> {stamp(cue.stop)}\n{text}")
    return "\n\n".join(blocks)


def run(size):
    speech = ["Where were you?", "<i>At the harbour.</i>", "All night?", "Ask the captain."]
    cues = [
        Cue(n * 4100, n * 4100 + 900 + n * 37 % 3000, speech[n % 3 : n % 3 + 2])
        for n in range(size)
    ]
    slowed = [retimed(cue) for block in write(cues).split("\n\n") if (cue := parse(block))]
    return write([cue for cue in slowed if cue.stop - cue.start >= 1200])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
