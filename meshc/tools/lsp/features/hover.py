"""Hover information."""

from typing import Any

from meshc.source import Span
from meshc.syntax import tree
from meshc.tools.ide.decorators import describe_option, python_option_at
from meshc.tools.ide.entity_views import entity_at, view_lines
from meshc.tools.ide.supervision import render_tree
from meshc.tools.ide.symbol_info import describe
from meshc.tools.lsp.markup import code_block, safe_markdown
from meshc.tools.lsp.projects import View
from meshc.types.durable.options import OPTIONS
from meshc.types.foreign.declarations import FUNCTION_OPTIONS


def hover(view: View, offset: int) -> dict[str, Any] | None:
    """Return the type and documentation of the name at `offset`."""
    name = view.analysis.names.at(offset)
    if name is None:
        return _option_hover(view, offset) or _view_hover(view, offset)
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
    return _hover(view, name.span, text)


def _option_hover(view: View, offset: int) -> dict[str, Any] | None:
    """Return the documentation of the option of a decorator at `offset`."""
    word = python_option_at(view.text, offset)
    if word is not None and (doc := FUNCTION_OPTIONS.get(view.text[word.start : word.end])):
        return _hover(view, word, doc)
    for item in view.analysis.module.tree.items:
        decorator = getattr(item, "durable", None) or getattr(item, "sharded", None)
        if isinstance(decorator, tree.Durable):
            for option in decorator.options:
                span = option.name_span
                if span.start <= offset <= span.end and option.name in OPTIONS[decorator.kind]:
                    example, doc = describe_option(decorator.kind, option.name)
                    return _hover(view, span, f"{code_block(example, 'mesh')}\n\n{doc}")
    return None


def _view_hover(view: View, offset: int) -> dict[str, Any] | None:
    """Return the signature and the relation of an entity's `view`, if its name is at `offset`."""
    entity = entity_at(view.analysis.typed, offset)
    if entity is None or entity.view is None or not (lines := view_lines(entity)):
        return None
    for clause in entity.view.clauses:
        if clause.name_span.start <= offset <= clause.name_span.end:
            text = code_block("\n".join(lines), "mesh")
            doc = entity.view.clauses[0].doc
            return _hover(
                view, clause.name_span, f"{text}\n\n{safe_markdown(doc)}" if doc else text
            )
    return None


def _hover(view: View, span: Span, text: str) -> dict[str, Any]:
    return {"contents": {"kind": "markdown", "value": text}, "range": view.positions.range(span)}
