"""Convert a long document to a hex dump that omits repeated lines, and parse it back."""

import sys
from itertools import pairwise

PER_LINE = 16


def record(n):
    padding = " " * 70 if n % 6 == 2 else ""
    return f"id={n * 7919 % 10_000}\tname=Item {n}{padding}\r\n"


def dump_line(offset, piece):
    numbers = " ".join(f"{ord(char):02x}" for char in piece)
    shown = "".join("." if ord(char) < 32 else char for char in piece)
    return f"{offset:08x}  {numbers:<47}  |{shown}|"


def dump(text):
    lines = []
    for offset in range(0, len(text), PER_LINE):
        piece = text[offset : offset + PER_LINE]
        if offset == 0 or piece != text[offset - PER_LINE : offset]:
            lines.append(dump_line(offset, piece))
        elif lines[-1] != "*":
            lines.append("*")
    lines.append(f"{len(text):08x}")
    return "\n".join(lines)


def restore(listing):
    lines = [line for line in listing.splitlines() if line != "*"]
    pieces = []
    for line, following in pairwise(lines):
        span = int(following[:8], 16) - int(line[:8], 16)
        piece = "".join(chr(int(digits, 16)) for digits in line[10:57].split())
        pieces.append(piece * (span // len(piece)))
    return "".join(pieces)


def run(size):
    text = "".join(record(n) for n in range(size))
    listing = dump(text)
    verdict = "reads back" if restore(listing) == text else "is damaged"
    return f"{listing}\nThe dump {verdict}."


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
