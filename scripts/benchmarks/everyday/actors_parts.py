"""Split a play into one part per role, with each speech preceded by its cue."""

import re
import sys
from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise

ROLES = ["DUKE", "VIOLA", "NURSE", "CAPTAIN", "FOOL", "MARIA", "PRIEST"]
PHRASE = "my lord the night is long and love will not wait for any ship at sea"
VOCABULARY = PHRASE.split()
DIRECTIONS = ["", "[aside] ", "", "[kneeling at the door] ", ""]
DIRECTION = re.compile(r"\[[^\]]*\]")


@dataclass
class Speech:
    scene: str
    role: str
    words: list[str]


def script_line(n: int) -> str:
    if n % 25 == 0:
        return f"SCENE {n // 25 + 1}"
    words = [VOCABULARY[(n * 3 + k * k) % len(VOCABULARY)] for k in range(4 + n * 7 % 13)]
    role = ROLES[(n * n + n // 3) % len(ROLES)]
    return f"{role}: {DIRECTIONS[n % 5]}{' '.join(words).capitalize()}."


def speeches(script: str) -> list[Speech]:
    scene = ""
    found = []
    for line in script.splitlines():
        role, colon, text = line.partition(": ")
        if colon:
            found.append(Speech(scene, role, DIRECTION.sub("", text).split()))
        else:
            scene = line.capitalize()
    return found


def cue(before: Speech, speech: Speech) -> str:
    if before.scene != speech.scene:
        return f"({speech.scene} opens)"
    if before.role == speech.role:
        return "(after a pause)"
    return f"... {' '.join(before.words[-3:])}"


def part(role: str, entries: list[tuple[Speech, Speech]]) -> str:
    words = sum(len(speech.words) for _, speech in entries)
    scenes = len({speech.scene for _, speech in entries})
    lines = [f"{cue(before, speech):>40}\n{' '.join(speech.words)}" for before, speech in entries]
    return f"{role.capitalize()}: {words} words in {scenes} scenes\n" + "\n".join(lines)


def run(size: int) -> str:
    play = speeches("\n".join(script_line(n) for n in range(size)))
    by_role = defaultdict(list)
    for before, speech in pairwise([Speech("", "", []), *play]):
        by_role[speech.role].append((before, speech))
    return "\n\n".join(part(role, by_role[role]) for role in sorted(by_role))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
