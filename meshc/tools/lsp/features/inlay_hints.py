"""Inlay hints for inferred types."""

from typing import Any

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.tools.lsp.projects import View
from meshc.types.environment.functions import Functions
from meshc.types.terms.print import show
from meshc.types.terms.term import TFun, monotype

_LITERALS = (
    *(tree.Int, tree.Float, tree.String, tree.Interpolation, tree.Bool, tree.Atom, tree.Unit),
    *(tree.StructLiteral, tree.Regex, tree.Json),
)
_TYPE = 1


def inlay_hints(view: View, within: Span) -> list[dict[str, Any]]:
    """Return type hints for unannotated function results, presences and non-literal `let`s."""
    candidates = []
    items = [
        item
        for item in view.analysis.module.tree.items
        if item.span.start < within.end and item.span.end > within.start
    ]
    for node in (node for item in reversed(items) for node in descendants(item)):
        if isinstance(node, tree.Let) and node.annotation is None:
            if not isinstance(node.value, _LITERALS):
                candidates.append(_binding(view, node.pattern))
        elif isinstance(node, tree.Handler) and node.presence and not node.presence.annotation:
            candidates.append(_binding(view, node.presence.pattern))
        elif isinstance(node, tree.FunctionDef) and node.result is None:
            candidates.append(_result(view, node))
    hints = [hint for hint in candidates if hint is not None]
    # Remove duplicates: each test contains a copy of its enclosing setup blocks.
    unique = {(h["position"]["line"], h["position"]["character"]): h for h in hints}
    return [unique[place] for place in sorted(unique)]


def _hint(view: View, offset: int, label: str) -> dict[str, Any]:
    return {"position": view.positions.position(offset), "label": label, "kind": _TYPE}


def _binding(view: View, pattern: tree.Pattern) -> dict[str, Any] | None:
    type_ = view.analysis.typed.types.get(pattern)
    if not isinstance(pattern, tree.PName) or type_ is None:
        return None
    text = show(type_)
    if "?" in text or "<error>" in text:
        return None
    return _hint(view, pattern.span.end, f" :: {text}")


def _result(view: View, node: tree.FunctionDef) -> dict[str, Any] | None:
    functions = view.analysis.typed.interface.functions.get(node.name)
    if node.name == "main" or not isinstance(functions, Functions):
        return None
    overload = functions.overloads.get(len(node.clause.params))
    if overload is None or overload.clauses[0] is not node:
        return None
    type_ = overload.type
    pruned = monotype(type_)
    text = show(pruned.result) if isinstance(pruned, TFun) else "?"
    if "?" in text or "<error>" in text:
        return None
    return _hint(view, _end_of_parameters(view.text, node), f" -> {text}")


def _end_of_parameters(text: str, node: tree.FunctionDef) -> int:
    """Return the offset after the parameter list, or after the name if there is no list."""
    params = node.clause.params
    at = params[-1].span.end if params else node.name_span.end
    closing = text.find(")", at, node.clause.body.span.start)
    return closing + 1 if closing >= 0 else at
