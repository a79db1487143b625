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
    found = describe(view.analysis, name)
    if found is None:
        return None
    header = found.header
    if name.symbol.kind == "supervisor":
        header = render_tree(view.project.workspace, name.symbol)
    text = code_block(header, "mesh")
    if found.doc:
        text += f"\n\n{safe_markdown(found.doc)}"
    node_info = view.projects.node_info
    if node_info is not None and name.symbol.kind in ("actor", "service", "supervisor"):
        known = node_info.of(name.symbol.module, name.symbol.name)
        text += f"\n\n{safe_markdown(known)}" if known else ""
    return {
        "contents": {"kind": "markdown", "value": text},
        "range": view.positions.range(name.span),
    }
