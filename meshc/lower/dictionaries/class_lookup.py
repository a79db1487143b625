"""Lookup of impls by class, for the callers that have no dictionaries.

These are Python programs and the standard library. Impls of the traits that the library calls
(formatting, equality, ordering, hashing, arithmetic) are registered with the runtime. Each
interface has a `ClassDictionary` in its module, to which every impl adds itself.

A registration looks like `implement("Main.Rgb", "Display", {"to_string": f})`. An impl is
registered if it is the only one of its trait for a type of the program, and the type checker checks
every use against it. Other impls apply only directly and through dictionaries. That includes an
impl for a Python type, because the runtime uses the same classes itself. The type checker rejects
every use in which the runtime would have to select such an impl, as for the keys of a map.
"""

import ast

from meshc.effects.facts import holds_values
from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer, ModuleContext, Statements
from meshc.lower.dictionaries.parameters import DICTIONARIES, default_value
from meshc.lower.dictionaries.references import (
    dictionary_value,
    library_name,
    suspending,
    suspends,
    target,
)
from meshc.lower.foreign.descriptors import class_of
from meshc.lower.foreign.names import parse_expression, resolve_dotted
from meshc.types.dictionaries.passing import parameters
from meshc.types.environment.refs import Dictionary, DynamicMethodRef, TraitRef
from meshc.types.environment.traits import ImplInfo
from meshc.types.typed import Impl
from meshrt.library.types import LIBRARY_TYPES


def impls(module: ModuleContext) -> Statements:
    """Return the statements that register a module's impls."""
    f = Lowerer(module)
    out: Statements = []
    for impl, info in zip(module.typed.impls, module.typed.interface.impls, strict=True):
        before = f.py.at(impl.definition.span)
        if impl.is_registered and impl.methods:
            out.append(_implement(f, impl))
        # An unused module can implement an interface of the program for a type of the program.
        is_foreign = impl.target.module != module.typed.name
        is_unused = is_foreign and module.typed.name in module.effects.unused_modules
        dictionary = module.typed.dispatch.get(impl.definition)
        if dictionary is not None and _is_called(f, impl):
            out += _add(f, impl, dictionary, is_fallback=is_unused)
        if module.effects.passes_optional and _needs_types(info) and not is_unused:
            marked = f.py.name(f.runtime("meshrt.values.to_string", "NEEDS_TYPES"))
            out += (f.py.expression(f.py.method(marked, "add", [cls])) for cls in classes(f, impl))
        f.py.back(before)
    return out


def _needs_types(impl: ImplInfo) -> bool:
    """Return whether lookup by class can call an impl with a wrong encoder, or for a wrong type."""
    needed = (d.trait for method in impl.overloads() for d in parameters(method.type))
    return not impl.python_class and (impl.is_partial or "ToJson" in needed)


def _is_called(f: Lowerer, impl: Impl) -> bool:
    """Return whether generic code may call a method of an impl on a value."""
    dispatched = f.module.effects.dispatched
    return any((impl.trait, name) in dispatched for name in impl.methods) or holds_values(
        impl.trait
    )


def _implement(f: Lowerer, impl: Impl) -> ast.stmt:
    """Return the statement that registers an impl of a built-in trait with the runtime."""
    py = f.py
    assert impl.target.module is not None
    if impl.target.module != f.module.typed.name:
        # In the REPL, an earlier input defines the type. The runtime finds it by name.
        f.module.import_module(impl.target.module)
    methods = {}
    for method, ref in impl.methods.items():
        function = target(f, ref)
        methods[method] = suspending(f, function) if suspends(f, ref) else function
    arguments = [py.constant(impl.target.stored_name), py.constant(impl.trait), py.dict_(methods)]
    return py.expression(py.call(f.runtime("meshrt.values", "implement"), arguments))


def class_dictionaries(module: ModuleContext) -> Statements:
    """Return the statements that define the default dictionaries of the module's interfaces."""
    py, out = module.python, []
    for trait in module.typed.interface.traits.values():
        receivers = {}
        for name, method in trait.methods.items():
            if method.has_self:
                # A method that may suspend takes the process first.
                ref = TraitRef(trait.key, name, 0)
                receivers[name] = py.constant(int(module.effects.trait_suspends(ref)))
        maker = module.runtime(DICTIONARIES, "ClassDictionary")
        name = module.own_exports.names["table", trait.extension or trait.key]
        out.append(py.assign(name, py.call(maker, [py.constant(trait.name), py.dict_(receivers)])))
    return out


def _add(f: Lowerer, impl: Impl, dictionary: Dictionary, *, is_fallback: bool) -> Statements:
    """Return the statements that add an impl to the default dictionary of its interface."""
    py, by_class = f.py, default_value(f, dictionary.trait)
    value, types = dictionary_value(f, dictionary), classes(f, impl)
    # Looking up a Python class would import its package.
    if is_fallback or (f.module.effects.has_lazy_globals and class_of(f.module, impl.target)):
        finders = (py.lambda_(py.arguments([]), cls) for cls in types)
        return [py.expression(py.method(by_class, "defer", [value, find])) for find in finders]
    return [py.expression(py.method(by_class, "add", [value, *types]))]


def methods_table(f: Lowerer, ref: DynamicMethodRef) -> ast.expr:
    """Return the module-level table that maps classes to the candidates for a method name."""
    py, names = f.py, f.module.names
    functions = ast.Dict([], [], **py.place)
    for owner, function in ref.functions:
        for cls in library_classes(f, owner):
            functions.keys.append(cls)
            functions.values.append(py.name(library_name(f, function)))
    maker = names.import_name("meshrt.values.generic_operators", "MethodTable")
    otherwise = py.name(library_name(f, ref.otherwise)) if ref.otherwise else py.constant(None)
    arguments = [py.constant(ref.name), functions, otherwise][
        : 3 if ref.otherwise or ref.traits else 2
    ]
    for method in ref.traits:
        wrap = f.runtime("meshrt.process.api", "Suspending") if suspends(f, method) else None
        arguments.append(
            py.tuple_(
                [default_value(f, method.trait), py.name(wrap) if wrap else py.constant(None)]
            )
        )
    return module_constant(f, f"methods {ref}", f"{ref.name}_methods", py.call(maker, arguments))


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
    if type_.built_in == "Tuple":
        # The empty tuple is None.
        return [*library_classes(f, "Tuple"), f.py.attribute(f.py.constant(None), "__class__")]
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
