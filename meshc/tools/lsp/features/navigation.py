"""Navigation: go to definition, find references, document highlights and workspace symbols."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from meshc.cache_directory import cache_directory
from meshc.library_table import LIBRARY
from meshc.tools.ide.name_table import DEFINITION
from meshc.tools.ide.symbol_info import library_functions, type_of_node
from meshc.tools.ide.symbols import Occurrence, Symbol
from meshc.tools.ide.workspace import Analysis
from meshc.tools.lsp.projects import Project, Projects, View

_KINDS = {
    "module": 2,
    "service": 5,
    "actor": 5,
    "supervisor": 5,
    "method": 6,
    "field": 8,
    "sum": 10,
    "interface": 11,
    "function": 12,
    "global": 13,
    "client": 12,
    "variant": 22,
    "struct": 23,
    "alias": 26,
}
_WRITE, _READ = 3, 2


def definition(view: View, offset: int) -> list[dict[str, Any]] | None:
    """Return the definition of the name at `offset`."""
    name = view.analysis.names.at(offset)
    return _locations(view, name.symbol) if name is not None else None


def type_definition(view: View, offset: int) -> list[dict[str, Any]] | None:
    """Return the definition of the type of the value at `offset`."""
    name = view.analysis.names.at(offset)
    if name is None:
        return None
    symbol = view.analysis.meanings.type_symbol(type_of_node(view.analysis, name.node))
    return _locations(view, symbol) if symbol is not None else None


def _locations(view: View, symbol: Symbol) -> list[dict[str, Any]] | None:
    projects = view.projects
    if symbol.kind == "module" and symbol.module:
        for analysis in view.project.workspace.analyses().values():
            if analysis.scope.name == symbol.module:
                block = analysis.module.block
                return [projects.location(analysis.source, block.name_span if block else (0, 0))]
    occurrences = list(places(view, symbol))
    for roles in ((DEFINITION,), ("implementation",)):
        defined = [(a, name) for a, name in occurrences if name.role in roles]
        if defined:
            return [projects.location(a.source, name.span) for a, name in defined]
    return _documentation(symbol)


def places(view: View, symbol: Symbol) -> Iterator[tuple[Analysis, Occurrence]]:
    """Yield all occurrences of a symbol. For a local symbol, search only the current file."""
    if symbol.is_local:
        occurrences = (name for name in view.analysis.names.occurrences if name.symbol == symbol)
        yield from ((view.analysis, name) for name in occurrences)
        return
    yield from view.project.workspace.occurrences(symbol)


def references(view: View, offset: int, *, with_definition: bool) -> list[dict[str, Any]] | None:
    """Return all references to the name at `offset`, including those in tests."""
    name = view.analysis.names.at(offset)
    if name is None:
        return None
    view.projects.with_tests(view.project)
    return [
        view.projects.location(analysis.source, occurrence.span)
        for analysis, occurrence in places(view, name.symbol)
        if with_definition or occurrence.role != DEFINITION
    ]


def highlights(view: View, offset: int) -> list[dict[str, Any]] | None:
    """Return the occurrences of the name at `offset` within the same file."""
    name = view.at(offset).analysis.names.at(offset)
    if name is None:
        return None
    return [
        {
            "range": view.positions.range(occurrence.span),
            "kind": _WRITE if occurrence.role == DEFINITION else _READ,
        }
        for module in view.modules()
        for occurrence in module.analysis.names.occurrences
        if occurrence.symbol == name.symbol
    ]


def workspace_symbols(projects: Projects, project: Project, query: str) -> list[dict[str, Any]]:
    """Return the project's definitions whose names contain `query`, ignoring case."""
    symbols = []
    for analysis, name in project.workspace.all_occurrences():
        symbol = name.symbol
        if name.role != DEFINITION or symbol.is_local or symbol.kind not in _KINDS:
            continue
        if query.lower() in symbol.name.lower():
            symbols.append(
                {
                    "name": analysis.source.text[slice(*name.span)],
                    "kind": _KINDS[symbol.kind],
                    "location": projects.location(analysis.source, name.span),
                    "containerName": symbol.owner or symbol.module,
                }
            )
    return symbols


def _documentation(symbol: Symbol) -> list[dict[str, Any]] | None:
    """Return the location of a standard library symbol in a generated documentation file."""
    if not symbol.is_of_library or symbol.kind not in ("function", "module"):
        return None
    module = symbol.name if symbol.kind == "module" else symbol.name.rpartition(".")[0]
    lines: list[str] = []
    line = 0
    for full, function in LIBRARY.items():
        if full.rpartition(".")[0] != module:
            continue
        if function in library_functions(symbol.name) and not line:
            line = len(lines)
        lines += [f"fn {function.heading}", f"  # {function.doc}"]
        lines += [*(f"  {code}" for code in function.example.splitlines()), ""]
    folder = cache_directory()
    if not lines or folder is None:
        return None
    directory = Path(folder, "library")
    page = directory / f"{module or 'prelude'}.txt"
    text = "\n".join(lines)
    if not page.exists() or page.read_bytes() != text.encode():
        directory.mkdir(parents=True, exist_ok=True)
        page.write_bytes(text.encode())
    start = {"line": line, "character": 3}
    end = {"line": line, "character": len(lines[line])}
    return [{"uri": page.as_uri(), "range": {"start": start, "end": end}}]
