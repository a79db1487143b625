"""Warnings about unknown escapes in strings (W0009)."""

import re

from meshc.diagnostics.diagnostic import Diagnostic, Fix
from meshc.source import Source, Span
from meshc.syntax.error_collector import SyntaxErrors
from meshc.syntax.lexer import escapes, scan
from meshc.syntax.literals import ESCAPE, SIMPLE_ESCAPES

# Other languages write code points in these forms.
_FOREIGN = re.compile(r"\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U00([0-9a-fA-F]{6}))")


def unknown_escapes(source: Source) -> list[Diagnostic]:
    """Return a warning for each unknown escape in the strings of a file."""
    text = source.text
    # Most files have no candidate, and are not scanned again.
    if not any(map(_is_unknown, ESCAPE.finditer(text))):
        return []
    all_escapes = escapes(text, scan(text, SyntaxErrors(source)))
    return [_warning(source, Span(*escape.span())) for escape in all_escapes if _is_unknown(escape)]


def _is_unknown(escape: re.Match[str]) -> bool:
    return escape[0] not in SIMPLE_ESCAPES and not escape[0].startswith("\\u{")


def _warning(source: Source, span: Span) -> Diagnostic:
    char = source.text[span.start + 1 : span.end]
    escape_text = f"`\\{char}`" if char.isprintable() else f"`\\` before U+{ord(char):04X}"
    advice = "write `\\\\` for a backslash, or remove it"
    fix = Fix("Escape the backslash", [(Span(span.start, span.start), "\\")])
    if foreign := _FOREIGN.match(source.text, span.start):
        meant = f"\\u{{{foreign[foreign.lastindex or 0]}}}"
        advice = f"write `{meant}` for the character, or `\\\\` for a backslash"
    return Diagnostic(
        "W0009",
        f"unknown escape {escape_text}",
        source,
        span,
        label="the backslash is dropped",
        helps=[advice],
        severity="warning",
        fixes=[fix],
    )
