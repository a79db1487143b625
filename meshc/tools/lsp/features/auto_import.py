"""Automatic insertion of imports."""

import re

from meshc.modules.blocks import ModuleBlock
from meshc.source import Span
from meshc.syntax import tree
from meshc.tools.ide.workspace import Analysis

_DO = re.compile(r"\bdo\b")


def import_edit(analysis: Analysis, path: str, name: str) -> tuple[Span, str]:
    """Return the edit that imports `name` from the module `path`.

    The edit extends an existing import list for that module. Otherwise, it adds a line after the
    last import or at the top of the module.
    """
    source_tree = analysis.module.original_tree or analysis.module.tree
    imports = [item for item in source_tree.items if isinstance(item, tree.Import)]
    for item in imports:
        if ".".join(item.path) == path and item.names:
            end = item.names[-1][1].end
            return Span(end, end), f", {name}"
    line = f"from {path} import {name}\n"
    if analysis.module.block is not None:
        return _import_in_block(analysis.source.text, analysis.module.block, imports, line)
    if imports:
        end = analysis.source.text.find("\n", imports[-1].span.end) + 1
        if end:
            return Span(end, end), line
        end = len(analysis.source.text)
        return Span(end, end), f"\n{line}"
    return Span(0, 0), f"{line}\n"


def _import_in_block(
    text: str, block: ModuleBlock, imports: list[tree.Import], line: str
) -> tuple[Span, str]:
    """Return the edit that adds the import `line` after a block's last import or header."""
    header = _DO.search(text, block.name_span.end)
    end = imports[-1].span.end if imports else header.end() if header else block.name_span.end
    return Span(end, end), f"\n  {line.rstrip() if text.startswith('\n', end) else line}"
