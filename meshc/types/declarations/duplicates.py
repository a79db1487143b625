"""Detection of duplicate definitions in a module (E0023).

Functions can be overloaded by arity, and are checked when their clauses are grouped
(`declarations`). All other names must be unique within their namespace. Types and services each
have their own namespace. Actors, supervisors and top-level `let` bindings share one with functions.
An explicitly imported name conflicts with any value of the same name.
"""

from collections.abc import Iterable

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context

_Named = tuple[str, Span]


def check_duplicates(cx: Context) -> None:
    """Report every duplicate definition in the module."""
    types: list[_Named] = []
    services: list[_Named] = []
    values: dict[str, Span] = {}
    for item in cx.scope.tree.items:
        if isinstance(item, tree.StructDef | tree.SumDef | tree.AliasDef):
            types.append((item.name, item.name_span))
        if isinstance(item, _Generic):
            _check_parameters(cx, item)
        for method in item.methods if isinstance(item, tree.InterfaceDef | tree.ImplDef) else ():
            _check_parameters(cx, method)
        if isinstance(item, tree.StructDef):
            fields = [(field.name, field.span) for field in item.fields]
            _check(cx, fields, f"field `{{}}` of `{item.name}`", {})
        elif isinstance(item, tree.SumDef):
            variants = [(variant.name, variant.name_span) for variant in item.variants]
            _check(cx, variants, f"variant `{{}}` of `{item.name}`", {})
        elif isinstance(item, tree.FunctionDef):
            first = values.setdefault(item.name, item.name_span)
            if first is not item.name_span and not _is_function(cx, item.name, first):
                cx.redefinition(f"`{item.name}` already defined", item.name_span, first)
        elif isinstance(item, tree.ServiceDef):
            services.append((item.name, item.name_span))
        elif isinstance(item, tree.ActorDef | tree.SupervisorDef):
            _check(cx, [(item.name, item.name_span)], "`{}`", values)
        elif isinstance(item, tree.Let):
            _check(cx, _pattern_bindings(item.pattern), "`{}`", values)
    _check_python_functions(cx)
    _check(cx, types, "type `{}`", {})
    _check(cx, services, "service `{}`", {})
    _check_imports(cx, values)


def _check_python_functions(cx: Context) -> None:
    """Report `@python` functions that have more than one clause."""
    for overload in cx.world.current.overloads():
        first, *others = overload.clauses
        if others and any(definition.python for definition in overload.clauses):
            cx.redefinition(f"`{first.name}` already defined", others[0].name_span, first.name_span)


def _check_imports(cx: Context, values: dict[str, Span]) -> None:
    """Report every definition of a value whose name is also imported."""
    for item in cx.scope.tree.items:
        if not isinstance(item, tree.Import) or item.names is None:
            continue
        for name, span in item.names:
            if name in values and (name in cx.scope.names or name in cx.scope.library_names):
                owner = ".".join(item.path)
                cx.error(
                    "E0023",
                    f"`{name}` is defined here and imported from `{owner}`",
                    values[name],
                    label="defined here",
                    labels=[Label(span, "imported here")],
                    helps=[
                        f"rename this definition, or `import {owner}` and write "
                        f"`{item.path[-1]}.{name}` for the other"
                    ],
                )


_GenericType = tree.StructDef | tree.SumDef | tree.AliasDef | tree.InterfaceDef
_Generic = _GenericType | tree.GenericDef


def _check_parameters(cx: Context, item: _Generic | tree.MethodSignature) -> None:
    for at, name in enumerate(item.type_params):
        if name in item.type_params[:at]:
            cx.error(
                "E0023",
                f"type parameter `{name}` of `{item.name}` already defined",
                item.name_span,
                label=f"has two type parameters called `{name}`",
                helps=["rename one of them, or remove it"],
            )


def _is_function(cx: Context, name: str, span: Span) -> bool:
    functions = cx.world.current.functions.get(name)
    overloads = functions.overloads.values() if functions is not None else ()
    return any(d.name_span == span for overload in overloads for d in overload.clauses)


def _pattern_bindings(pattern: tree.Pattern) -> list[_Named]:
    """Return the names that the pattern of a top-level `let` binds."""
    if isinstance(pattern, tree.PName):
        return [(pattern.name, pattern.span)]
    if isinstance(pattern, tree.PTuple):
        return [named for item in pattern.items for named in _pattern_bindings(item)]
    return []


def _check(cx: Context, names: Iterable[_Named], template: str, first: dict[str, Span]) -> None:
    """Report the `names` that are already in `first`, and add the others to it."""
    for name, span in names:
        earlier = first.setdefault(name, span)
        if earlier is not span:
            cx.redefinition(template.replace("{}", name, 1) + " already defined", span, earlier)
