"""Conversion of compiler diagnostics to LSP diagnostics."""

from pathlib import Path
from typing import Any

from meshc.diagnostics import catalogue
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.diagnostics.text import clamp
from meshc.tools.ide.call_deadlocks import call_cycle_hints
from meshc.tools.ide.message_flow import lost_messages
from meshc.tools.ide.unused_names import unused_names
from meshc.tools.lsp.projects import View

_SEVERITIES = {"error": 1, "warning": 2, "hint": 4}
_UNNECESSARY = 1
_UNNECESSARY_CODES = frozenset({"W0001", "H0001"})
_PAGES = Path(catalogue.__file__).parent / "pages"


def findings(view: View) -> list[Diagnostic]:
    """Return the errors, warnings and hints of a module."""
    analysis = view.analysis
    hints = [*unused_names(analysis), *lost_messages(analysis), *call_cycle_hints(analysis)]
    return [*analysis.diagnostics, *hints]


def lsp_diagnostics(view: View) -> list[dict[str, Any]]:
    """Return a file's LSP diagnostics. A project-level error is placed at the start of the file."""
    diagnostics = [
        _diagnostic(view, finding) for module in view.modules() for finding in findings(module)
    ]
    problem = view.project.problem or view.project.workspace.problem
    if problem is not None:
        nowhere = view.positions.range((0, 0))
        diagnostics.insert(
            0, {"range": nowhere, "severity": 1, "source": "mesh", "message": problem}
        )
    return diagnostics


def _diagnostic(view: View, diagnostic: Diagnostic) -> dict[str, Any]:
    lines = [diagnostic.message]
    if diagnostic.label and diagnostic.label not in diagnostic.message:
        lines.append(diagnostic.label)
    lines += [*diagnostic.notes, *diagnostic.helps]
    lsp_diagnostic: dict[str, Any] = {
        "range": view.positions.range(clamp(diagnostic.span, view.text)),
        "severity": _SEVERITIES[diagnostic.severity],
        "source": "mesh",
        "code": diagnostic.code,
        "message": "\n".join(lines),
    }
    page = _PAGES / f"{diagnostic.code}.md"
    if page.exists():
        lsp_diagnostic["codeDescription"] = {"href": f"{page.as_uri()}#{diagnostic.code}"}
    if diagnostic.code in _UNNECESSARY_CODES:
        lsp_diagnostic["tags"] = [_UNNECESSARY]
    if diagnostic.labels:
        lsp_diagnostic["relatedInformation"] = [
            {
                "location": view.projects.location(label.source or diagnostic.source, label.span),
                "message": label.text,
            }
            for label in diagnostic.labels
        ]
    return lsp_diagnostic
