"""Hover information."""

from __future__ import annotations

from typing import Any

from meshc.tools.ide.supervision import render_tree
from meshc.tools.ide.symbol_info import describe
from meshc.tools.lsp.markup import code_block, safe_markdown
from meshc.tools.lsp.projects import View


def hover(view: View, offset: int) -> dict[str, Any] | None:
    """Return the type and documentation of the name at `offset`."""
    name = view.analysis.names.at(offset)
    if name is None:
        return None
    description = describe(view.analysis, name)
    if description is None:
        return None
    header = description.header
    if name.symbol.kind == "supervisor":
        header = render_tree(view.project.workspace, name.symbol)
    text = code_block(header, "mesh")
    if description.doc:
        text += f"\n\n{safe_markdown(description.doc)}"
    node_info = view.projects.node_info
    if node_info is not None and name.symbol.kind in ("actor", "service", "supervisor"):
        live_summary = node_info.of(name.symbol.module, name.symbol.name)
        text += f"\n\n{safe_markdown(live_summary)}" if live_summary else ""
    return {
        "contents": {"kind": "markdown", "value": text},
        "range": view.positions.range(name.span),
    }
