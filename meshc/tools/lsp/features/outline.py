"""Document symbols and folding ranges."""

from collections.abc import Iterable, Iterator
from typing import Any

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import preorder
from meshc.tools.ide.supervision import child_summary
from meshc.tools.lsp.projects import View

_NAMED: dict[type, int] = {
    tree.ModuleDef: 2,
    tree.FunctionDef: 12,
    tree.StructDef: 23,
    tree.SumDef: 10,
    tree.AliasDef: 26,
    tree.InterfaceDef: 11,
    tree.ActorDef: 5,
    tree.ServiceDef: 5,
    tree.SupervisorDef: 5,
    tree.MethodSignature: 12,
    tree.Handler: 12,
    tree.Variant: 22,
    tree.ChildSpec: 12,
}
_IMPL, _CONSTANT, _FIELD, _TEST = 19, 13, 8, 12


def document_symbols(view: View) -> list[dict[str, Any]]:
    """Return a file's outline. Tests nest in groups, handlers in services, and variants in
    types.
    """
    source_tree = view.analysis.module.original_tree or view.analysis.module.tree
    return list(_symbols(view, source_tree.items))


def _symbols(view: View, nodes: Iterable[tree.Node]) -> Iterator[dict[str, Any]]:
    for node in nodes:
        if type(node) in _NAMED:
            name = getattr(node, "name", "")
            span = getattr(node, "name_span", node.span)
            yield _symbol(view, node, name, _NAMED[type(node)], span)
        elif isinstance(node, tree.ImplDef):
            header = Span(node.span.start, node.span.start + len("impl"))
            yield _symbol(view, node, f"impl {'.'.join(node.trait)}", _IMPL, header)
        elif isinstance(node, tree.TestBlock):
            label = view.text[slice(*node.label.span)].strip('"') or node.word
            yield _symbol(view, node, label, _TEST, node.label.span)
        elif isinstance(node, tree.StructField):
            place = Span(node.span.start, node.span.start + len(node.name))
            yield _symbol(view, node, node.name, _FIELD, place)
        elif isinstance(node, tree.Let) and isinstance(node.pattern, tree.PName):
            yield _symbol(view, node, node.pattern.name, _CONSTANT, node.pattern.span)


def _symbol(view: View, node: tree.Node, name: str, kind: int, selection: Span) -> dict[str, Any]:
    if selection.end == selection.start or not name:
        selection = Span(node.span.start, node.span.start)
    lsp_symbol: dict[str, Any] = {
        "name": name or "?",
        "kind": kind,
        "range": view.positions.range(node.span),
        "selectionRange": view.positions.range(selection),
        "children": list(_symbols(view, _members(node))),
    }
    if isinstance(node, tree.ChildSpec):
        lsp_symbol["detail"] = child_summary(node, view.text)
    elif isinstance(node, tree.ServiceDef) and not node.has_start:
        lsp_symbol["detail"] = "entity" if node.is_entity else "sharded"
    elif isinstance(node, tree.FunctionDef | tree.Handler) and node.kind not in (
        "",
        "call",
        "cast",
    ):
        lsp_symbol["detail"] = node.kind
    return lsp_symbol


def _members(node: tree.Node) -> Iterable[tree.Node]:
    match node:
        case tree.SumDef():
            return node.variants
        case tree.StructDef(is_data=False):
            return node.fields
        case tree.ServiceDef():
            return (*node.functions, *node.handlers)
        case tree.SupervisorDef():
            return node.children
        case tree.InterfaceDef() | tree.ImplDef():
            return node.methods
        case tree.ModuleDef():
            return node.body.statements
        case tree.TestBlock() if node.word == "describe":
            return node.body.statements
    return ()


def folding_ranges(view: View) -> list[dict[str, Any]]:
    """Return folding ranges for multi-line blocks and for consecutive imports or comments."""
    source_tree = view.analysis.module.original_tree or view.analysis.module.tree
    ranges: dict[int, dict[str, Any]] = {}

    def fold(start: int, end: int, kind: str | None = None) -> None:
        first, last = (view.positions.position(at)["line"] for at in (start, end))
        if last > first and first not in ranges:
            ranges[first] = {"startLine": first, "endLine": last}
            if kind is not None:
                ranges[first]["kind"] = kind

    for node in preorder(*source_tree.items):
        if not isinstance(node, tree.Block | tree.Clause):
            fold(*node.span)
    imports = [item for item in source_tree.items if isinstance(item, tree.Import)]
    if len(imports) > 1:
        fold(imports[0].span.start, imports[-1].span.end, "imports")
    start: int | None = None
    offset = 0
    for line in [*view.text.splitlines(keepends=True), ""]:
        is_comment = line.lstrip().startswith("#")
        if is_comment and start is None:
            start = offset
        elif not is_comment and start is not None:
            fold(start, offset - 1, "comment")
            start = None
        offset += len(line)
    return [ranges[line] for line in sorted(ranges)]
