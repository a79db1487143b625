"""Lowering of resolved names to Python values and calls."""

import ast
from collections.abc import Container, Iterable, Sequence
from itertools import chain

from meshc.effects.facts import holds_values
from meshc.lower.core import Lowerer, ModuleContext
from meshc.lower.dictionaries.parameters import (
    DICTIONARIES,
    add_dictionaries,
    declare_dictionaries,
    default_value,
    evidence_value,
    has_evidence,
    is_default,
    parameter_for,
)
from meshc.lower.dictionaries.result_types import by_result_type, by_result_value
from meshc.lower.foreign.messages import scope_for_callee, sender_value
from meshc.lower.held_effects import releasing_name
from meshc.lower.json.decoders import static_value
from meshc.lower.json.encoders import ENCODING, encoding_function
from meshc.lower.pyast.names import mangle
from meshc.syntax import tree
from meshc.types.constraints.impl_lookup import trait_name
from meshc.types.constraints.json import JSON_TRAITS
from meshc.types.constraints.stdlib_signatures import library_function, library_signature
from meshc.types.declarations.schema import schema_constants
from meshc.types.dictionaries.passing import parameters
from meshc.types.environment.builtin_traits import DERIVED, EVIDENCE
from meshc.types.environment.declarations import LIBRARY_SUMS, ServiceInfo, StructInfo
from meshc.types.environment.refs import (
    ActorRef,
    ClientRef,
    Dictionary,
    FunctionRef,
    GlobalRef,
    Instance,
    LibraryRef,
    LocalRef,
    PartialRef,
    Ref,
    StaticRef,
    StructRef,
    SupervisorRef,
    TraitRef,
    VariantRef,
)
from meshc.types.terms.print import show_identity
from meshc.types.terms.term import (
    DEBUG_TEXT,
    EQUALITY,
    SENT,
    Scheme,
    TCon,
    TFun,
    TVar,
    Type,
    free_variables,
)
from meshrt.library.functions import LibraryFunction
from meshrt.library.key_functions import ONLY_KEY
from meshrt.library.types import LIBRARY_TYPES

TYPED = "meshrt.values.typed"
NAMED_DICTIONARIES = "meshrt.process.core.named_dictionaries"

# The purpose of a `meshrt.values.typed.Structure`, by trait. All others display a value.
_OPERATIONS = {
    **dict.fromkeys(("Eq", EQUALITY), "equal"),
    "Ord": "order",
    "Hash": "hash",
    "Debug": "inspect",
    DEBUG_TEXT: "debug",
}

_WRAPPERS = {"List": "typed_items", "Result": "typed_error"}

_BUILT_IN_CONSTANTS = {
    "None": "NONE",
    "Less": "LESS",
    "Equal": "EQUAL",
    "Greater": "GREATER",
}


def bare_reference(f: Lowerer, node: tree.Name | tree.Field) -> tuple[ast.expr, bool]:
    """Return the value of a name without a `Suspending` wrapper, and whether it needs one."""
    ref = f.ref(node)
    assert ref is not None, f"unresolved name {node.name}"
    local = f.env.get(ref.name) if isinstance(ref, LocalRef) else None
    if local is not None:
        colour = local.nested is not None and local.nested in f.module.effects.suspending
        dictionaries = dictionaries_of(f, node)
        value = local.value
        if isinstance(value, ast.Name):
            # Use a fresh node with the current position. Errors in a loop are reported at the
            # position of its iterable.
            value = f.py.name(value.id)
        if dictionaries:
            value = applied(f, arity_of(f, node), value, dictionaries, colour)
        return value, colour
    if isinstance(ref, StaticRef):
        return static_value(f, ref, f.type_of(node)), False
    if isinstance(ref, LibraryRef) and ref.function.name in ENCODING:
        return encoding_function(f, node), False
    if isinstance(ref, LibraryRef) and is_overloaded(f, node):
        return _overloaded_function(f, ref, f.module.typed.implicit[node], f.type_of(node)), False
    special = by_result_value(f, ref.function.name, node) if isinstance(ref, LibraryRef) else None
    if special is not None:
        return special, False
    if isinstance(ref, TraitRef):
        return method_of(f, node, ref), suspends(f, ref)
    value = target(f, ref)
    if isinstance(ref, LibraryRef):
        value = sender_value(f, ref.function.name, f.type_of(node), value)
    if node in f.module.typed.durable_names:
        return value, False
    if isinstance(ref, ClientRef) and service_of(f, ref).is_keyless:
        py = f.py
        leading = [f.names.claim("process")] if suspends(f, ref) else []
        names = [f.names.claim("argument") for _ in range(ref.arity)]
        call = py.call(value, [*map(py.name, leading), only_key(f, ref), *map(py.name, names)])
        value = py.lambda_(py.arguments([*leading, *names]), call)
    dictionaries = dictionaries_of(f, node)
    # An actor takes `me` even if it never suspends.
    colour = suspends(f, ref) or isinstance(ref, ActorRef)
    if isinstance(ref, ActorRef | SupervisorRef) and node not in f.module.server_callbacks:
        starter = f.runtime("meshrt.process.core.spawning", "ActorStarter")
        value = f.py.call(starter, [value, *dictionaries])
    elif dictionaries:
        value = applied(f, arity_of(f, node), value, dictionaries, colour)
    return value, colour


def only_key(f: Lowerer, ref: ClientRef) -> ast.expr:
    """Return the key that the runtime expects for a service with a single instance."""
    return f.py.constant(ONLY_KEY if service_of(f, ref).sharding else None)


def service_of(f: Lowerer, ref: ClientRef) -> ServiceInfo:
    """Return the service that a client function belongs to."""
    return f.module.effects.modules[ref.module].interface.services[ref.service]


def dictionaries_of(f: Lowerer, node: tree.Expr, *, with_defaults: bool = False) -> list[ast.expr]:
    """Return the dictionary arguments for the function that `node` refers to.

    Trailing arguments that equal their defaults are omitted, unless `with_defaults` is true.
    """
    passed, scope = f.dictionary_arguments(node), f.dictionary_scope
    if passed:
        f.dictionary_scope = scope_for_callee(scope, f.type_of(node))
    values = _passed_values(
        f, passed, is_library=isinstance(f.module.typed.target(node), LibraryRef)
    )
    if with_defaults:
        values += (default_value(f, argument.trait) for argument in passed[len(values) :])
    f.dictionary_scope = scope
    return values


def _passed_values(
    f: Lowerer, passed: Sequence[Dictionary], *, is_library: bool = False
) -> list[ast.expr]:
    """Lower dictionary arguments, omitting trailing arguments that equal their defaults."""
    arguments = [*f.module.emitted(passed)]
    while arguments and is_default(f, arguments[-1]):
        arguments.pop()
    return [
        (evidence_value if is_library else dictionary_value)(f, argument) for argument in arguments
    ]


def dictionary_value(f: Lowerer, dictionary: Dictionary) -> ast.expr:
    """Return the expression for a dictionary: a parameter, a constant or the call of a factory."""
    # A function needs a name only if it can be sent to another node.
    is_named = dictionary.trait in JSON_TRAITS and f.module.effects.uses_processes
    if dictionary.trait in EVIDENCE and (not is_named or isinstance(dictionary.type, TVar)):
        return evidence_value(f, dictionary)
    if is_default(f, dictionary):
        return default_value(f, dictionary.trait)
    if isinstance(dictionary.type, TVar):
        return f.py.name(f.dictionary_scope.methods[parameter_for(f, dictionary) or dictionary])
    inputs = _inputs(f, dictionary)
    name = f.py.name(_define_instance(f.module, dictionary, inputs))
    return f.py.call(name, [dictionary_value(f, part) for part in inputs]) if inputs else name


def _inputs(f: Lowerer, dictionary: Dictionary) -> list[Dictionary]:
    """Return the parameters in scope that the dictionary for a known type depends on."""
    inputs: dict[Dictionary, None] = {}
    for needed in _parts(f, dictionary) if free_variables(dictionary.types()) else ():
        if needed.trait in EVIDENCE:
            parts = (Dictionary(needed.trait, part) for part in free_variables([needed.type]))
            inputs |= dict.fromkeys(part for part in parts if has_evidence(f, part))
        elif isinstance(needed.type, TVar) and not is_default(f, needed):
            inputs[needed] = None
    return list(inputs)


def _define_instance(
    module: ModuleContext, dictionary: Dictionary, inputs: list[Dictionary]
) -> str:
    """Return the global that holds a dictionary, or a function that creates it from `inputs`."""
    name = dictionary_name(dictionary, inputs)
    if name in module.instances:
        return module.instances[name]
    head = dictionary.type.name if isinstance(dictionary.type, TCon) else "Tuple"
    words = [trait_name(dictionary.trait).strip("<>").title() or "Method", "for", head]
    global_name = module.instances[name] = module.names.claim(
        mangle("_".join(words).replace(".", "_"))
    )
    f = Lowerer(module)
    py = f.py
    taken = declare_dictionaries(f, inputs)
    params = [py.name(param) for param, _ in taken]
    if dictionary.trait in EVIDENCE:
        arguments = [py.constant(name), evidence_value(f, dictionary), *params]
        value = py.call(f.runtime(DICTIONARIES, "named"), arguments)
    else:
        instance = module.typed.resolved[dictionary]
        options = [] if _has_default(f, dictionary) else [("has_default", py.constant(False))]
        maker = f.runtime(DICTIONARIES, "Dictionary")
        if instance.parts:
            options.append(("parts", _part_dictionaries(f, instance)))
        if instance.is_structure:
            maker = f.runtime(TYPED, "Structure")
            options.append(("operation", py.constant(_OPERATIONS.get(dictionary.trait, "display"))))
        value = py.call(maker, [py.constant(name), _methods(f, dictionary), *params], options)
    signature = py.arguments([])
    add_dictionaries(f, signature, taken)
    module.instance_definitions.append(
        py.function(global_name, signature, [py.return_(value)])
        if taken
        else py.assign(global_name, value)
    )
    return global_name


def _methods(f: Lowerer, dictionary: Dictionary) -> ast.expr:
    instance, type_ = f.module.typed.resolved[dictionary], dictionary.type
    methods = {}
    if dictionary.trait in DERIVED and isinstance(type_, TCon) and type_.module is not None:
        info = f.module.effects.modules[type_.module].interface.types[type_.name]
        assert isinstance(info, StructInfo)
        for name in DERIVED[dictionary.trait].methods:
            ref = StaticRef(type_.module, type_.name, name, schema_constants(info).get(name))
            methods[name] = static_value(f, ref, None)
    for name, method in instance.methods.items():
        # A lambda reads its dictionaries when it is called, so they can refer to each other.
        value = target(f, method)
        # Only a remote REPL can dispatch to an impl that suspends although its method does not.
        slot = TraitRef(instance.trait, name, 0)
        is_wrapped = suspends(f, method) and (holds_values(slot.trait) or not suspends(f, slot))
        methods[name] = suspending(f, value) if is_wrapped else value
    return f.py.dict_(methods)


def _part_dictionaries(f: Lowerer, instance: Instance) -> ast.expr:
    """Return the argument `parts` of a `meshrt.values.dictionaries.Dictionary`."""
    py, variants = f.py, instance.parts
    parts = (py.tuple_([dictionary_value(f, d) for d in needed]) for needed in variants.values())
    table = ast.Dict([*map(py.constant, variants)], [*parts], **py.place)
    return py.lambda_(py.arguments([]), table)


def _has_default(f: Lowerer, dictionary: Dictionary) -> bool:
    """Return whether lookup by class runs the same code, provided that it does for the inputs."""
    resolved, outer = f.module.typed.resolved, Lowerer(f.module)
    return all(
        resolved[part].has_default
        if part in resolved
        else part.trait == SENT or is_default(outer, part)
        for part in _parts(f, dictionary)
    )


def _parts(f: Lowerer, dictionary: Dictionary) -> list[Dictionary]:
    """Return a dictionary and all that it needs, directly or indirectly."""
    resolved, parts = f.module.typed.resolved, [dictionary]
    seen = {dictionary}
    for part in parts:
        needed = f.module.emitted(resolved[part].needs()) if part in resolved else ()
        new = dict.fromkeys(other for other in needed if other not in seen)
        seen.update(new)
        parts += new
    return parts


def dictionary_keys(
    f: Lowerer, type_: Scheme | Type, needed: Sequence[Dictionary]
) -> list[ast.expr]:
    """Return the strings by which nodes identify the dictionary parameters of a definition."""
    if not isinstance(type_, Scheme):
        return []
    return [*map(f.py.constant, keys_for([type_.type, *type_.variables], f.module.emitted(needed)))]


def keys_for(types: Iterable[Type], needed: Sequence[Dictionary]) -> list[str]:
    """Return the keys of dictionaries, whose variables are named by their order in `types`."""
    letters = (
        _letters(chain(types, *(dictionary.types() for dictionary in needed))) if needed else {}
    )
    return [_text(dictionary, letters) for dictionary in needed]


def accepting(f: Lowerer, function: ast.expr, keys: list[ast.expr]) -> ast.expr:
    """Mark a function that other nodes call with the `dictionary_keys` of its parameters."""
    return (
        f.py.call(f.runtime(NAMED_DICTIONARIES, "takes"), [function, *keys]) if keys else function
    )


def _letters(types: Iterable[Type]) -> dict[TVar, str]:
    return {variable: f"T{at + 1}" for at, variable in enumerate(free_variables(types))}


def _text(dictionary: Dictionary, letters: dict[TVar, str]) -> str:
    letters = _letters([*letters, *dictionary.types()])
    type_, *others = (show_identity(type_, letters) for type_ in dictionary.types())
    method = dictionary.method
    if not isinstance(method, str):
        method = "|".join([*(ref.trait for ref in method.traits), method.name])
    arguments = f"<{', '.join(others)}>" if others else ""
    return f"{dictionary.trait}{method and '.'}{method}{arguments} for {type_}"


def dictionary_name(dictionary: Dictionary, inputs: Sequence[Dictionary] = ()) -> str:
    """Return the text that identifies a dictionary, such as `Main.Show for List<A> given …`."""
    letters = _letters(type_ for part in (dictionary, *inputs) for type_ in part.types())
    return " given ".join(_text(part, letters) for part in (dictionary, *inputs))


def method_of(f: Lowerer, node: tree.Node, ref: TraitRef) -> ast.expr:
    """Return the function in the dictionary for a method of a type parameter."""
    dictionary = dictionary_value(f, f.module.typed.dispatch[node])
    return f.py.subscript(dictionary, f.py.constant(ref.method))


def _is_needed(f: Lowerer, dictionary: Dictionary) -> bool:
    """Return whether a dictionary of a built-in trait may differ from lookup by class."""
    if not f.module.effects.passes_optional or is_default(f, dictionary):
        return False
    return bool(_inputs(f, dictionary)) or not _has_default(f, dictionary)


def is_overloaded(f: Lowerer, node: tree.Node) -> bool:
    """Return whether a library function needs its dictionaries at this use."""
    return any(_is_needed(f, dictionary) for dictionary in f.module.typed.implicit.get(node, ()))


def typed_operand(
    f: Lowerer, node: tree.Node, traits: Container[str], value: ast.expr, wrapper: str = "typed"
) -> ast.expr | None:
    """Attach the dictionary that `node` has for one of `traits` to a value, if it is needed.

    `wrapper` is a function of `meshrt.values.typed`.
    """
    for dictionary in f.module.typed.implicit.get(node, ()):
        if dictionary.trait in traits and _is_needed(f, dictionary):
            return f.py.call(f.runtime(TYPED, wrapper), [value, dictionary_value(f, dictionary)])
    return None


def overloaded_call(
    f: Lowerer,
    ref: LibraryRef,
    passed: Sequence[Dictionary],
    values: list[ast.expr],
    type_: Type | None,
) -> ast.expr:
    """Call a library function on operands that carry its dictionaries. `type_` is the result."""
    info = library_function(ref.function.name)
    assert info is not None and isinstance(info.type, Scheme) and isinstance(info.type.type, TFun)
    pairs = zip(parameters(info.type), passed, strict=True)
    needed = {parameter.type: argument for parameter, argument in pairs if _is_needed(f, argument)}
    operands = [*values]
    for at, parameter in enumerate(info.type.type.params):
        subject, wrapper = parameter, "typed"
        if isinstance(parameter, TFun):
            subject, wrapper = parameter.result, "typed_results"
        elif isinstance(parameter, TCon) and parameter.args:
            subject, wrapper = parameter.args[-1], _WRAPPERS[parameter.name]
        if subject in needed:
            arguments = [values[at], dictionary_value(f, needed[subject])]
            operands[at] = f.py.call(f.runtime(TYPED, wrapper), arguments)
    call = by_result_type(f, ref.function.name, operands, type_)
    call = call or f.py.call(target(f, ref), operands)
    is_typed = not needed.keys().isdisjoint(free_variables([info.type.type.result]))
    return f.py.call(f.runtime(TYPED, "untyped"), [call]) if is_typed else call


def _overloaded_function(
    f: Lowerer, ref: LibraryRef, passed: Sequence[Dictionary], type_: Type | None
) -> ast.expr:
    """Apply `overloaded_call` to a function of type `type_` that is used as a value."""
    signature = library_signature(ref.function.name)
    assert signature is not None
    names = [f.names.claim(f"arg{at + 1}") for at in range(len(signature.params))]
    result = type_.result if isinstance(type_, TFun) else None
    call = overloaded_call(f, ref, passed, [*map(f.py.name, names)], result)
    return f.py.lambda_(f.py.arguments(names), call)


def arity_of(f: Lowerer, node: tree.Expr) -> int:
    """Return the number of parameters of the function that `node` evaluates to."""
    type_ = f.type_of(node)
    assert isinstance(type_, TFun)
    return len(type_.params)


def applied(
    f: Lowerer, arity: int, function: ast.expr, dictionaries: list[ast.expr], colour: bool
) -> ast.expr:
    """Wrap a function in a lambda, which adds the arguments `dictionaries`."""
    count = arity + (1 if colour else 0)
    names = [f.names.claim(f"arg{i}") for i in range(1, count + 1)]
    values = [*(f.py.name(name) for name in names), *dictionaries]
    return f.py.lambda_(f.py.arguments(names), f.py.call(function, values))


def suspending(f: Lowerer, value: ast.expr) -> ast.expr:
    """Wrap a generator function so that it can be used as a function value."""
    return f.py.call(f.runtime("meshrt.process.api", "Suspending"), [value])


def suspends(f: Lowerer, ref: Ref | PartialRef) -> bool:
    """Return whether calling `ref` returns a generator."""
    effects = f.module.effects
    if isinstance(ref, PartialRef):
        return suspends(f, ref.function)
    if isinstance(ref, FunctionRef | ClientRef):
        return ref.unit in effects.suspending
    if isinstance(ref, ActorRef):
        return effects.actor_suspends(ref)
    if isinstance(ref, SupervisorRef):
        return True
    if isinstance(ref, LibraryRef):
        return effects.library_suspends(ref.function)
    if isinstance(ref, TraitRef):
        return effects.trait_suspends(ref)
    return False


def call_function(
    f: Lowerer,
    ref: FunctionRef | LibraryRef,
    values: list[ast.expr],
    passed: Sequence[Dictionary],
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


def target(f: Lowerer, ref: Ref | PartialRef) -> ast.expr:
    """Return the Python object for a global definition, without a `Suspending` wrapper."""
    module = f.module
    if isinstance(ref, PartialRef):
        if isinstance(ref.function, LibraryRef) and any(_is_needed(f, d) for d in ref.passed):
            return _overloaded_function(f, ref.function, ref.passed, None)
        passed = _passed_values(f, ref.passed)
        if passed and isinstance(ref.function, FunctionRef):
            return applied(f, ref.function.arity, target(f, ref.function), passed, suspends(f, ref))
        return target(f, ref.function)
    if isinstance(ref, FunctionRef):
        return f.py.name(module.definition(ref.module, ("fn", ref.name, ref.arity)))
    if isinstance(ref, ActorRef):
        return f.py.name(module.definition(ref.module, ("actor", ref.name)))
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
    imported = f.module.names.import_name(function.python_module, name, base_name)
    return releasing_name(f, function, imported)


def global_let(f: Lowerer, ref: GlobalRef) -> ast.expr:
    """Return a reference to a top-level `let`. A lazy `let` is read by calling it."""
    module = f.module
    # Unboxing chooses the representation of a `let` from the uses in its own module.
    assert ref.module == module.typed.name, ref
    value = f.py.name(module.definition(ref.module, ("let", ref.name)))
    return f.py.call(value, []) if module.effects.has_lazy_globals else value
