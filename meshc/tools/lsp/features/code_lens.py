"""Code lenses that link the senders and receivers of messages."""

from typing import Any

from meshc.tools.ide.message_flow import mailboxes, receivers, send_sites, senders
from meshc.tools.lsp.projects import View
from meshc.types.environment.refs import VariantRef


def lenses(view: View) -> list[dict[str, Any]]:
    """Return lenses with the senders of each `receive` arm and the receivers of each `send`."""
    modules = [analysis.typed for analysis in view.project.workspace.analyses().values()]
    sent = senders(view.analysis, modules)
    all_mailboxes = [box for typed in modules for box in mailboxes(typed)]
    code_lenses = []
    refs = view.analysis.typed.refs
    for box in mailboxes(view.analysis.typed):
        for arm in (arm for receive in box.receives for arm in receive.arms):
            ref = refs.get(arm.pattern)
            symbol = view.analysis.meanings.of_ref(ref)
            if not isinstance(ref, VariantRef) or symbol is None:
                continue
            places = [
                view.projects.location(sending.typed.source, sending.variant.span)
                for sending in sent.get(symbol, ())
                if box in receivers(sending, [box])
            ]
            count = f"{len(places)} sender" + ("" if len(places) == 1 else "s")
            code_lenses.append(_lens(view, arm.span, count, places))
    for sending in send_sites(view.analysis.typed):
        boxes = receivers(sending, all_mailboxes)
        if boxes:
            places = [
                view.projects.location(box.typed.source, box.definition.name_span) for box in boxes
            ]
            names = " or ".join(f"`{box.definition.name}`" for box in boxes)
            code_lenses.append(_lens(view, sending.node.span, f"to {names}", places))
    return code_lenses


def _lens(
    view: View, span: tuple[int, int], title: str, places: list[dict[str, object]]
) -> dict[str, Any]:
    """Build a lens. VS Code maps `mesh.showPlaces` to `editor.action.showReferences`."""
    start = view.positions.position(span[0])
    command: dict[str, Any] = {"title": title, "command": ""}
    if places:
        command |= {"command": "mesh.showPlaces", "arguments": [view.uri, start, places]}
    return {"range": {"start": start, "end": start}, "command": command}
