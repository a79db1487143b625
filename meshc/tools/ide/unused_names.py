"""Lint for unused imports, variables, private functions and closure parameters.

These are hints rather than warnings, because the user may be about to write the use. Editors
display the names faded.
"""

from collections.abc import Iterable, Iterator

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.syntax import tree
from meshc.syntax.soft_keywords import is_test_file
from meshc.tools.ide.name_table import DEFINITION, IMPORT
from meshc.tools.ide.symbols import Occurrence, Symbol
from meshc.tools.ide.workspace import Analysis

UNUSED = "H0001"
"""The diagnostic code for an unused name."""


def unused_names(analysis: Analysis) -> list[Diagnostic]:
    """Return a hint for each unused name in a module.

    A file with syntax errors gets no hints, because a use may be in the part that failed to parse.
    """
    if analysis.syntax_errors or analysis.module.tree.lost:
        return []
    names = analysis.names.occurrences
    used = {name.symbol for name in names if name.role not in (DEFINITION, IMPORT)}
    used |= analysis.names.rebuilt
    hints = [*_imports(analysis, names, used), *_definitions(analysis, names, used)]
    hints.sort(key=lambda hint: hint.span)
    return hints


def _hint(analysis: Analysis, name: Occurrence, kind: str) -> Diagnostic:
    text = analysis.source.text[name.span.start : name.span.end]
    return Diagnostic(
        UNUSED, f"{kind} `{text}` is never used", analysis.source, name.span, severity="hint"
    )


def _imports(
    analysis: Analysis, names: Iterable[Occurrence], used: set[Symbol]
) -> Iterator[Diagnostic]:
    """Yield a hint for each unused import.

    Importing any name also makes the module's types and variants visible, so a use of those counts
    as a use of the import.
    """
    owners = {(symbol.module, symbol.owner or symbol.name) for symbol in used}
    modules = {
        symbol.module for symbol in used if symbol.kind in ("variant", "field", "sum", "struct")
    }
    modules |= {symbol.module for symbol in used if symbol.kind in ("alias", "interface", "method")}
    imports = [item for item in analysis.module.tree.items if isinstance(item, tree.Import)]
    by_path = {item.path_span: item for item in imports}
    at = {name.span: name for name in names if name.role == IMPORT}
    for span, item in by_path.items():
        module = at.get(span)
        if module is None or not module.symbol.module:
            continue
        if item.names is None:
            named = analysis.names.at(item.alias_span.start) if item.alias_span else module
            qualified = named is not None and named.symbol in used
            clients = any(s.module == module.symbol.module for s in used if s.kind == "client")
            if not qualified and not clients and module.symbol.module not in modules:
                yield _hint(analysis, module, "import")
            continue
        unused = [
            at[place]
            for _, place in item.names
            if place in at
            and at[place].symbol not in used
            and (at[place].symbol.module, at[place].symbol.name) not in owners
        ]
        if len(unused) == len(item.names) and module.symbol.module in modules:
            continue
        yield from (_hint(analysis, name, "import") for name in unused)


def _definitions(
    analysis: Analysis, names: Iterable[Occurrence], used: set[Symbol]
) -> Iterator[Diagnostic]:
    reported = {d.span for d in analysis.diagnostics}
    closures = analysis.names.closures
    functions = {
        item.name_span: item
        for item in analysis.module.tree.items
        if isinstance(item, tree.FunctionDef)
    }
    seen: set[Symbol] = set()
    for name in names:
        symbol = name.symbol
        if name.role != DEFINITION or symbol in used or symbol in seen or name.span in reported:
            continue
        seen.add(symbol)
        if symbol.name.startswith("_"):
            continue
        if symbol.kind == "variable" or (symbol.kind == "parameter" and name.node in closures):
            yield _hint(analysis, name, "name")
        elif symbol.kind == "function":
            function = functions.get(name.span)
            # A schedule or a stored run needs a workflow that no code mentions.
            is_entry = function is not None and (
                function.public
                or function.cluster is not None
                or function.kind == "workflow"
                or function.name == "main"
            )
            if not is_entry and not is_test_file(analysis.source.path):
                yield _hint(analysis, name, "function")
