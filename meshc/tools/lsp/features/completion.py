"""Code completion.

Completion uses the existing AST and types. Error recovery (`meshc.syntax.recovery.repairs`)
preserves incomplete code in both.
"""

import re
from collections.abc import Iterable, Iterator
from typing import Any

from meshc.library_table import LIBRARY
from meshc.modules.desugar_tests import TEST_NAMES
from meshc.modules.exports import library_modules
from meshc.syntax import tree
from meshc.syntax.builder.decorators import DECORATORS
from meshc.syntax.soft_keywords import TEST_WORDS, is_test_file
from meshc.syntax.token_kinds import CODE, KEYWORDS, kind_set
from meshc.syntax.walk import children
from meshc.tools.ide.decorators import describe_option, options_at, python_option_at
from meshc.tools.ide.entity_views import entity_at, indexed_before
from meshc.tools.ide.members import Member, members_of_module, members_of_value
from meshc.tools.ide.symbol_info import header_of, library_signature, signatures
from meshc.tools.ide.symbols import Symbol
from meshc.tools.ide.token_index import TokenIndex
from meshc.tools.lsp.features.auto_import import import_edit
from meshc.tools.lsp.markup import safe_markdown
from meshc.tools.lsp.projects import View
from meshc.types.durable.options import OPTIONS
from meshc.types.environment.declarations import BUILT_IN_SUMS, StructInfo, SumInfo
from meshc.types.foreign.declarations import FUNCTION_OPTIONS
from meshc.types.terms.print import show
from meshrt.library.types import LIBRARY_TYPES

_STRINGS = kind_set("STR STEXT REGEX")
_IMPORT_LINE = re.compile(r"\s*(?:import\s|from\s+(?:[A-Z]|$))")
_DOT, _NL = CODE["."], CODE["NL"]
_METHOD, _FUNCTION, _FIELD, _VARIABLE, _MODULE, _VARIANT, _KEYWORD, _STRUCT = (
    2,
    3,
    5,
    6,
    9,
    20,
    14,
    22,
)
_KINDS = {
    "field": _FIELD,
    "method": _METHOD,
    "variant": _VARIANT,
    "type": _STRUCT,
    "service": _MODULE,
}


def completion(view: View, offset: int) -> list[dict[str, Any]]:
    """Return the completion items at `offset` that match the text typed so far."""
    words = view.analysis.names.words
    start = offset
    while start > 0 and (view.text[start - 1].isalnum() or view.text[start - 1] == "_"):
        start -= 1
    if _is_text(words, start):
        return []
    typed = view.text[start:offset]
    candidates = list(_items(view, words, start))
    if typed:
        candidates = [item for item in candidates if _fits(typed, item["label"])]
    return list({item["label"]: item for item in reversed(candidates)}.values())[::-1]


def _fits(typed: str, label: str) -> bool:
    """Return whether `typed` is a case-insensitive subsequence of `label`."""
    letters = iter(label.lower())
    return all(letter in letters for letter in typed.lower())


def _is_text(words: TokenIndex, offset: int) -> bool:
    """Return whether `offset` is inside a string or a comment."""
    at = words.index(offset) - 1
    if at >= 0 and words.kinds[at] in _STRINGS and offset < words.ends[at]:
        return True
    before = words.text.rfind("\n", 0, offset) + 1
    last = words.ends[at] if at >= 0 and words.kinds[at] != _NL else before
    return "#" in words.text[max(before, last) : offset]


def _items(view: View, words: TokenIndex, start: int) -> Iterator[dict[str, Any]]:
    before = words.index(start) - 1
    line = view.text[view.text.rfind("\n", 0, start) + 1 : start]
    is_import = _IMPORT_LINE.match(line) is not None
    if before >= 0 and words.kinds[before] == _DOT and not is_import:
        yield from map(_member, _members(view, words, before))
        return
    if line.strip() == "@":
        yield from (_item(word, _KEYWORD, 0) for word in DECORATORS)
        return
    if python_option_at(view.text, start) is not None:
        yield from (
            _item(name, _FIELD, 0, f":{name}", doc) for name, doc in FUNCTION_OPTIONS.items()
        )
        return
    if (decorator := options_at(words, start)) is not None:
        yield from _options(*decorator)
        return
    if (indexed := indexed_before(words, start)) is not None:
        yield from _index_fields(view, start, indexed)
        return
    if is_import:
        yield from _imports(view, line)
        return
    missing = _missing_fields(view, words, start, before)
    if missing is not None:
        yield from missing
        return
    yield from _variants_left(view, start)
    if words.word(before) == "::" if before >= 0 else False:
        yield from _types(view)
        return
    yield from _locals(view, start)
    yield from _module(view)
    yield from _library(view)
    yield from _elsewhere(view)
    yield from (_item(word, _KEYWORD, 8) for word in KEYWORDS)
    *_, innermost = None, *_around(view.analysis.module.tree, start)
    if isinstance(innermost, tree.ServiceDef) and not innermost.has_start:
        yield _item("watch", _KEYWORD, 8)


def _item(label: str, kind: int, rank: int, detail: str = "", doc: str = "") -> dict[str, Any]:
    lsp_item: dict[str, Any] = {"label": label, "kind": kind, "sortText": f"{rank}{label}"}
    if detail:
        lsp_item["detail"] = detail
    if doc:
        lsp_item["documentation"] = {"kind": "markdown", "value": safe_markdown(doc)}
    return lsp_item


# ---------------------------------------------------------------- after a dot


def _member(member: Member) -> dict[str, Any]:
    rank = 0 if member.kind == "field" else 1
    return _item(member.name, _KINDS.get(member.kind, _FUNCTION), rank, member.header, member.doc)


def _members(view: View, words: TokenIndex, dot: int) -> Iterable[Member]:
    """Return the members of the value, module, service or type before a dot."""
    analysis = view.analysis
    place = words.starts[dot]
    node = next((n for n in _around(analysis.module.tree, place) if _is_object(n, place)), None)
    subject = node.object if isinstance(node, tree.Field) else None
    if words.is_word(dot - 1) and not isinstance(subject, tree.Field):
        name = words.word(dot - 1)
        if name not in analysis.names.local(place):
            module_members = members_of_module(analysis, name)
            if module_members is not None:
                return module_members
    return members_of_value(analysis, analysis.typed.types.get(subject)) if subject else ()


def _is_object(node: tree.Node, dot: int) -> bool:
    """Return whether `node` is the field access that contains the dot at offset `dot`."""
    return (
        isinstance(node, tree.Field) and node.object.span.end <= dot and node.name_span.start > dot
    )


def _around(root: tree.Node, offset: int) -> Iterator[tree.Node]:
    """Yield all nodes that contain `offset` or end at it."""
    stack: list[tree.Node] = [root]
    while stack:
        node = stack.pop()
        if node.span.start <= offset <= node.span.end:
            yield node
            stack.extend(children(node))


# ---------------------------------------------------------------- in lists and literals


def _options(kind: str, others: set[str]) -> Iterator[dict[str, Any]]:
    """Yield the options of `@workflow` or `@step`, except for the `others` that it already has."""
    for name in OPTIONS[kind]:
        if name not in others:
            yield {
                **_item(name, _FIELD, 0, *describe_option(kind, name)),
                "insertText": f"{name}: ",
            }


def _index_fields(view: View, offset: int, indexed: set[str]) -> Iterator[dict[str, Any]]:
    """Yield the fields of the enclosing entity's row, except for those in `indexed`."""
    entity = entity_at(view.analysis.typed, offset)
    if entity is not None and entity.view is not None and entity.view.row is not None:
        for name, type_ in entity.view.row.fields.items():
            if name not in indexed:
                yield _item(name, _FIELD, 0, show(type_))


def _imports(view: View, line: str) -> Iterator[dict[str, Any]]:
    """Yield module names, or a module's exports inside its import list."""
    parts = line.split()
    if parts[0] == "from" and len(parts) > 2:
        path = parts[1]
        name = view.analysis.scope.paths.get(path)
        if name in view.analysis.modules:
            for export in sorted(view.analysis.exports(name)):
                symbol = view.analysis.meanings.resolve_import(name, export)
                yield _symbol_item(view, export, symbol, 0)
        for function in sorted(library_modules().get(path, ())):
            yield _item(function, _FUNCTION, 1)
        return
    if parts[0] == "import" and "as" in parts:
        return
    own_path = view.analysis.module.path_name
    yield from (_item(path, _MODULE, 0) for path in view.analysis.scope.paths if path != own_path)
    yield from (_item(module, _MODULE, 1) for module in library_modules())


def _missing_fields(
    view: View, words: TokenIndex, start: int, before: int
) -> Iterator[dict[str, Any]] | None:
    """Return the missing fields of a struct literal, or None if no field name is expected here."""
    at = before
    while at >= 0 and words.kinds[at] == _NL:
        at -= 1
    if at < 0 or words.word(at) not in ("{", ","):
        return None
    literals = [
        n for n in _around(view.analysis.module.tree, start) if isinstance(n, tree.StructLiteral)
    ]
    if not literals:
        return None
    literal = literals[-1]
    if any(field.value.span.start < start < field.value.span.end for field in literal.fields):
        return None
    symbol = view.analysis.meanings.type_named(literal.path) if literal.path else None
    interface = view.analysis.meanings.modules.get(symbol.module) if symbol else None
    info = interface.types.get(literal.path[-1]) if interface is not None else None
    if not isinstance(info, StructInfo):
        return None
    provided_names = {field.name for field in literal.fields if field.name_span.start != start}
    return (_field_item(info, field) for field in info.fields if field not in provided_names)


def _field_item(info: StructInfo, name: str) -> dict[str, Any]:
    # Required fields are listed first.
    rank = int(name in info.defaults)
    detail = show(info.fields[name]) + info.default_suffix(name)
    return {**_item(name, _FIELD, rank, detail), "insertText": f"{name}: "}


def _variants_left(view: View, start: int) -> Iterator[dict[str, Any]]:
    """Yield the variants that a `case` does not cover yet, if the cursor is at the start of an
    arm.
    """
    analysis = view.analysis
    line = view.text[view.text.rfind("\n", 0, start) + 1 : start]
    if line.rpartition(";")[2].strip():
        return
    for node in reversed(list(_around(analysis.module.tree, start))):
        if not isinstance(node, tree.Case):
            continue
        if any(a.body.span.start <= start <= a.body.span.end for a in node.arms if not a.is_bare):
            continue
        info = analysis.meanings.type_info(analysis.typed.types.get(node.subject))
        if isinstance(info, SumInfo):
            taken = {getattr(arm.pattern, "name", "") for arm in node.arms}
            for name, variant in info.variants.items():
                if name not in taken:
                    holes = ", ".join("_" for _ in variant.payload)
                    text = f"{name}({holes}) -> " if holes else f"{name} -> "
                    yield {**_item(name, _VARIANT, 0), "insertText": text}
        return


# ---------------------------------------------------------------- names


def _symbol_item(view: View, name: str, symbol: Symbol | None, rank: int) -> dict[str, Any]:
    if symbol is None:
        return _item(name, _VARIABLE, rank)
    overloads = signatures(view.analysis, symbol)
    if not overloads:
        return _item(name, _STRUCT, rank)
    return _item(name, _FUNCTION, rank, header_of(overloads[0]), overloads[0].doc)


def _locals(view: View, offset: int) -> Iterator[dict[str, Any]]:
    names = view.analysis.names
    types = {}
    for name in names.occurrences:
        if name.symbol.is_local and name.node in view.analysis.typed.types:
            types[name.symbol] = view.analysis.typed.types[name.node]
    for label, symbol in names.local(offset).items():
        yield _item(label, _VARIABLE, 0, show(types[symbol]) if symbol in types else "")


def _module(view: View) -> Iterator[dict[str, Any]]:
    """Yield the names that the module defines or imports."""
    analysis = view.analysis
    interface = analysis.typed.interface
    name = interface.name
    for function in interface.functions:
        yield _symbol_item(view, function, Symbol("function", name, function), 1)
    for actor in interface.actors:
        yield _symbol_item(view, actor, Symbol("actor", name, actor), 1)
    for label, module in analysis.scope.names.items():
        yield _symbol_item(view, label, analysis.meanings.resolve_import(module, label), 1)
    for service in interface.services:
        yield _item(service, _MODULE, 2)
    for qualifier in analysis.scope.qualifiers:
        yield _item(qualifier, _MODULE, 2)
    for module in (name, *analysis.scope.visible):
        other = analysis.meanings.modules[module]
        for info in other.types.values():
            if info.public or module == name:
                yield _item(info.name, _STRUCT, 2)
                yield from _variants(info)
    for built_in in BUILT_IN_SUMS.values():
        yield from _variants(built_in)
    for item in analysis.module.tree.items:
        if isinstance(item, tree.Let) and isinstance(item.pattern, tree.PName):
            yield _item(item.pattern.name, _VARIABLE, 1)


def _variants(info: object) -> Iterator[dict[str, Any]]:
    if isinstance(info, SumInfo):
        yield from (_item(variant, _VARIANT, 2, info.name) for variant in info.variants)


def _types(view: View) -> Iterator[dict[str, Any]]:
    analysis = view.analysis
    for module in (analysis.scope.name, *analysis.scope.visible):
        for info in analysis.meanings.modules[module].types.values():
            if info.public or module == analysis.scope.name:
                yield _item(info.name, _STRUCT, 0)
    yield from (_item(name, _STRUCT, 1) for name in (*LIBRARY_TYPES, *BUILT_IN_SUMS))


def _library(view: View) -> Iterator[dict[str, Any]]:
    for name, function in LIBRARY.items():
        if "." not in name and "/" not in name:
            yield _item(name, _FUNCTION, 3, function.heading, library_signature(function).doc)
    yield from (_item(module, _MODULE, 4) for module in library_modules() if module)
    if is_test_file(view.analysis.source.path):
        for name, library_name in TEST_NAMES.items():
            if " " not in name:
                function = LIBRARY[library_name]
                yield _item(name, _FUNCTION, 3, function.heading, library_signature(function).doc)
        yield from (_item(word, _KEYWORD, 8) for word in TEST_WORDS)


def _elsewhere(view: View) -> Iterator[dict[str, Any]]:
    """Yield the exports of other modules, each with an edit that adds its import."""
    analysis = view.analysis
    names_in_scope = {*analysis.scope.names, *analysis.typed.interface.functions}
    for path, name in analysis.scope.paths.items():
        if name == analysis.scope.name or name not in analysis.modules:
            continue
        for export in sorted(analysis.exports(name) - names_in_scope):
            item = _symbol_item(view, export, analysis.meanings.resolve_import(name, export), 5)
            edit = view.positions.edit(*import_edit(analysis, path, export))
            yield {**item, "additionalTextEdits": [edit], "labelDetails": {"description": path}}
