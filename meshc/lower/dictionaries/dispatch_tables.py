"""What impls leave in a module besides their functions.

For each method that is looked up by class somewhere, the trait's module has a table, and
every module with an impl of that trait enters its functions into it. Impls of the traits that
the library itself asks values for (text forms, equality, order, hashing, arithmetic) are made
known to it.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.dictionaries.references import suspending, suspends, table, target
from meshc.lower.foreign.conversions import class_of
from meshc.lower.foreign.names import meaning, placed
from meshc.lower.pyast.names import Locals
from meshc.types.dictionaries.passing import SHARED_CLASSES
from meshc.types.environment.declarations import BUILT_IN_SUMS
from meshc.types.environment.refs import PartialRef, TraitRef
from meshc.types.terms.term import TCon
from meshc.types.typed import Impl, TypedModule
from meshrt.library_types import LIBRARY_TYPES

KNOWN_TO_THE_LIBRARY = frozenset(
    {
        *("Display", "Debug", "Eq", "Ord", "Hash", "Iterable", "Iterator"),
        *("Add", "Sub", "Mul", "Div", "Mod", "Neg"),
    }
)
# Those of Pid are of processes here, of jobs, on other nodes; some may be defined later.
_WITH_SUBCLASSES = [name for name, type_ in LIBRARY_TYPES.items() if type_.has_subclasses]


def impls(module: ModuleContext) -> Statements:
    """The statements that make a module's impls known."""
    f = Lowerer(module, Locals(module.names, None), None, False)
    out: Statements = []
    for impl in module.typed.impls:
        known = impl.trait in KNOWN_TO_THE_LIBRARY and impl.methods
        if known and _is_ours_to_change(module, impl.target):
            before = f.py.at(impl.definition.span)
            out.append(_implement(f, impl))
            f.py.back(before)
    out += _tables(f)
    return out


def _is_ours_to_change(module: ModuleContext, type_: TCon) -> bool:
    """Whether the library can go by an impl for a type. The classes of its other types serve the
    runtime too, which would take the program's text or equality for its own; those of Python have
    theirs."""
    if type_.module is None:
        return type_.name in BUILT_IN_SUMS
    return class_of(module, type_) is None


def _implement(f: Lowerer, impl: Impl) -> ast.stmt:
    """Tell the library of an impl of one of its traits."""
    py = f.py
    name = impl.target.name
    if impl.target.module is not None:
        name = f"{impl.target.module}.{name}"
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
    """The tables of the module's own traits, with what its own impls put there; entries of
    its impls in other modules' tables."""
    module, py = f.module, f.py
    effects = module.effects
    entries: dict[tuple[str, str], list[tuple[ast.expr, ast.expr]]] = {}
    for trait, method in sorted(effects.dispatched):
        if effects.traits.get(trait) == module.typed.name:
            entries[trait, method] = []
    for impl in module.typed.impls:
        # Where two types of one class have impls, the table holds that of the class's own type.
        # The shared class is the first of a type's classes.
        skipped = int(_has_impl(f, impl.trait, SHARED_CLASSES.get(impl.target.name, "")))
        for method, ref in impl.methods.items():
            if (impl.trait, method) in effects.dispatched:
                function = target(f, PartialRef(ref, impl.passed.get(method, [])))
                rows = entries.setdefault((impl.trait, method), [])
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
    return out


def _has_impl_with_subclasses(f: Lowerer, trait: str) -> bool:
    """Whether the program has an impl of a trait for a type whose values may be of classes below
    its own."""
    return any(_has_impl(f, trait, name) for name in _WITH_SUBCLASSES) or any(
        impl.trait == trait and class_of(f.module, impl.target) is not None
        for typed in f.module.effects.modules.values()
        for impl in typed.impls
    )


def _has_impl(f: Lowerer, trait: str, name: str) -> bool:
    """Whether the program has an impl of a trait for the built-in type of that name."""
    return any(
        impl.trait == trait and impl.target.module is None and impl.target.name == name
        for typed in f.module.effects.modules.values()
        for impl in typed.impls
    )


def library_classes(f: Lowerer, name: str) -> list[ast.expr]:
    """The Python classes of the values of a type of the library."""
    found: list[ast.expr] = []
    for full in LIBRARY_TYPES[name].classes:
        module, _, cls = full.rpartition(".")
        imported = cls if module == "builtins" else f.module.names.import_name(module, cls)
        found.append(f.py.name(imported))
    return found


def classes(f: Lowerer, impl: Impl) -> list[ast.expr]:
    """The Python classes of the values that an impl is for."""
    type_ = impl.target
    if type_.module is None:
        return library_classes(f, type_.name)
    python = class_of(f.module, type_)
    if python is not None:
        return [placed(f, meaning(f, python))]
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
    """Import the tables that the module's impls enter functions into, and the classes."""
    for impl in typed.impls:
        for method, ref in impl.methods.items():
            if (impl.trait, method) in f.module.effects.dispatched:
                table(f, TraitRef(impl.trait, method, 0))
                target(f, PartialRef(ref, impl.passed.get(method, [])))
                classes(f, impl)
