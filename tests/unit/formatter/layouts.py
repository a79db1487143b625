"""How the tests of the formatter write texts."""

from __future__ import annotations

from meshc.source import Source
from meshc.tools.formatter import Style, formatted


def laid_out(text: str, width: int = 100, *, path: str = "test.mpl") -> str:
    """The formatted text, after a look whether formatting it again changes it. `⏎` is a line end,
    in what is given and what comes back."""
    style = Style(width)
    once = formatted(Source(path, text.replace("⏎", "\n")), style)
    assert once is not None, f"does not parse: {text}"
    assert formatted(Source(path, once), style) == once
    return once.replace("\n", "⏎")
