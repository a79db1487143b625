"""Shared helper for the formatter tests."""

from meshc.source import Source
from meshc.tools.formatter import Style, format_source


def laid_out(text: str, width: int = 100, *, path: str = "test.mpl") -> str:
    """Format `text`, assert that formatting is idempotent, and return the result.

    `⏎` represents a newline in both the argument and the result.
    """
    style = Style(width)
    once = format_source(Source(path, text.replace("⏎", "\n")), style)
    assert once is not None, f"does not parse: {text}"
    assert format_source(Source(path, once), style) == once
    return once.replace("\n", "⏎")
