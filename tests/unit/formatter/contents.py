"""Extraction of the tokens and comments that the formatter must preserve, in order."""

import re

from meshc.source import Source
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import scan
from meshc.syntax.token_kinds import CODE

_SEPARATORS = (CODE["NL"], CODE[";"])
_COMMENT_EDGE = re.compile(r"#=|=#")
_LINE_END = re.compile(r"\r\n?|\n|\Z")


def contents(text: str) -> list[str]:
    """Return the tokens and comments of `text`, except commas, which formatting may change."""
    found = []
    end = 0
    for kind, start, stop in zip(*scan(text, SyntaxErrors(Source("a.mpl", text))), strict=True):
        if kind in _SEPARATORS:
            continue
        found += comments(text[end:start])
        word = text[start:stop]
        # Whitespace is allowed between the two characters of `%{`.
        found += ["%{"] if kind == CODE["%{"] else [word] if word not in ("", ",") else []
        end = stop
    return found


def comments(gap: str) -> list[str]:
    """Return the comments between two tokens, without trailing whitespace."""
    found = []
    at = gap.find("#")
    while at >= 0:
        end = _block_end(gap, at) if gap.startswith("#=", at) else _line_end(gap, at)
        found.append(re.sub(r"\r\n?", "\n", gap[at:end]).rstrip())
        at = gap.find("#", end)
    return found


def _line_end(gap: str, at: int) -> int:
    found = _LINE_END.search(gap, at)
    assert found is not None
    return found.start()


def _block_end(gap: str, at: int) -> int:
    depth, at = 1, at + 2
    while depth:
        edge = _COMMENT_EDGE.search(gap, at)
        assert edge is not None
        depth += 1 if edge.group() == "#=" else -1
        at = edge.end()
    return at
