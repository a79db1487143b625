"""Recovery from a missing closing quote.

A string can span lines, so a string without its closing quote runs on to the opening quote of the
next string. From there on, code is read as text and text as code. Only files that do not parse come
here.
"""

from __future__ import annotations

import re

from meshc.syntax.error_collector import MAX_ERRORS, SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.token_kinds import CODE

_STR, _SSTART, _SEND = CODE["STR"], CODE["SSTART"], CODE["SEND"]
_STRING_TOKEN = re.compile(f"[{_STR}{_SSTART}{_SEND}]")
_BEFORE_OPENING = re.compile(r"(?:[(\[{]|(?:[=,>:]|\breturn) )\Z")
_AFTER_OPENING = re.compile(r"[^\s)\]},.;?]")


def rescan_runaway_strings(text: str, tokens: Scan, problems: SyntaxErrors) -> Scan:
    """Return the tokens with each runaway string cut off in its first line, or `tokens` if there
    is none. The errors in `problems` are replaced by those of the returned tokens."""
    unclosed: set[int] = set()
    while len(unclosed) < MAX_ERRORS and (start := _first_runaway(text, tokens)) is not None:
        unclosed.add(start)
        problems.discard_from(0)
        problems.unread_from = None
        tokens = scan(text, problems, unclosed)
    return tokens


def _first_runaway(text: str, tokens: Scan) -> int | None:
    """Return the offset of the first multi-line string that ends at what looks like an opening
    quote."""
    opened: list[int] = []
    for found in _STRING_TOKEN.finditer("".join(tokens.kinds)):
        start, end = tokens.starts[found.start()], tokens.ends[found.start()]
        if found[0] == _SSTART:
            opened.append(start)
            continue
        if found[0] == _SEND:
            start = opened.pop()
        if text.find("\n", start, end) < 0:
            continue
        is_heredoc = text.startswith('"""', start)
        quote = end - (3 if is_heredoc else 1)
        if _BEFORE_OPENING.search(text, max(start, quote - 8), quote) or (
            not is_heredoc and _AFTER_OPENING.match(text, end)
        ):
            return start
    return None
