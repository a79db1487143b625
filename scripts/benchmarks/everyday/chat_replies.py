"""Analyze a group chat log for reply pairs, response times and word counts."""

import re
import sys
from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise

PEOPLE = ["Ada", "Ben", "Cleo", "Dev", "Eva", "Finn", "Gus"]
REMARKS = [
    "ok",
    "see you at the station",
    "who has the tickets?",
    "running late: sorry",
    "that was a good one",
]
LINE = re.compile(r"\[day (\d+), (\d\d):(\d\d)\] (\w+): (.*)")


@dataclass
class Message:
    minute: int
    author: str
    words: int


def log_line(n):
    minute = n * 11 + n * n % 11 + n // 25 * 90
    stamp = f"[day {minute // 1440}, {minute // 60 % 24:02}:{minute % 60:02}]"
    person = PEOPLE[(n * n // 5 + n // 2) % 7]
    if n % 17 == 9:
        return f"{stamp} {person} changed the picture"
    return f"{stamp} {person}: {REMARKS[n * 3 % 5]}"


def parse(line):
    found = LINE.match(line)
    if not found:
        return None
    day, hour, minute, author, text = found.groups()
    return Message((int(day) * 24 + int(hour)) * 60 + int(minute), author, len(text.split()))


def run(size):
    log = "\n".join(log_line(n) for n in range(size))
    messages = [message for line in log.splitlines() if (message := parse(line))]
    replies = defaultdict(list)
    for a, b in pairwise(messages):
        if a.author != b.author and b.minute - a.minute <= 60:
            replies[b.author, a.author].append((a, b))
    lines = []
    for who, whom in sorted(replies):
        pairs = replies[who, whom]
        waits = sorted(b.minute - a.minute for a, b in pairs)
        words = sum(b.words for _, b in pairs)
        lines.append(
            f"{who} to {whom}: {len(pairs)} replies, {words} words, "
            f"median {waits[len(waits) // 2]} min"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
