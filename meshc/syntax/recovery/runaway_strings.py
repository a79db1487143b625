"""Recovery from a missing closing quote.

A string can span lines, so an unterminated string extends to the opening quote of the next string.
From there on, the lexer confuses code and string text. This pass runs only on files that do not
parse.
"""

import re

from meshc.syntax.error_collector import MAX_ERRORS, SyntaxErrors
from meshc.syntax.lexer import Scan, scan
from meshc.syntax.token_kinds import CODE

_STR, _SSTART, _SEND = CODE["STR"], CODE["SSTART"], CODE["SEND"]
_STRING_TOKEN = re.compile(f"[{_STR}{_SSTART}{_SEND}]")
_BEFORE_OPENING = re.compile(r"(?:[(\[{]|(?:[=,>:]|\breturn) )\Z")
_AFTER_OPENING = re.compile(r"[^\s)\]},.;?]")


def rescan_runaway_strings(text: str, tokens: Scan, problems: SyntaxErrors) -> Scan:
    """Scan again, ending each runaway string on its first line, and return the new tokens.

    The errors of the new scan replace those in `problems`. Returns `tokens` itself if no string is
    a runaway.
    """
    unclosed: set[int] = set()
    while len(unclosed) < MAX_ERRORS and (start := _first_runaway(text, tokens)) is not None:
        unclosed.add(start)
        problems.discard_from(0)
        problems.unread_from = None
        tokens = scan(text, problems, unclosed)
    return tokens


def _first_runaway(text: str, tokens: Scan) -> int | None:
    """Return the start of the first multi-line string that seems to end at an opening quote."""
    opened: list[int] = []
    for token_match in _STRING_TOKEN.finditer("".join(tokens.kinds)):
        start, end = tokens.starts[token_match.start()], tokens.ends[token_match.start()]
        if token_match[0] == _SSTART:
            opened.append(start)
            continue
        if token_match[0] == _SEND:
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
