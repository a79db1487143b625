"""Data model for the errors, warnings and hints that compiler passes report."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from meshc.source import Source, Span


@dataclass(slots=True)
class Label:
    """A secondary span with its own text, in the same file or in another file."""

    span: Span
    text: str
    source: Source | None = None  # None: the diagnostic's own file


@dataclass(slots=True)
class Fix:
    """An automatic fix: a list of (span, replacement) edits to the diagnostic's own file."""

    title: str
    edits: list[tuple[Span, str]]


@dataclass(slots=True)
class Diagnostic:
    """An error, warning or hint.

    Attributes:
        code: The catalogue code, such as `E0001`, `W0001` or `P0001`.
        message: The headline, without the code.
        span: The primary span.
        label: The text shown at the primary span.
        labels: The secondary spans.
        notes: Lines of additional information.
        helps: Lines that suggest a correction.
        fixes: Edits that a tool can apply automatically.
    """

    code: str
    message: str
    source: Source
    span: Span
    label: str = ""
    labels: list[Label] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    helps: list[str] = field(default_factory=list)
    severity: Literal["error", "warning", "hint"] = "error"
    fixes: list[Fix] = field(default_factory=list)


def too_deep(source: Source, span: Span) -> Diagnostic:
    """Return the error for a program whose nesting exceeds a pass's recursion limit.

    `span` is the most deeply nested part of the program.
    """
    return Diagnostic(
        "P0001",
        "the program is nested too deeply",
        source,
        span,
        label="nesting limit exceeded here",
        helps=["extract subexpressions into `let` bindings"],
    )
