"""JSON texts laid out for people."""

from __future__ import annotations

import re

__mesh_preemptible__ = True

_TOKENS = re.compile(r'"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[][{},:]|[^][{},:"]+')


def laid_out(text: str) -> str:
    """A canonical text with a line for each element and member, two blanks further in than what it
    is in."""
    pieces: list[str] = []
    line = "\n"
    for token in _TOKENS.findall(text):
        if token in ("{", "["):
            line += "  "
            pieces += (token, line)
        elif token in ("}", "]"):
            line = line[:-2]
            pieces += (line, token)
        elif token == ",":
            pieces += (token, line)
        else:
            pieces.append(": " if token == ":" else token)
    return "".join(pieces)
