"""Lowering of resolved names to Python values and calls."""

from __future__ import annotations

import ast
from collections.abc import Sequence

from meshc.lower.core import Lowerer, ModuleContext
from meshc.lower.dictionaries.parameters import evidence_value, is_default
from meshc.lower.dictionaries.zero_values import by_result_value
from meshc.lower.foreign.messages import scope_for_callee, sender_value
from meshc.lower.json.decoders import static_value
from meshc.lower.json.encoders import ENCODING, encoding_function
from meshc.lower.pyast.names import mangle
from meshc.syntax import tree
from meshc.types.environment.declarations import LIBRARY_SUMS, ServiceInfo
from meshc.types.environment.refs import (
    ActorRef,
    ClientRef,
    Dictionary,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    LocalRef,
    PartialRef,
    Passed,
    Ref,
    StaticRef,
    StructRef,
    SupervisorRef,
    TraitRef,
    TypeEvidence,
    VariantRef,
)
from meshc.types.terms.term import TFun
from meshrt.library.functions import LibraryFunction
from meshrt.library.types import LIBRARY_TYPES

_BUILT_IN_CONSTANTS = {
    "None": "NONE",
    "Less": "LESS",
    "Equal": "EQUAL",
    "Greater": "GREATER",
}


def reference(f: Lowerer, node: tree.Name | tree.Field) -> ast.expr:
    """Return the value of a name. A function that may suspend is wrapped in `Suspending`."""
    ref = f.ref(node)
    assert ref is not None, f"unresolved name {node.name}"
    local = f.env.get(ref.name) if isinstance(ref, LocalRef) else None
    if local is not None:
        colour = local.nested is not None and local.nested in f.module.effects.suspending
        dictionaries = dictionaries_of(f, node)
        value = local.value
        if isinstance(value, ast.Name):
            # Use a fresh node with the current position. Since Python 3.13, errors in a loop are
            # reported at the position of its iterable.
            value = f.py.name(value.id)
        if dictionaries:
            value = _with_dictionaries(f, node, value, dictionaries, colour)
        return suspending(f, value) if colour else value
    if isinstance(ref, StaticRef):
        return static_value(f, ref, f.type_of(node))
    if isinstance(ref, LibraryRef) and ref.function.name in ENCODING:
        return encoding_function(f, node)
    special = by_result_value(f, ref.function.name, node) if isinstance(ref, LibraryRef) else None
    if special is not None:
        return special
    if isinstance(ref, TraitRef):
        return method_value(f, ref)
    value = target(f, ref)
    if isinstance(ref, LibraryRef) and not suspends(f, ref):
        value = sender_value(f, ref.function.name, f.type_of(node), value)
    if node in f.module.typed.durable_names:
        return value
    if isinstance(ref, ClientRef) and service_of(f, ref).is_keyless:
        py = f.py
        names = [f.names.claim(name) for name in ("process", *["argument"] * ref.arity)]
        process, *values = map(py.name, names)
        call = py.call(value, [process, py.constant(None), *values])
        value = py.lambda_(py.arguments(names), call)
    dictionaries = dictionaries_of(f, node)
    # An actor takes `me` even if it never suspends.
    colour = suspends(f, ref) or isinstance(ref, ActorRef)
    if dictionaries:
        value = _with_dictionaries(f, node, value, dictionaries, colour)
    if isinstance(ref, ActorRef | SupervisorRef) and node not in f.module.server_callbacks:
        value = f.py.call(f.runtime("meshrt.process.core.spawning", "ActorStarter"), [value])
    return suspending(f, value) if colour else value


def service_of(f: Lowerer, ref: ClientRef) -> ServiceInfo:
    """Return the service that a client function belongs to."""
    return f.module.effects.modules[ref.module].interface.services[ref.service]


def dictionaries_of(f: Lowerer, node: tree.Expr) -> list[ast.expr]:
    """Return the dictionary arguments for the function that `node` refers to."""
    passed, scope = f.dictionary_arguments(node), f.dictionary_scope
    if passed:
        f.dictionary_scope = scope_for_callee(scope, f.type_of(node))
    values = _passed_values(f, passed)
    f.dictionary_scope = scope
    return values


def _passed_values(f: Lowerer, passed: Sequence[Passed | None]) -> list[ast.expr]:
    """Lower dictionary arguments, omitting trailing arguments that equal their defaults."""
    arguments = [argument for argument in passed if argument is not None]
    while arguments and isinstance(arguments[-1], TypeEvidence) and is_default(f, arguments[-1]):
        arguments.pop()
    return [
        evidence_value(f, argument)
        if isinstance(argument, TypeEvidence)
        else function_value(f, argument)
        for argument in arguments
    ]


def _with_dictionaries(
    f: Lowerer, node: tree.Expr, function: ast.expr, dictionaries: list[ast.expr], colour: bool
) -> ast.expr:
    """Wrap a generic function in a lambda that supplies `dictionaries` as arguments."""
    type_ = f.type_of(node)
    assert isinstance(type_, TFun)
    count = len(type_.params) + colour
    names = [f.names.claim(f"arg{i}") for i in range(1, count + 1)]
    values = [*(f.py.name(name) for name in names), *dictionaries]
    return f.py.lambda_(f.py.arguments(names), f.py.call(function, values))


def method_value(f: Lowerer, ref: TraitRef) -> ast.expr:
    """Return a function value for a trait method that dispatches on each call."""
    only = sole_implementation(f.module, ref)
    if only is not None:
        value = target(f, only)
        return suspending(f, value) if suspends(f, ref) else value
    py = f.py
    names = [f.names.claim("value"), *(f.names.claim(f"arg{i}") for i in range(1, ref.arity))]
    args = [py.name(name) for name in names]
    implementation = py.subscript(table(f, ref), py.attribute(args[0], "__class__"))
    if not suspends(f, ref):
        return py.lambda_(py.arguments(names), py.call(implementation, args))
    me = f.names.claim("process")
    call = py.call(implementation, [py.name(me), *args])
    return suspending(f, py.lambda_(py.arguments([me, *names]), call))


def _partially_applied(f: Lowerer, ref: FunctionRef, dictionaries: list[ast.expr]) -> ast.expr:
    """Partially apply a function to its dictionary arguments."""
    py = f.py
    colour = suspends(f, ref)
    names = [f.names.claim("process")] if colour else []
    names += [f.names.claim(f"arg{at + 1}") for at in range(ref.arity)]
    call = py.call(target(f, ref), [*map(py.name, names), *dictionaries])
    return py.lambda_(py.arguments(names), call)


def suspending(f: Lowerer, value: ast.expr) -> ast.expr:
    """Wrap a generator function so that it can be used as a function value."""
    return f.py.call(f.runtime("meshrt.process", "Suspending"), [value])


def suspends(f: Lowerer, ref: Ref | PartialRef) -> bool:
    """Return whether calling `ref` returns a generator."""
    effects = f.module.effects
    if isinstance(ref, PartialRef):
        ref = ref.function
    if isinstance(ref, FunctionRef):
        return effects.function_suspends(ref)
    if isinstance(ref, ActorRef):
        return effects.actor_suspends(ref)
    if isinstance(ref, ClientRef):
        return effects.client_suspends(ref)
    if isinstance(ref, SupervisorRef):
        return True
    if isinstance(ref, LibraryRef):
        return effects.library_suspends(ref.function)
    if isinstance(ref, TraitRef):
        return effects.trait_suspends(ref)
    return False


def sole_implementation(context: ModuleContext, ref: TraitRef) -> FunctionRef | None:
    """Devirtualize a method: return the function that all impls share, such as a default method.

    Return None if the target depends on the class, or if importing its module could create an
    import cycle.
    """
    effects = context.effects
    implementing = [
        impl
        for module in effects.modules.values()
        for impl in module.impls
        if impl.trait == ref.trait and ref.method in impl.methods
    ]
    targets = {impl.methods[ref.method] for impl in implementing}
    alike = not any(ref.method in impl.passed for impl in implementing)
    only = targets.pop() if len(targets) == 1 and alike else None
    if only is None or only.module not in (context.typed.name, effects.traits[ref.trait]):
        return None
    return only


def table(f: Lowerer, ref: TraitRef) -> ast.expr:
    """Return the dispatch table of a trait method."""
    module = f.module
    owner = module.effects.traits[ref.trait]
    return f.py.name(module.definition(owner, ("table", ref.trait, ref.method)))


def call_function(
    f: Lowerer,
    ref: FunctionRef | LibraryRef,
    values: list[ast.expr],
    passed: Sequence[Passed | None],
) -> ast.expr:
    """Return an implicit call to a function, such as the implementation of an operator."""
    colour = suspends(f, ref)
    values = values + _passed_values(f, passed)
    return apply(f, target(f, ref), values, colour, takes_me=colour)


def apply(
    f: Lowerer, function: ast.expr, values: list[ast.expr], colour: bool, *, takes_me: bool
) -> ast.expr:
    """Return a call to a known function. `colour` is true if the function may suspend.

    Non-suspending code calls a suspending function through a `Suspending` wrapper.
    """
    if colour and not f.suspends:
        return f.py.call(suspending(f, function), values)
    if takes_me:
        values = [f.process(), *values]
    result = f.py.call(function, values)
    return f.py.yield_from(result) if colour else result


def function_value(f: Lowerer, ref: Ref | PartialRef) -> ast.expr:
    """Return a global function or a dictionary parameter as a function value."""
    if isinstance(ref, TraitRef):
        return method_value(f, ref)
    value = target(f, ref)
    return suspending(f, value) if suspends(f, ref) else value


def target(f: Lowerer, ref: Ref | PartialRef) -> ast.expr:
    """Return the Python object for a global definition, without a `Suspending` wrapper."""
    module = f.module
    if isinstance(ref, PartialRef):
        passed = _passed_values(f, ref.passed)
        return _partially_applied(f, ref.function, passed) if passed else target(f, ref.function)
    if isinstance(ref, FunctionRef):
        return f.py.name(module.definition(ref.module, ("fn", ref.name, ref.arity)))
    if isinstance(ref, ActorRef):
        return f.py.name(module.definition(ref.module, ("actor", ref.name)))
    if isinstance(ref, Dictionary):
        return f.py.name(f.dictionary_scope.methods[ref])
    if isinstance(ref, ClientRef):
        return f.py.name(module.definition(ref.module, ("client", ref.service, ref.name)))
    if isinstance(ref, SupervisorRef):
        return f.py.name(module.definition(ref.module, ("supervisor", ref.name)))
    if isinstance(ref, VariantRef):
        return f.py.name(variant_value(f, ref))
    if isinstance(ref, LibraryRef):
        return f.py.name(library_name(f, ref.function))
    if isinstance(ref, GlobalRef):
        return global_let(f, ref)
    raise AssertionError(f"{ref} is not a value")


def variant_value(f: Lowerer, ref: VariantRef) -> str:
    """Return the global name of a variant's class, or of its singleton if it has no payload."""
    if ref.module is None and ref.type_name in LIBRARY_SUMS:
        module = LIBRARY_TYPES[ref.type_name].classes[0].rpartition(".")[0]
        return f.module.names.import_name(module, ref.name)
    if ref.module is None:
        return f.runtime("meshrt.values", _BUILT_IN_CONSTANTS.get(ref.name, ref.name))
    return f.module.definition(ref.module, ("variant", ref.type_name, ref.name))


def struct_class(f: Lowerer, ref: StructRef) -> str:
    """Return the global name of a struct's class."""
    if ref.module is None:
        module = LIBRARY_TYPES[ref.name].classes[0].rpartition(".")[0]
        return f.module.names.import_name(module, ref.name, ref.name)
    return f.module.definition(ref.module, ("struct", ref.name))


def library_name(f: Lowerer, function: LibraryFunction) -> str:
    """Import a standard library function and return its global name."""
    base_name = mangle(function.name.replace("/", "_"))
    name = function.python_name
    if function.blocking is not None and not f.module.effects.uses_processes:
        name = function.blocking.__name__
    return f.module.names.import_name(function.python_module, name, base_name)


def global_let(f: Lowerer, ref: GlobalRef) -> ast.expr:
    """Return a reference to a top-level `let`.

    A `let` in another module is read through the module object, because it is initialized only
    after all imports have finished. A lazy `let` is read by calling it.
    """
    module = f.module
    if ref.module == module.typed.name:
        value = f.py.name(module.definition(ref.module, ("let", ref.name)))
    else:
        name = module.exports(ref.module).names[("let", ref.name)]
        value = f.py.attribute(f.py.name(module.import_module(ref.module)), name)
    return f.py.call(value, []) if module.effects.has_lazy_globals else value
