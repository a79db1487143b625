"""The limit on the number of diagnostics that a command shows."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import replace

from meshc.diagnostics.diagnostic import Diagnostic

MAX_SHOWN = 100
"""Errors that a command shows. Warnings and hints each have the same limit.

Limit (tools, diagnostics): The command only counts the rest.

Each severity has its own limit, so that warnings cannot hide errors.
"""


def limited(diagnostics: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Return the first `MAX_SHOWN` of each severity. The last has a note that counts the rest."""
    counts: Counter[str] = Counter()
    shown: list[Diagnostic] = []
    for diagnostic in diagnostics:
        counts[diagnostic.severity] += 1
        if counts[diagnostic.severity] <= MAX_SHOWN:
            shown.append(diagnostic)
    notes = [
        f"only the first {MAX_SHOWN} of {count:,} {severity}s are shown"
        for severity, count in counts.items()
        if count > MAX_SHOWN
    ]
    if notes:
        shown[-1] = replace(shown[-1], notes=[*shown[-1].notes, *notes])
    return shown
