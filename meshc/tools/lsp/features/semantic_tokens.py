"""Semantic tokens: syntax highlighting based on name resolution."""

from typing import Any

from meshc.tools.lsp.projects import View
from meshc.tools.lsp.protocol import TOKEN_TYPES

_TYPES = {
    **dict.fromkeys(("function", "derived"), "function"),
    **dict.fromkeys(("client", "method"), "method"),
    **dict.fromkeys(("variable", "global"), "variable"),
    **dict.fromkeys(("actor", "service", "supervisor"), "class"),
    **dict.fromkeys(("sum", "alias", "interface", "parameter_type"), "type"),
    "parameter": "parameter",
    "field": "property",
    "variant": "enumMember",
    "struct": "struct",
    "module": "namespace",
}
_NUMBERS = {kind: TOKEN_TYPES.index(name) for kind, name in _TYPES.items()}


def semantic_tokens(view: View) -> dict[str, Any]:
    """Return a token for each name in a file, in the protocol's delta encoding."""
    data: list[int] = []
    line = character = 0
    end = 0
    names = [name for module in view.modules() for name in module.analysis.names.occurrences]
    for name in sorted(names, key=lambda name: name.span):
        number = _NUMBERS.get(name.symbol.kind)
        if number is None or name.span.start < end:
            continue
        end = name.span.end
        start, stop = view.positions.position(name.span.start), view.positions.position(end)
        if start["line"] != stop["line"]:
            continue
        if start["line"] != line:
            character = 0
        length = stop["character"] - start["character"]
        data += [start["line"] - line, start["character"] - character, length, number, 0]
        line, character = start["line"], start["character"]
    return {"data": data}
