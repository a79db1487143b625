"""Collection of a file's syntax errors as diagnostics (P0001)."""

import re

from meshc.diagnostics.diagnostic import Diagnostic, Label, SyntaxCause
from meshc.source import Source
from meshc.syntax.tree import Module, Span

CODE = "P0001"
PREFIX = "Parse error: "

MAX_ERRORS = 20
"""The syntax errors that are reported for one file.

Limit (language, errors): Later errors appear once you have fixed the earlier ones.
"""


class SyntaxErrors:
    """The syntax errors of one file, in the order in which they were reported."""

    def __init__(self, source: Source) -> None:
        self.source = source
        self.reported: list[Diagnostic] = []
        # The offset at which the lexer stopped, if the rest of the file may be inside a string.
        self.unread_from: int | None = None

    def report(
        self,
        message: str,
        start: int,
        end: int,
        *,
        label: str = "",
        opener: tuple[int, int, str] | None = None,
        help: str | None = None,
        note: str | None = None,
        cause: SyntaxCause | None = None,
    ) -> None:
        """Add an error at the character range `start:end`.

        `label` is shown at the range and defaults to the message. `opener` is a secondary label, as
        `(start, end, text)`. `help` and `note` are printed below the source excerpt.
        """
        labels = [Label(Span(opener[0], opener[1]), opener[2])] if opener else []
        self.reported.append(
            Diagnostic(
                CODE,
                PREFIX + message,
                self.source,
                Span(start, end),
                label or message,
                labels,
                [note] if note else [],
                [help] if help else [],
                cause=cause,
            )
        )

    def in_order(self) -> list[Diagnostic]:
        """Return at most `MAX_ERRORS` errors, sorted by position, with one per position."""
        seen: set[int] = set()
        result = []
        for diagnostic in sorted(self.reported, key=lambda d: d.span):
            if diagnostic.span.start not in seen:
                seen.add(diagnostic.span.start)
                result.append(diagnostic)
        return result[:MAX_ERRORS]

    def discard_from(self, offset: int) -> None:
        """Discard the errors at or after `offset`, because that source will be scanned again."""
        self.reported = [d for d in self.reported if d.span.start < offset]


def unread(source: Source) -> Module:
    """Return an empty AST for a file that cannot be parsed, with all its names marked as lost."""
    return Module(
        Span(0, len(source.text)), (), None, frozenset(re.findall(r"[A-Za-z_]\w*", source.text))
    )
