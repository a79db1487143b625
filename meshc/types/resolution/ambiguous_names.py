"""Detection of uses of ambiguous names (E0071).

Name lookup takes the last import that provides a name. This check runs after inference, and reports
each use for which another definition has the same priority. A clash that no code uses is harmless.
The module's own definitions and those that `from … import` lists have priority over the types and
services that an import brings implicitly. Variants are handled in `shared_variants`.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterator

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.annotations import selects_built_in
from meshc.types.declarations.declarations import exported_value
from meshc.types.environment.declarations import AliasInfo, Interface
from meshc.types.environment.refs import ClientRef, LibraryRef, LocalRef, StructRef, VariantRef
from meshc.types.terms.print import show_scheme
from meshc.types.terms.term import TCon, prune
lazy from meshc.types.resolution.derived_functions import static_member

_Namespace = Callable[[Context, str], list[str]]
"""A function that returns the modules that a name could come from."""


def check_ambiguous_names(cx: Context) -> None:
    """Report every use of an ambiguous name, in place of the other errors of its definition."""
    if not _has_clashes(cx):
        return
    for item in cx.scope.tree.items:
        uses = [use for use in _uses(cx, item) if len(use[3]) > 1]
        if uses:
            cx.diagnostics = [
                diagnostic
                for diagnostic in cx.diagnostics
                if diagnostic.code in ("E0023", "E0071")
                or not item.span.start <= diagnostic.span.start < item.span.end
            ]
        for span, qualifier, name, modules in uses:
            _report(cx, span, qualifier, name, modules)


def qualified_spelling(cx: Context, module: str, name: str) -> str:
    """Return advice on how to write `name` so that it refers to the definition in `module`."""
    scope = cx.scope
    for qualifier in scope.qualifiers:
        providers = scope.shared_qualifiers.get(qualifier, {}).get(name, ())
        if (
            not _is_own_member(cx, qualifier, name)
            and scope.module_of(qualifier, name) == module
            and not providers[1:]
        ):
            return f"write `{qualifier}.{name}`"
    last = module.rpartition(".")[2]
    if last in scope.qualifiers:
        parts = module.split(".")[-2:] if "." in module else ["Other", module]
        alias = "".join(part[:1].upper() + part[1:] for part in parts)
        return f"write `import {module} as {alias}`, and qualify `{name}` with that name"
    return f"add `import {module}` and write `{last}.{name}`"


def report_ambiguous_name(
    cx: Context, span: Span, name: str, meanings: list[str], advice: str
) -> None:
    """Report E0071 for a use of `name`. `meanings` are the full names that it could refer to."""
    label = "this could be " + " or ".join(f"`{meaning}`" for meaning in meanings)
    cx.error("E0071", f"`{name}` is ambiguous", span, label=label, helps=[advice])


def _report(cx: Context, span: Span, qualifier: str, name: str, modules: list[str]) -> None:
    meanings = [f"{module}.{name}" for module in modules]
    spellings = [qualified_spelling(cx, module, name) for module in modules]
    advice = spellings[-1]
    if cx.scope.name in modules:
        advice = f"rename this module's `{name}`, or remove it from the import and {advice}"
    elif all(module in cx.world.others for module in modules):
        advice = ", or ".join(spellings)
    spelling = f"{qualifier}.{name}" if qualifier else name
    report_ambiguous_name(cx, span, spelling, meanings, advice)


def _has_clashes(cx: Context) -> bool:
    """Return whether any name has two definitions. Most modules need no further work."""
    scope, interface, others = cx.scope, cx.world.current, cx.world.others
    names = Counter(name for module in others.values() for name in module.traits)
    names.update(name for module in scope.visible for name, _ in others[module].public_types())
    services = Counter(name for module in scope.qualified for name in others[module].services)
    return bool(
        scope.shared_qualifiers
        or scope.shared_names
        or any(count > 1 for count in (*names.values(), *services.values()))
        or {*scope.names, *scope.qualifiers}
        & {*interface.types, *interface.traits, *interface.services}
    )


def _uses(cx: Context, item: tree.Node) -> Iterator[tuple[Span, str, str, list[str]]]:
    """Yield the span, qualifier, name and possible modules of each name that `item` uses."""
    nodes = list(descendants(item))
    parameters = {name for node in nodes for name in getattr(node, "type_params", ())}
    qualifiers: set[tree.Node] = set()

    def path(span: Span, dotted: str, *spaces: _Namespace) -> tuple[Span, str, str, list[str]]:
        qualifier, _, member = dotted.rpartition(".")
        if qualifier in cx.scope.qualifiers:
            providers = cx.scope.shared_qualifiers.get(qualifier, {})
            return span, qualifier, member, list(providers.get(member, ()))
        for space in spaces if dotted not in parameters else ():
            if modules := space(cx, dotted):
                return span, "", dotted, modules
        return span, "", dotted, []

    # A node precedes its children, so a qualifier is recognized before it is visited.
    for node in nodes:
        ref = cx.refs.get(node)
        match node:
            case tree.TypeName() if not selects_built_in(cx, node):
                yield path(node.span, ".".join(node.path), _types, _services)
            case tree.Bound():
                yield path(node.span, ".".join(node.trait), _traits)
            case tree.ImplDef():
                header = cx.source.text[slice(*node.span)].partition("\n")[0]
                span = Span(node.span.start, node.span.start + len(header))
                yield path(span, ".".join(node.trait), _traits)
                yield path(span, ".".join(node.target), _types)
            case tree.PStruct():
                yield path(node.span, ".".join(node.path), _types)
            case tree.PConstructor(qualifier=str(qualifier)):
                is_type = "." in qualifier or _types(cx, qualifier)
                if qualifier in cx.scope.qualifiers and not is_type:
                    qualifier = f"{qualifier}.{node.name}"
                yield path(node.span, qualifier, _types)
            case tree.Field(object=tree.Name() as qualifier) if qualifier not in cx.refs:
                qualifiers.add(qualifier)
                if _is_module_member(cx, qualifier.name, node.name):
                    _, _, _, modules = path(node.span, f"{qualifier.name}.{node.name}")
                    if _is_own_member(cx, qualifier.name, node.name):
                        module = str(cx.scope.module_of(qualifier.name, node.name))
                        modules = [f"{cx.scope.name}.{qualifier.name}", module]
                    yield node.span, qualifier.name, node.name, modules
                elif isinstance(ref, ClientRef):
                    yield path(qualifier.span, qualifier.name, _services)
                elif not isinstance(ref, LibraryRef):
                    yield path(qualifier.span, qualifier.name, _types, _services, _traits)
            case tree.Name() if node not in qualifiers and not isinstance(
                ref, LocalRef | VariantRef
            ):
                yield path(node.span, node.name, _types if isinstance(ref, StructRef) else _values)


def _is_module_member(cx: Context, qualifier: str, name: str) -> bool:
    """Return whether `qualifier.name` refers to an export of a module, and not of a type."""
    module = cx.scope.module_of(qualifier, name)
    if module is None:
        return False
    interface = cx.world.others[module]
    if exported_value(cx, module, name) or name in {*interface.services, *interface.traits}:
        return True
    is_variant = any(variant.ref.name == name for variant in interface.constructors())
    return not _types(cx, qualifier) if is_variant else name in interface.types


def _is_own_member(cx: Context, qualifier: str, name: str) -> bool:
    """Return whether `qualifier.name` is a function of a service or type of this module."""
    service = cx.world.current.services.get(qualifier)
    if service is not None and name in service.clients:
        return True
    return qualifier in cx.world.current.types and static_member(cx, qualifier, name) is not None


def _values(cx: Context, name: str) -> list[str]:
    # A function that is both defined and imported is a duplicate (`declarations.duplicates`).
    return list(cx.scope.shared_names.get(name, ()))


def _types(cx: Context, name: str) -> list[str]:
    def identity(module: Interface) -> Hashable:
        info = module.types.get(name)
        if info is None or not (info.public or module is cx.world.current):
            return None
        if not isinstance(info, AliasInfo) or info.target is None:
            return module.name, name
        # An alias that re-exports a type, or that equals another alias, adds no meaning.
        target = prune(info.target)
        if isinstance(target, TCon) and [*map(prune, target.args)] == [*info.variables]:
            return target.module, target.name
        return show_scheme(target, qualified=True) if not info.variables else module.name

    return _owners(cx, name, identity, cx.scope.visible)


def _services(cx: Context, name: str) -> list[str]:
    def identity(module: Interface) -> Hashable:
        return module.name if name in module.services else None

    return _owners(cx, name, identity, cx.scope.qualified)


def _traits(cx: Context, name: str) -> list[str]:
    def identity(module: Interface) -> Hashable:
        return module.name if name in module.traits else None

    # An interface is also visible without an import, in which case the nearest package wins.
    modules, distances = cx.world.others, cx.scope.distances
    packages = [tuple(m for m in modules if distances.get(m, 0) == steps) for steps in range(3)]
    return _owners(cx, name, identity, cx.scope.visible, *packages)


def _owners(
    cx: Context, name: str, identity: Callable[[Interface], Hashable], *implicit: tuple[str, ...]
) -> list[str]:
    """Return the modules with different definitions of `name` that have top priority.

    Args:
        identity: Identifies the definition of the name in a module, or returns None.
        implicit: The groups of modules that provide names without listing them, by priority.
    """
    scope, world = cx.scope, cx.world
    listed = scope.shared_names.get(name, (scope.names.get(name, ""),))
    explicit = [world.others[module] for module in listed if module in world.others]
    defined = [identity(interface) is not None for interface in explicit]
    if any(defined) and not all(defined):
        # The imports provide different kinds of definition, and lookup knows only the last one.
        return list(scope.shared_names[name])
    groups = [[world.current], explicit]
    if not scope.is_repl_input:
        groups = [groups[0] + explicit]
    for group in (*groups, *([world.others[m] for m in modules] for modules in implicit)):
        owners = {identity(interface): interface.name for interface in group}
        owners.pop(None, None)
        if owners:
            return list(owners.values())
    return []
