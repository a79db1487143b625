"""Automatic insertion of imports."""

from meshc.source import Span
from meshc.syntax import tree
from meshc.tools.ide.workspace import Analysis


def import_edit(analysis: Analysis, path: str, name: str) -> tuple[Span, str]:
    """Return the edit that imports `name` from the module `path`.

    The edit extends an existing import list for that module. Otherwise, it adds a line after the
    last import or at the top of the file.
    """
    source_tree = analysis.module.original_tree or analysis.module.tree
    imports = [item for item in source_tree.items if isinstance(item, tree.Import)]
    for item in imports:
        if ".".join(item.path) == path and item.names:
            end = item.names[-1][1].end
            return Span(end, end), f", {name}"
    line = f"from {path} import {name}\n"
    if imports:
        end = analysis.source.text.find("\n", imports[-1].span.end) + 1
        if end:
            return Span(end, end), line
        end = len(analysis.source.text)
        return Span(end, end), f"\n{line}"
    return Span(0, 0), f"{line}\n"
