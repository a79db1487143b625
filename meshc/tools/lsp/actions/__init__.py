"""Code actions. The server offers an action only if its result compiles.

nodes              finds AST nodes
code_action        the code action type and its trial compilation
quick_fixes        fixes for diagnostics
refactorings       general refactorings
actor_to_service   converts an actor to a service
state_field        adds a field to the state of a service
"""

from collections.abc import Iterator
from typing import Any

from meshc.source import Span
from meshc.tools.ide.unused_names import UNUSED
from meshc.tools.lsp.actions.code_action import ORGANIZE_IMPORTS, CodeAction, compiles
from meshc.tools.lsp.actions.quick_fixes import import_removals, quick_fixes
from meshc.tools.lsp.actions.refactorings import rewriting
from meshc.tools.lsp.features.diagnostics import findings
from meshc.tools.lsp.projects import View


def actions(view: View, span: Span, context: dict[str, Any]) -> list[dict[str, Any]]:
    """Return the code actions for a position or selection, quick fixes first.

    `context["only"]` optionally restricts the kinds of actions.
    """
    requested_kinds = context.get("only")
    kinds = (
        [kind for kind in requested_kinds if isinstance(kind, str)]
        if isinstance(requested_kinds, list)
        else None
    )
    lsp_actions: list[dict[str, Any]] = []
    titles: set[str] = set()
    for offer in _offers(view, span, kinds):
        if kinds is not None and not any(
            offer.kind == kind or offer.kind.startswith(f"{kind}.") for kind in kinds
        ):
            continue
        if offer.title not in titles and compiles(view, offer):
            titles.add(offer.title)
            lsp_actions.append(_to_lsp_action(view, offer))
    return lsp_actions


def _offers(view: View, span: Span, kinds: list[str] | None) -> Iterator[CodeAction]:
    diagnostics = findings(view)
    for diagnostic in diagnostics:
        if diagnostic.span.start <= span.end and span.start <= diagnostic.span.end:
            yield from quick_fixes(view, diagnostic)
    yield from rewriting(view, span)
    if kinds is not None and any(kind.startswith("source") for kind in kinds):
        edits = import_removals(view, [d.span for d in diagnostics if d.code == UNUSED])
        if edits:
            yield CodeAction("Remove unused imports", ORGANIZE_IMPORTS, edits)


def _to_lsp_action(view: View, offer: CodeAction) -> dict[str, Any]:
    changes = {}
    if offer.edits:
        changes[view.uri] = [view.positions.edit(*edit) for edit in offer.edits]
    for relative, edits in offer.others.items():
        analysis = view.project.workspace.analysis(relative)
        assert analysis is not None
        positions = view.projects.positions(analysis.source)
        changes[view.projects.uri_of(analysis.source)] = [positions.edit(*edit) for edit in edits]
    return {"title": offer.title, "kind": offer.kind, "edit": {"changes": changes}}
