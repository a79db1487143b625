"""Lowering of function values that may be sent to other nodes.

In a program that can be a node, a closure is lifted into a *factory*: a global function that takes
the captures and the dictionaries, and returns the closure with its identity (T. Johnsson, "Lambda
lifting", FPCA 1985). `fn n -> n + step end` becomes `__mesh_closure_1(step)`, with

    def __mesh_closure_1(step):
        return identified(lambda n: n + step, ('closure at Main:7', 1, '#5be1…', ''), (step,))

The receiver calls its own factory with the captures that it gets. No optimization looks through a
factory, so the closure is correct for any captures, and its calling convention is the receiver's.

Local functions, library functions and constructors get factories too. A top-level function needs
none, because it has a name. See `meshrt.process.core.function_references`.

A program that can be a node has `Effects.sends_functions`. The callbacks of library functions and
the targets of `spawn` never become data, so they get no factory.
"""

import ast
from collections.abc import Callable, Sequence

from meshc.lower.core import DictionaryScope, Factory, Local, Lowerer, ModuleContext, Statements
from meshc.lower.dictionaries.parameters import add_dictionaries
from meshc.lower.dictionaries.references import (
    accepting,
    applied,
    arity_of,
    bare_reference,
    dictionaries_of,
    keys_for,
    suspending,
    target,
)
from meshc.lower.expressions import functions, literals
from meshc.lower.expressions.remote_entry_points import entry_keys, identity_of, is_entry_point
from meshc.lower.function_identity import typed_source
from meshc.lower.pyast.queries import loaded_names
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.dictionaries.passing import parameters
from meshc.types.environment.builtin_traits import EVIDENCE
from meshc.types.environment.refs import (
    Dictionary,
    FunctionRef,
    GlobalRef,
    LibraryRef,
    LocalRef,
    Ref,
    VariantRef,
    local_keys,
)
from meshc.types.terms.term import TFun
from meshc.types.typed import Function
from meshrt.library.portable_stdlib import is_portable_stdlib_function

_REFERENCES = "meshrt.process.core.function_references"

_Lower = Callable[[Lowerer, Statements], list[tuple[ast.expr, bool]]]
"""A rule that lowers some functions, and returns each with whether it may suspend."""


def closure(
    f: Lowerer, node: tree.Closure, out: Statements, bound: tree.PName | None = None
) -> ast.expr:
    """Lower a closure. If it has dictionary parameters, `bound` is the name of its `let`."""
    colour = node in f.module.effects.suspending
    if not f.module.may_send(node):
        value = functions.closure(f, node, out, bound)
        return suspending(f, value) if colour else value
    title = f"closure at {f.module.typed.name}:{f.module.lines(node.span)[0]}", arity_of(f, node)
    own = parameters(f.module.typed.generic_lets[bound]) if bound else ()
    return _lift(
        f, [node], [title], own, lambda g, body: [(functions.closure(g, node, body, bound), colour)]
    )


def alias(f: Lowerer, bound: tree.PName, node: tree.Name | tree.Field) -> ast.expr:
    """Lower a generic `let name = function`."""
    if not f.module.may_send(node):
        return functions.alias(f, bound, node)
    own = parameters(f.module.typed.generic_lets[bound])
    title = bound.name, arity_of(f, node)
    return _lift(f, [node], [title], own, lambda g, _: [(functions.alias(g, bound, node), False)])


def nested_functions(f: Lowerer, definitions: Sequence[Function], out: Statements) -> None:
    """Lower consecutive named functions in a block, and bind their names."""
    if not f.module.may_send(definitions[0].clauses[0]):
        functions.nested_functions(f, definitions, out)
        return
    # A function must not depend on the code and the captures of an unrelated neighbour. Only a
    # forward reference keeps functions together.
    group: list[Function] = []
    referenced: set[Ref | None] = set()
    for at, function in enumerate(definitions):
        group.append(function)
        referenced.update(f.ref(node) for d in function.clauses for node in descendants(d))
        later = (local_keys(other.name, other.arity)[1] for other in definitions[at + 1 :])
        if referenced.isdisjoint(map(LocalRef, later)):
            _lift_group(f, group, out)
            group = []


def _lift_group(f: Lowerer, definitions: Sequence[Function], out: Statements) -> None:
    keys = [local_keys(function.name, function.arity)[1] for function in definitions]
    colours = [function.clauses[0] in f.module.effects.suspending for function in definitions]

    def lower(g: Lowerer, body: Statements) -> list[tuple[ast.expr, bool]]:
        functions.nested_functions(g, definitions, body)
        return [(g.env[key].value, colour) for key, colour in zip(keys, colours, strict=True)]

    clauses = [clause for function in definitions for clause in function.clauses]
    titles = [(function.name, function.arity) for function in definitions]
    own = [needed for function in definitions for needed in parameters(function.scheme)]
    value = _lift(f, clauses, titles, own, lower)
    names = [f.names.claim(function.name) for function in definitions]
    out.append(f.py.unpack(names, value) if len(names) > 1 else f.py.assign(names[0], value))
    for function, name, colour in zip(definitions, names, colours, strict=True):
        local = Local(f.py.name(name), may_suspend=colour)
        f.env |= dict.fromkeys((function.name, *local_keys(function.name, function.arity)), local)


def name(f: Lowerer, node: tree.Name | tree.Field, out: Statements) -> ast.expr:
    """Lower a name, or the access of a struct's field."""
    ref, typed = f.ref(node), f.module.typed
    if ref is None:
        assert isinstance(node, tree.Field)
        return literals.field(f, node, out)
    # A variable holds a function that has its identity already, unless it needs dictionaries.
    is_held = isinstance(ref, LocalRef | GlobalRef) and not typed.dictionaries.get(node)
    is_sent = not is_held and isinstance(f.type_of(node), TFun) and f.module.may_send(node)
    if is_sent and not is_entry_point(ref, f):
        title = typed.source.text[slice(*node.span)], arity_of(f, node)
        return _lift(f, [node], [title], (), lambda g, _: [_eta_expanded(g, node)])
    value, colour = bare_reference(f, node)
    if is_sent and is_entry_point(ref, f):
        f.module.named_values[ref] = None
        if isinstance(ref, FunctionRef) and (passed := dictionaries_of(f, node)):
            keys = f.py.tuple_(entry_keys(f, ref))
            value = _identified(f, value, identity_of(f, ref), f.py.tuple_([]), keys, *passed)
    return suspending(f, value) if colour else value


def registrations(module: ModuleContext) -> Statements:
    """Return the code that registers the factories, and identifies the named function values."""
    f, py = Lowerer(module), module.python
    calls = [_identified(f, target(f, ref), identity_of(f, ref)) for ref in module.named_values]
    rows = {
        digest: accepting(f, py.name(factory.definition.name), [*map(py.constant, factory.keys)])
        for factory in module.factories.values()
        for digest in factory.digests
    }
    if rows:
        calls.append(py.call(f.runtime(_REFERENCES, "register_factories"), [py.dict_(rows)]))
    return [*map(py.expression, calls)]


def _eta_expanded(f: Lowerer, node: tree.Name | tree.Field) -> tuple[ast.expr, bool]:
    """Return a new function for a name, because other uses may have other identities."""
    value, colour = bare_reference(f, node)
    if not isinstance(value, ast.Lambda):
        value = applied(f, arity_of(f, node), value, [], colour)
        ref = f.ref(node)
        if f.module.effects.portable and (
            isinstance(ref, VariantRef)
            or (isinstance(ref, LibraryRef) and is_portable_stdlib_function(ref.function))
            or (isinstance(ref, FunctionRef) and ref.unit in f.module.effects.portable)
        ):
            f.module.portable.append(value)
    return value, colour


def _identified(f: Lowerer, function: ast.expr, identity: object, *bound: ast.expr) -> ast.expr:
    arguments = [function, f.py.constant(identity), *bound]
    return f.py.call(f.runtime(_REFERENCES, "identified"), arguments)


def _lift(
    f: Lowerer,
    roots: Sequence[tree.Node],
    titles: Sequence[tuple[str, int]],
    own: Sequence[Dictionary],
    lower: _Lower,
) -> ast.expr:
    """Define the factory for the code `roots`, and return the call that creates its functions.

    `titles` has the name and arity of each function, and `own` their dictionary parameters.
    """
    module, py = f.module, f.py
    source = typed_source(module.typed, roots, own)
    captured = {key: f.env[key] for key in source.captures if key in f.env}
    in_scope = _dictionary_names(f.dictionary_scope)
    inner = Lowerer(module)
    inner.dictionary_scope = f.dictionary_scope
    inner.names.used.update(in_scope)
    params, arguments = [], []
    for key, local in captured.items():
        # A local function is passed as a value, because its colour may differ between builds.
        colour = local.nested in module.effects.suspending
        value = py.name(local.value.id) if isinstance(local.value, ast.Name) else local.value
        arguments.append(suspending(f, value) if colour else value)
        params.append(inner.names.claim(key.partition("/")[0]))
        inner.env[key] = Local(py.name(params[-1]), may_suspend=colour or local.may_suspend)

    body: Statements = []
    lowered = lower(inner, body)
    loaded = set().union(*map(loaded_names, [*body, *(function for function, _ in lowered)]))
    taken = [(name, needed) for name, needed in in_scope.items() if name in loaded]
    keys = keys_for(source.types, [needed for _, needed in taken])
    # A remote session must not replace the closures of the node's program.
    session = "" if module.effects.node_modules is None else module.typed.name
    digests = [f"{source.digest}{session}.{at}" for at in range(len(lowered))]
    values = []
    for (function, colour), title, digest in zip(lowered, titles, digests, strict=True):
        bound = [py.tuple_([*map(py.name, params)])]
        bound += [py.constant(tuple(keys)), *(py.name(name) for name, _ in taken)] if taken else []
        value = _identified(f, function, (*title, digest, ""), *bound)
        values.append(suspending(f, value) if colour else value)
    body.append(py.return_(py.tuple_(values) if len(values) > 1 else values[0]))

    # Code can be lowered twice, as when it is inlined. Its factory is then replaced.
    earlier = module.factories.get(roots[0])
    factory = earlier.definition.name if earlier else f"__mesh_closure_{len(module.factories) + 1}"
    # Importing the module must not count as running the line of the closure.
    place, py.place = py.place, {"lineno": 1, "col_offset": 0}
    signature = py.arguments(params)
    add_dictionaries(inner, signature, taken)
    module.factories[roots[0]] = Factory(py.function(factory, signature, body), digests, keys)
    py.place = place
    return py.call(factory, [*arguments, *(py.name(name) for name, _ in taken)])


def _dictionary_names(scope: DictionaryScope) -> dict[str, Dictionary]:
    """Return the dictionary in each hidden variable in scope, by the variable's Python name."""
    names = {name: needed for needed, name in scope.methods.items()}
    # The process that has received a value has no trait, and its default is None.
    for trait, table in (*zip(EVIDENCE, scope.evidence(), strict=True), ("", scope.received)):
        names |= {name: Dictionary(trait, type_) for type_, name in table.items() if name}
    return names
