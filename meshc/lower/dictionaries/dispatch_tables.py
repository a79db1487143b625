"""Dispatch tables and registration of impls.

Each dynamically dispatched method has a table, keyed by class, in the module that declares its
trait. Every module that implements the trait adds its functions to that table. Impls of the traits
that the standard library calls (formatting, equality, ordering, hashing, arithmetic) are also
registered with the runtime.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.dictionaries.references import suspending, suspends, table, target
from meshc.lower.foreign.descriptors import class_of
from meshc.lower.foreign.names import parse_expression, resolve_dotted
from meshc.lower.pyast.names import Locals
from meshc.types.environment.refs import PartialRef, TraitRef
from meshc.types.environment.traits import SHARED_CLASSES
from meshc.types.typed import Impl, TypedModule
from meshrt.library.types import LIBRARY_TYPES

# Types whose values may be instances of subclasses. For example, Pid has subclasses for local
# processes, jobs and remote processes, and some of them are defined later.
_WITH_SUBCLASSES = [name for name, type_ in LIBRARY_TYPES.items() if type_.has_subclasses]


def impls(module: ModuleContext) -> Statements:
    """Return the statements that register a module's impls."""
    f = Lowerer(module, Locals(module.names, None), None, False)
    out: Statements = []
    for impl in module.typed.impls:
        if impl.is_registered and impl.methods:
            before = f.py.at(impl.definition.span)
            out.append(_implement(f, impl))
            f.py.back(before)
    out += _tables(f)
    return out


def _implement(f: Lowerer, impl: Impl) -> ast.stmt:
    """Return the statement that registers an impl of a built-in trait with the runtime."""
    py = f.py
    name = impl.target.name
    if impl.target.module is not None:
        name = impl.target.stored_name
        if impl.target.module != f.module.typed.name:
            # The runtime finds the type by name, so its module must be loaded first.
            f.module.import_module(impl.target.module)
    keys: list[ast.expr | None] = []
    values: list[ast.expr] = []
    for method, ref in impl.methods.items():
        function = target(f, ref)
        keys.append(py.constant(method))
        values.append(suspending(f, function) if suspends(f, ref) else function)
    methods = ast.Dict(keys, values, **py.place)
    arguments = [py.constant(name), py.constant(impl.trait), methods]
    return py.expression(py.call(f.runtime("meshrt.values", "implement"), arguments))


def _tables(f: Lowerer) -> Statements:
    """Define the dispatch tables of this module's traits, and add its impls to imported tables."""
    module, py = f.module, f.py
    effects = module.effects
    entries: dict[tuple[str, str], list[tuple[ast.expr, ast.expr]]] = {}
    for trait, method in sorted(effects.dispatched):
        if effects.traits.get(trait) == module.typed.name:
            entries[trait, method] = []
    deferred: Statements = []
    for impl in module.typed.impls:
        selected = effects.selected.get((impl.trait, impl.class_name))
        if selected not in (None, (module.typed.name, impl.title)):
            continue
        # Python code can pass values that the program does not. The type that owns a shared class
        # then wins. That class is always first in a type's list of classes.
        owner = SHARED_CLASSES.get(impl.target.built_in)
        skipped = int(selected is None and owner is not None and _has_impl(f, impl.trait, owner))
        for method, ref in impl.methods.items():
            if (impl.trait, method) in effects.dispatched:
                function = target(f, PartialRef(ref, impl.passed.get(method, [])))
                rows = entries.setdefault((impl.trait, method), [])
                if effects.has_lazy_globals and class_of(module, impl.target) is not None:
                    # Looking up the class would import its package.
                    find = py.lambda_(py.arguments([]), classes(f, impl)[0])
                    by_class = table(f, TraitRef(impl.trait, method, 0))
                    deferred.append(py.expression(py.method(by_class, "defer", [find, function])))
                else:
                    rows += [(cls, function) for cls in classes(f, impl)[skipped:]]
    out: Statements = []
    for (trait, method), rows in entries.items():
        name = table(f, TraitRef(trait, method, 0))
        assert isinstance(name, ast.Name)
        if effects.traits[trait] == module.typed.name:
            content: ast.expr = ast.Dict([key for key, _ in rows], [v for _, v in rows], **py.place)
            if _has_impl_with_subclasses(f, trait):
                maker = module.names.import_name("meshrt.values.dispatch_table", "ByClass")
                content = py.call(py.name(maker), [content])
            out.append(py.assign(name.id, content))
        else:
            out += [py.assign_item(name, key, function) for key, function in rows]
    return out + deferred


def _has_impl_with_subclasses(f: Lowerer, trait: str) -> bool:
    """Return whether a trait is implemented for a type whose values may belong to subclasses."""
    return any(_has_impl(f, trait, name) for name in _WITH_SUBCLASSES) or any(
        impl.trait == trait and class_of(f.module, impl.target) is not None
        for typed in f.module.effects.modules.values()
        for impl in typed.impls
    )


def _has_impl(f: Lowerer, trait: str, name: str) -> bool:
    """Return whether the program implements a trait for the built-in type `name`."""
    return any(
        impl.trait == trait and impl.target.built_in == name
        for typed in f.module.effects.modules.values()
        for impl in typed.impls
    )


def library_classes(f: Lowerer, name: str) -> list[ast.expr]:
    """Return the Python classes that represent a standard library type."""
    classes: list[ast.expr] = []
    for full in LIBRARY_TYPES[name].classes:
        module, _, cls = full.rpartition(".")
        imported = cls if module == "builtins" else f.module.names.import_name(module, cls)
        classes.append(f.py.name(imported))
    return classes


def classes(f: Lowerer, impl: Impl) -> list[ast.expr]:
    """Return the Python classes that represent an impl's target type."""
    type_ = impl.target
    if type_.module is None:
        return library_classes(f, type_.name)
    python = class_of(f.module, type_)
    if python is not None:
        return [parse_expression(f, resolve_dotted(f, python, is_deferred=False))]
    typed = f.module.effects.modules[type_.module]
    for struct in typed.structs:
        if struct.ref.name == type_.name:
            return [f.py.name(f.module.definition(type_.module, ("struct", type_.name)))]
    return [
        f.py.name(
            f.module.definition(
                type_.module,
                ("variant" if variant.arity else "class", type_.name, variant.name),
            )
        )
        for sum_ in typed.sums
        if sum_.definition.name == type_.name
        for variant in sum_.variants
    ]


def claim_tables(f: Lowerer, typed: TypedModule) -> None:
    """Import the dispatch tables, functions and classes that the module's impls need."""
    for impl in typed.impls:
        for method, ref in impl.methods.items():
            if (impl.trait, method) in f.module.effects.dispatched:
                table(f, TraitRef(impl.trait, method, 0))
                target(f, PartialRef(ref, impl.passed.get(method, [])))
                classes(f, impl)
