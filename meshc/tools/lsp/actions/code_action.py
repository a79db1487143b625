"""A change that an editor can make, and whether its result compiles."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.source import Span
from meshc.tools.ide.workspace import Analysis
from meshc.tools.lsp.projects import View

Edit = tuple[Span, str]

QUICK_FIX, EXTRACT, INLINE, REWRITE = (
    *("quickfix", "refactor.extract"),
    *("refactor.inline", "refactor.rewrite"),
)
ORGANISE = "source.organizeImports"
NOT_WRITTEN = 'panic("not written yet")'


@dataclass(slots=True)
class CodeAction:
    """`edits` are for the file that is looked at, `others` for further files by their paths in the
    project. `mends` is the diagnostic that will be gone."""

    title: str
    kind: str
    edits: Sequence[Edit]
    mends: Diagnostic | None = None
    others: dict[str, Sequence[Edit]] = field(default_factory=dict)


def edited(text: str, edits: Sequence[Edit]) -> str:
    """A text after edits, none of which touches another."""
    for span, new in sorted(edits, key=lambda edit: edit[0], reverse=True):
        text = text[: span.start] + new + text[span.end :]
    return text


def compiles(view: View, offer: CodeAction) -> bool:
    """Whether the result has no errors that are not there already, and less of them if it is to
    mend one."""
    texts = {view.analysis.module.relative: edited(view.text, offer.edits)}
    for relative, edits in offer.others.items():
        texts[relative] = edited(view.project.workspace.text(relative) or "", edits)
    workspace = view.project.workspace
    before, after = (
        _errors(space.analyses().values()) for space in (workspace, workspace.trial(texts))
    )
    if offer.mends is not None and offer.mends.severity == "error":
        return after < before
    return after <= before


def _errors(analyses: Iterable[Analysis]) -> Counter[tuple[str, str]]:
    return Counter(
        (found.code, found.message)
        for analysis in analyses
        for found in analysis.diagnostics
        if found.severity == "error"
    )


def indent_at(text: str, offset: int) -> str:
    """The blanks at the beginning of the line of an offset."""
    start = text.rfind("\n", 0, offset) + 1
    end = start
    while end < len(text) and text[end] in " \t":
        end += 1
    return text[start:end]
