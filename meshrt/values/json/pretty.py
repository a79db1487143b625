"""The JSON pretty-printer.

A loop over tokens would take ten times as long as encoding them. The printer therefore takes the
contents of the strings out, formats the remaining *skeleton* with string methods, and puts the
contents back. Control characters serve as markers, because valid JSON has none but whitespace.
"""

import re

from meshrt.values.collections.chunked import CHUNK_SIZE, join

__mesh_preemptible__ = True

# A chunk that stops after such a character divides neither an escape nor an empty array or object.
_LAST_OF_CHUNK = re.compile(r"[^\\\[{\s]")

# Applied in order. NUL precedes each bracket that changes the indentation.
_LAYOUT = (
    *((space, "") for space in " \t\r\n"),
    *((":", ": "), (",", ",\n")),
    *(("{", "\0{\n"), ("}", "\0\n}"), ("\0{\n\0\n}", "{}")),
    *(("[", "\0[\n"), ("]", "\0\n]"), ("\0[\n\0\n]", "[]")),
)


def pretty_print(text: str) -> str:
    """Indent valid JSON by two spaces per level, with one element or member per line."""
    chunks = []
    line, start, first_outside = "\n", 0, 0
    while start < len(text):
        last = _LAST_OF_CHUNK.search(text, start + CHUNK_SIZE)
        stop = last.end() if last else len(text)
        # Without escaped quotes, every second piece is outside the strings.
        pieces = text[start:stop].replace("\\\\", "\1").replace('\\"', "\2").split('"')
        if outside := pieces[first_outside::2]:
            skeleton, line = _indented('"'.join(outside), line)
            pieces[first_outside::2] = skeleton.split('"')
        chunks.append('"'.join(pieces).replace("\1", "\\\\").replace("\2", '\\"'))
        start, first_outside = stop, (first_outside + len(pieces) - 1) % 2
    return join(chunks, "")


def _indented(skeleton: str, line: str) -> tuple[str, str]:
    """Format a skeleton. Return it and the new `line`, a line break with the indentation."""
    for old, new in _LAYOUT:
        skeleton = skeleton.replace(old, new)
    first, *runs = skeleton.split("\0")
    pieces = [first.replace("\n", line)]
    for run in runs:
        line = line[:-2] if run[0] == "\n" else line + "  "
        pieces.append(run.replace("\n", line))
    return "".join(pieces), line
