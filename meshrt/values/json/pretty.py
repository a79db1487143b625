"""The JSON pretty-printer."""

import re

from meshrt.values.collections.chunked import join

__mesh_preemptible__ = True

_TOKENS = re.compile(r'"[^"\\]*+(?>\\.[^"\\]*+)*+"|\{\s*\}|\[\s*\]|[][{},:]|[^][{},:"\s]+')


def pretty_print(text: str) -> str:
    """Indent valid JSON by two spaces per level, with one element or member per line."""
    pieces: list[str] = []
    line = "\n"
    for match in _TOKENS.finditer(text):
        token = match[0]
        if token in ("{", "["):
            line += "  "
            pieces += (token, line)
        elif token in ("}", "]"):
            line = line[:-2]
            pieces += (line, token)
        elif token == ",":
            pieces += (token, line)
        elif token[0] in "{[":
            pieces.append(token[0] + token[-1])
        else:
            pieces.append(": " if token == ":" else token)
    return join(pieces, "")
