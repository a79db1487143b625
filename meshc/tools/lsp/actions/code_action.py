"""The code action type, and the trial compilation that validates an action."""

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
ORGANIZE_IMPORTS = "source.organizeImports"
PLACEHOLDER = 'panic("not implemented yet")'


@dataclass(slots=True)
class CodeAction:
    """A change that the editor can offer to the user.

    Attributes:
        edits: The edits to the current file.
        resolves: The diagnostic that the action fixes, if any.
        others: The edits to other files, keyed by project-relative path.
    """

    title: str
    kind: str
    edits: Sequence[Edit]
    resolves: Diagnostic | None = None
    others: dict[str, Sequence[Edit]] = field(default_factory=dict)


def apply_edits(text: str, edits: Sequence[Edit]) -> str:
    """Apply non-overlapping edits to `text`, and return the result."""
    for span, new in sorted(edits, key=lambda edit: edit[0], reverse=True):
        text = text[: span.start] + new + text[span.end :]
    return text


def compiles(view: View, offer: CodeAction) -> bool:
    """Return whether an action introduces no new errors. A fix for an error must also remove
    one.
    """
    texts = {view.analysis.module.relative: apply_edits(view.text, offer.edits)}
    for relative, edits in offer.others.items():
        texts[relative] = apply_edits(view.project.workspace.text(relative) or "", edits)
    workspace = view.project.workspace
    before, after = (
        _errors(space.analyses().values()) for space in (workspace, workspace.trial(texts))
    )
    if offer.resolves is not None and offer.resolves.severity == "error":
        return after < before
    return after <= before


def _errors(analyses: Iterable[Analysis]) -> Counter[tuple[str, str]]:
    return Counter(
        (diagnostic.code, diagnostic.message)
        for analysis in analyses
        for diagnostic in analysis.diagnostics
        if diagnostic.severity == "error"
    )


def indent_at(text: str, offset: int) -> str:
    """Return the indentation of the line that contains `offset`."""
    start = text.rfind("\n", 0, offset) + 1
    end = start
    while end < len(text) and text[end] in " \t":
        end += 1
    return text[start:end]
