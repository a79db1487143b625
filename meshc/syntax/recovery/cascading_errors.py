"""Suppression of follow-on errors after a syntax error.

The AST of a file with syntax errors is incomplete. An error from a later pass is suppressed if it
is in the same statement or line as a syntax error, or in a line that uses a name which that
statement defines. All warnings in the file are suppressed. Other errors are still shown.

A definition in a block (E0092) is missing from the AST too. Any code may depend on its types,
variants or impls without naming it, so it suppresses all later errors of its file.
"""

import re
from collections.abc import Sequence

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants


def without_cascading_errors(
    module: tree.Module, syntax_errors: Sequence[Diagnostic], diagnostics: Sequence[Diagnostic]
) -> list[Diagnostic]:
    """Return the `diagnostics` that cannot be caused by `syntax_errors`.

    `module` is the AST of the file that has the syntax errors.
    """
    if not syntax_errors:
        return list(diagnostics)
    # Compare paths, because an incremental build has several `Source` objects for one file.
    source = syntax_errors[0].source
    if any(error.code == "E0092" for error in syntax_errors):
        return [diagnostic for diagnostic in diagnostics if diagnostic.source.path != source.path]
    affected_code = _AffectedCode(
        source, module, [diagnostic.span.start for diagnostic in syntax_errors]
    )
    return [
        diagnostic
        for diagnostic in diagnostics
        if diagnostic.source.path != source.path
        or (diagnostic.severity == "error" and not affected_code.has(diagnostic.span.start))
    ]


class _AffectedCode:
    """The lines, statements and names that are affected by syntax errors."""

    def __init__(self, source: Source, module: tree.Module, offsets: Sequence[int]) -> None:
        self._source = source
        self._module = module
        # An error at the first token of a line often means that the previous line is incomplete.
        before = [len(source.text[:offset].rstrip()) for offset in offsets]
        self._lines = {source.position(max(0, offset - 1))[0] for offset in before}
        self._lines |= {source.position(offset)[0] for offset in offsets}
        self._statements = {self._statement(offset) for offset in offsets}
        # A broken definition may have the wrong type, or lack some of its parts.
        self._names = {name for statement in self._statements for name in _defined_names(statement)}
        self._names |= {
            item.name
            for item in module.items
            if isinstance(item, tree.ServiceDef)
            and any(item.span.start <= offset <= item.span.end for offset in offsets)
        }

    def has(self, offset: int) -> bool:
        """Return whether a syntax error may be the cause of an error at `offset`."""
        line = self._source.position(offset)[0]
        if line in self._lines:
            return True
        if not self._names.isdisjoint(re.findall(r"\w+", self._source.line_text(line))):
            return True
        statement = self._statement(offset)
        return statement in self._statements or _has_placeholder(statement)

    def _statement(self, offset: int) -> tree.Node:
        """Return the innermost statement that contains `offset`, or the module if none does."""
        innermost: tree.Node = self._module
        nodes: list[tree.Node] = list(self._module.items)
        inside_block = True
        while nodes:
            around = [n for n in nodes if n.span.start <= offset < n.span.end]
            if not around:
                break
            node = around[-1]
            if inside_block:
                innermost = node
            inside_block = isinstance(node, tree.Block)
            nodes = list(children(node))
        return innermost


def _defined_names(statement: tree.Node) -> list[str]:
    if isinstance(statement, tree.Let):
        parts = [statement.pattern, *descendants(statement.pattern)]
        return [part.name for part in parts if isinstance(part, tree.PName)]
    if isinstance(statement, tree.FunctionDef | tree.ActorDef | tree.StructDef):
        return [statement.name]
    return []


def _has_placeholder(statement: tree.Node) -> bool:
    """Return whether a statement contains an error placeholder outside its nested blocks."""
    if isinstance(statement, tree.Module):
        return False
    stack = [statement]
    while stack:
        node = stack.pop()
        if is_placeholder(node):
            return True
        if not isinstance(node, tree.Block):
            stack += children(node)
    return False


def is_placeholder(node: tree.Node) -> bool:
    """Return whether a node is a placeholder that error recovery inserted."""
    if isinstance(node, tree.TypeName):
        return not node.path[-1]
    return isinstance(node, tree.ErrorExpr) or getattr(node, "name", None) == ""
