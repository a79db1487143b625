"""Markdown for the editor. A doc comment may come from a dependency, so it is untrusted.

The protocol does not require a client to sanitize Markdown, so the server does.
"""

import re
from functools import cache, lru_cache

lazy from markdown_it import MarkdownIt
lazy from markdown_it.token import Token

from meshrt.system.terminal import escape_lines

_SAFE_LINK = re.compile(r"https?://|mailto:|[^:]*$", re.IGNORECASE)


def code_block(text: str, language: str) -> str:
    """Return a fenced code block that no backticks in `text` can close."""
    fence = "`" * max([3, *(len(run) + 1 for run in re.findall("`+", text))])
    return f"{fence}{language}\n{escape_lines(text)}\n{fence}"


@lru_cache(maxsize=4096)
def safe_markdown(text: str) -> str:
    """Return a doc comment as Markdown that cannot run or load anything.

    A comment with HTML, an image or a link such as `javascript:` or `command:` is shown as plain
    text in a code block.
    """
    text = escape_lines(text)
    if re.search(r"<|\][(:]", text) and any(
        _is_active(token) for parser in _parsers() for token in parser.parse(text)
    ):
        return code_block(text, "text")
    return text


def _is_active(token: Token) -> bool:
    if token.type == "link_open":
        return not _SAFE_LINK.match(str(token.attrGet("href")))
    return token.type in ("html_block", "html_inline", "image") or any(
        map(_is_active, token.children or ())
    )


@cache
def _parsers() -> list[MarkdownIt]:
    """Return parsers with and without tables, because a table cell can split a code span."""

    class Permissive(MarkdownIt):
        def validateLink(self, url: str) -> bool:
            return True

    return [Permissive(), Permissive().enable("table")]
