"""Data model for the errors, warnings and hints that compiler passes report."""

from dataclasses import field
from enum import Enum, auto
from typing import Literal

from meshc.records import dataclass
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


class SyntaxCause(Enum):
    """A kind of syntax error that recovery or the REPL treats specially."""

    UNTERMINATED_TOKEN = auto()  # a string, a regex or a block comment
    UNCLOSED_BRACKET = auto()
    RESERVED_WORD = auto()  # in place of a name


@dataclass(frozen=True, slots=True)
class MissingArguments:
    """The cause of an error about a call that has `count` arguments too few."""

    count: int


type Cause = SyntaxCause | MissingArguments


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
        cause: The case, if code must distinguish it from others with the same `code`. The texts are
            only for display.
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
    cause: Cause | None = None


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
