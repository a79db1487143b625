"""The edits that keep the stored name of a definition when it is renamed."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from meshc.modules.naming import Stored, default_stored_name
from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.soft_keywords import is_test_file
from meshc.tools.ide.name_table import DEFINITION
from meshc.tools.ide.symbols import Occurrence
from meshc.tools.ide.workspace import Analysis, Workspace
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import Scheme, TCon, Type, children, prune
from meshc.types.typed import TypedModule

_Member = tree.StructField | tree.Variant | tree.Handler


def keep_stored_name(
    workspace: Workspace, analysis: Analysis, place: Occurrence, new: str
) -> list[tuple[Span, str]]:
    """Return the edits of `@stored` for renaming the name at `place` to `new`.

    A definition that is in a store gets the decorator. It loses it when `new` is its stored name.
    """
    node, symbol, text = place.node, place.symbol, analysis.source.text
    if place.role != DEFINITION or not isinstance(node, Stored | _Member):
        return []
    if isinstance(node, _Member):
        before, after = node.name, new
    else:
        renamed = replace(node, name=new)
        before, after = (default_stored_name(symbol.module, item) for item in (node, renamed))
    if before == after:
        return []
    if node.stored is not None:
        return [(_removal(analysis, node.stored), "")] if node.stored.name == after else []
    if isinstance(node, tree.ServiceDef) and node.is_entity:
        word = analysis.names.words.find("entity", *node.span)
        assert word is not None
        return [(Span(word.end, word.end), f'("{before}")')]
    if isinstance(node, tree.FunctionDef):
        is_stored = node.durable is not None
    elif isinstance(node, tree.Handler):
        service = analysis.typed.interface.services[symbol.owner]
        is_stored = service.entity is not None and node.kind != "watch"
    else:
        modules = [
            other.typed
            for other in workspace.analyses().values()
            if not is_test_file(other.source.path)
        ]
        type_name = symbol.owner if isinstance(node, _Member) else symbol.name
        is_stored = (symbol.module, type_name) in _stored_types(modules)
    start = node.span.start
    indent = text[text.rfind("\n", 0, start) + 1 : start]
    gap = " " if isinstance(node, _Member) or indent.strip() else f"\n{indent}"
    return [(Span(start, start), f'@stored("{before}"){gap}')] if is_stored else []


def _removal(analysis: Analysis, decorator: tree.StoredName) -> Span:
    """Return the span of `@stored(…)` and the spaces after it, or of the `(…)` of `@entity`."""
    word = analysis.names.words.find("entity", *decorator.span)
    if word is not None:
        return Span(word.end, decorator.span.end)
    rest = analysis.source.text[decorator.span.end :]
    return Span(decorator.span.start, decorator.span.end + len(rest) - len(rest.lstrip()))


def _stored_types(modules: Collection[TypedModule]) -> set[tuple[str, str]]:
    """Return the module and the name of each type or service that stored data can mention."""
    declarations = {module.name: module.interface.types for module in modules}
    reached: set[tuple[str, str]] = set()
    stack = [type_ for module in modules for type_ in _roots(module)]
    while stack:
        type_ = prune(stack.pop())
        stack += children(type_)
        if not isinstance(type_, TCon) or not type_.module or (type_.module, type_.name) in reached:
            continue
        reached.add((type_.module, type_.name))
        info = declarations.get(type_.module, {}).get(type_.name)
        if isinstance(info, StructInfo):
            stack += info.fields.values()
        elif isinstance(info, SumInfo):
            stack += (part for variant in info.variants.values() for part in variant.payload)
    return reached


def _roots(module: TypedModule) -> Iterator[Type]:
    """Yield the types of the states, requests, runs, steps, signals and streams of a module."""
    yield from (function.type for function in (*module.workflows, *module.steps))
    names = "Signal", "Stream"
    yield from (t for t in module.types.values() if isinstance(t, TCon) and t.built_in in names)
    for service in module.interface.services.values():
        yield from (upgrade.old for upgrade in service.upgrades)
        if service.sharding is not None:
            # The next build must read the state and the mailbox of each key.
            yield from filter(None, (service.sharding.state, service.sharding.message))
        if service.entity is not None:
            yield service.entity.state
            for client in service.clients.values():
                yield client.type.type if isinstance(client.type, Scheme) else client.type
