"""Lowering of functions, actors and closures to Python functions.

Self tail calls become loops that reassign the parameters (`meshc.lower.loops.tail_calls`). Such
functions and Python loops rebind their locals, but a Mesh closure captures by value. Closures in
these contexts therefore receive their captured variables as keyword-only defaults.

An actor with a `terminate` block is decorated with `@terminating`, and starts with
`me.begin(terminate)`. `terminate` takes no arguments, and returns a generator if it may suspend.
`begin` raises any exit signal that arrived before the actor started, so the block runs in that case
too.
"""

import ast
from collections.abc import Callable, Sequence
from functools import partial

from meshc.effects import Unit
from meshc.lower.core import (
    DISCARD,
    END_PROCESS,
    RETURN,
    Local,
    Lowerer,
    ModuleContext,
    Statements,
    Tail,
)
from meshc.lower.dictionaries.parameters import (
    DictionaryParams,
    add_dictionaries,
    declare_dictionaries,
)
from meshc.lower.dictionaries.references import bare_reference, suspending
from meshc.lower.expressions.control import is_simple_expression
from meshc.lower.expressions.parameter_names import parameter_name
from meshc.lower.foreign.messages import MESSAGE_TYPES, allow_forwarding
from meshc.lower.foreign.names import parse_expression
from meshc.lower.loops.mutual_recursion import cycle_name, cycles, merge_cycle
from meshc.lower.loops.tail_calls import as_loop
from meshc.lower.loops.tail_modulo_cons import is_cons_step, prepend_collected, returns_in_operand
from meshc.lower.matching.decision_tree import Arm
from meshc.lower.matching.strategy import choose
from meshc.lower.matching.unpacking import can_unpack, declare_targets
from meshc.lower.pyast.queries import loaded_names
from meshc.lower.pyast.rewriting import as_generator
from meshc.lower.pyast.walking import walk
from meshc.syntax import tree
from meshc.syntax.tail_calls import tail_callees
from meshc.syntax.tree import Span
from meshc.types.dictionaries.passing import parameters
from meshc.types.environment.refs import (
    ActorRef,
    Dictionary,
    FunctionRef,
    LocalRef,
    TraitRef,
    local_keys,
)
from meshc.types.terms.term import UNIT, TFun, monotype, resolve
from meshc.types.typed import Actor, Function


def is_binding(f: Lowerer, pattern: tree.Pattern) -> bool:
    return isinstance(pattern, tree.PName) and f.ref(pattern) is None


# ---------------------------------------------------------------- top level


def function(module: ModuleContext, definition: Function) -> ast.FunctionDef:
    """Lower a top-level function with all its clauses."""
    unit = (module.typed.name, definition.name, definition.arity)
    suspends = unit in module.effects.suspending
    f = Lowerer(module, unit, suspends)
    role = "body" if definition.kind else "fn"
    name = module.own_exports.names[(role, definition.name, definition.arity)]
    ref = FunctionRef(*unit)
    f.rebinds = module.in_cycle(ref)
    clauses = [d.clause for d in definition.clauses]
    before = f.py.at(definition.clauses[0].span)
    title = f"{definition.clauses[0].name}/{definition.arity}"
    if unit == ("Main", "main", 0) and definition.clauses[0].result is None:
        # The result of `main` is unused, but an `Err` must still be reported.
        f.void = any(_ends_in_branches(clause) for clause in clauses)
    dictionary_params = declare_dictionaries(f, parameters(definition.scheme))
    if definition.kind == "workflow":
        f.workflow = ref
    receives = len(module.receives)
    result = _define(f, name, clauses, None if f.workflow else ref, title)
    if suspends and len(module.receives) > receives:
        span = tree.Span(definition.clauses[0].span.start, definition.clauses[-1].span.end)
        module.actors.append((*module.lines(span), "", _state(clauses[-1].params, result)))
    add_dictionaries(f, result.args, dictionary_params)
    _record_portable(module, unit, result)
    f.py.back(before)
    return result


def _record_portable(module: ModuleContext, unit: Unit, result: ast.AST) -> None:
    """Record the generated function for a unit if the unit is portable."""
    if unit in module.effects.portable:
        module.portable.append(result)


def _ends_in_branches(clause: tree.Clause) -> bool:
    """Return whether a clause ends in a branching construct. In `main`, branch types may differ."""
    last = clause.body.statements[-1:]
    return any(isinstance(statement, tree.Branching) for statement in last)


def process_function(
    module: ModuleContext,
    name: str,
    clauses: Sequence[tree.Clause],
    unit: Unit,
    *,
    void: bool = False,
    takes_me: bool = True,
    title: str = "",
    stored: Sequence[Dictionary] = (),
    passed: Sequence[Dictionary] = (),
) -> ast.FunctionDef:
    """Lower clauses to a function that takes the current process as its first parameter.

    Without `takes_me`, it has that parameter only if it may suspend.
    With `void`, the result is unused and a failed `?` crashes the process, as in an actor.
    `stored` are the dictionaries that the process's service holds, and `passed` are parameters.
    """
    f = Lowerer(module, unit, unit in module.effects.suspending)
    f.has_me |= takes_me
    if void:
        f.void, f.try_failure_handler = True, END_PROCESS
    prologue, taken = load_dictionaries(f, stored), declare_dictionaries(f, passed)
    result = _define(f, name, clauses, None, title or name)
    result.body[:0] = prologue
    add_dictionaries(f, result.args, taken)
    return result


def load_dictionaries(f: Lowerer, stored: Sequence[Dictionary]) -> Statements:
    """Bring the dictionaries of the running service into scope, and return the code for that."""
    py, names = f.py, [name for name, _ in declare_dictionaries(f, stored)]
    return [
        py.assign(name, py.subscript(parse_expression(f, "me.role.dictionaries"), py.constant(at)))
        for at, name in enumerate(names)
    ]


def actor(module: ModuleContext, definition: Actor) -> ast.stmt:
    """Lower an actor. Its first parameter is always `me`, even if it never suspends."""
    node = definition.definition
    unit = (module.typed.name, node.name)
    suspends = unit in module.effects.suspending
    f = Lowerer(module, unit, suspends)
    f.has_me = f.void = True
    f.try_failure_handler = END_PROCESS
    name = module.own_exports.names[("actor", node.name)]
    ref = ActorRef(module.typed.name, node.name, len(node.params))
    f.rebinds = module.in_cycle(ref)
    before = f.py.at(node.span)
    clause = tree.Clause(node.body.span, node.params, None, node.body)
    taken = declare_dictionaries(f, parameters(definition.scheme))
    result = _define(f, name, [clause], ref, node.name, node.terminate)
    if node.terminate is None and ref in module.effects.after_terminate:
        # The `terminate` clause of the calling actor applies only to that actor.
        forget = f.py.assign_attribute(f.py.name("me"), "on_terminate", f.py.constant(None))
        result.body.insert(0, forget)
    module.actors.append((*module.lines(node.span), node.name, _state(node.params, result)))
    add_dictionaries(f, result.args, taken)
    f.py.back(before)
    return result


def _state(params: Sequence[tree.Param], function: ast.FunctionDef) -> tuple[tuple[str, str], ...]:
    """Return the Mesh name and the Python name of each parameter that follows `me`."""
    return tuple(
        (param.pattern.name if isinstance(param.pattern, tree.PName) else arg.arg, arg.arg)
        for param, arg in zip(params, function.args.args[1:], strict=True)
    )


# ---------------------------------------------------------------- nested


def nested_functions(f: Lowerer, definitions: Sequence[Function], out: Statements) -> None:
    """Lower consecutive named functions in a block to closures, which may be mutually recursive."""
    locals_ = []
    for definition in definitions:
        value = f.py.name(f.names.claim(definition.name))
        local = Local(value, definition.clauses[0])
        f.env[local_keys(definition.name, definition.arity)[1]] = local
        locals_.append(local)
    loops = _cycles(definitions)
    functions: list[ast.FunctionDef] = []
    for definition, local in zip(definitions, locals_, strict=True):
        f.env[definition.name] = local
        f.env[local_keys(definition.name, definition.arity)[0]] = local
        rebinds = any(definition in loop for loop in loops)
        functions.append(_nested_function(f, definition, local, rebinds=rebinds))
    for loop in loops:
        _join(f, [definitions.index(member) for member in loop], functions)
    if not f.rebinds:
        out += functions
        return
    # A recursive function cannot take itself as a default, so a factory function holds its captured
    # variables. Functions with forward references share one factory.
    names = [function.name for function in functions]
    ahead = any(
        loaded_names(function) & set(names[at + 1 :]) for at, function in enumerate(functions)
    )
    for together in [functions] if ahead else [[function] for function in functions]:
        _define_in_factory(f, together, out)


def _cycles(definitions: Sequence[Function]) -> list[list[Function]]:
    """Return the groups of mutually tail-recursive functions."""
    by_name: dict[str, int] = {}
    for number, definition in enumerate(definitions):
        keys = (definition.name, *local_keys(definition.name, definition.arity))
        by_name.update(dict.fromkeys(keys, number))
    bodies = {
        at: [d.clause.body for d in function.clauses] for at, function in enumerate(definitions)
    }

    def means(callee: tree.Expr) -> int | None:
        return by_name.get(callee.name) if isinstance(callee, tree.Name) else None

    return [[definitions[member] for member in loop] for loop in cycles(bodies, means)]


def _join(f: Lowerer, places: Sequence[int], functions: list[ast.FunctionDef]) -> None:
    """Merge the functions at the indices `places` of `functions` into one loop."""
    name = f.names.claim(cycle_name([functions[at].name for at in places]))
    *entries, loop = merge_cycle(_child(f, None, False), name, [functions[at] for at in places])
    for at, entry in zip(places, entries, strict=True):
        functions[at] = entry
    functions.append(loop)


def _nested_function(
    f: Lowerer, definition: Function, local: Local, *, rebinds: bool
) -> ast.FunctionDef:
    first = definition.clauses[0]
    child = _child(f, first, first in f.module.effects.suspending)
    child.rebinds = rebinds
    clauses = [d.clause for d in definition.clauses]
    title = f"{definition.name}/{definition.arity}"
    assert isinstance(local.value, ast.Name)
    dictionary_params = declare_dictionaries(child, parameters(definition.scheme))
    function = _define(child, local.value.id, clauses, first, title)
    add_dictionaries(child, function.args, dictionary_params)
    _record_portable(f.module, first, function)
    return function


def _define_in_factory(f: Lowerer, functions: list[ast.FunctionDef], out: Statements) -> None:
    """Define functions inside a factory, so that they capture variables by value."""
    names = [function.name for function in functions]
    captured = sorted(
        {n for definition in functions for n in _captured_locals(f, definition)} - set(names)
    )
    if not captured:
        out += functions
        return
    maker = f.names.claim("make_" + names[0])
    values = [f.py.name(name) for name in names]
    result = values[0] if len(values) == 1 else f.py.tuple_(values)
    body: Statements = [*functions, f.py.return_(result)]
    out.append(f.py.function(maker, f.py.arguments(captured), body))
    value = f.py.call(maker, [f.py.name(name) for name in captured])
    out.append(f.py.unpack(names, value))


def closure(
    f: Lowerer, node: tree.Closure, out: Statements, bound: tree.PName | None = None
) -> ast.expr:
    """Lower a closure to a Python function, using a lambda if the body is a single expression.

    If the closure has dictionary parameters, `bound` is the name that a `let` binds it to.
    """
    suspends = node in f.module.effects.suspending
    # A lambda has no room for the assertions about its parameters.
    if not suspends and f.module.assertions is None:
        short = _lambda(f, _child(f, node, suspends), node, bound)
        if short is not None:
            return short
    child = _child(f, node, suspends)
    child.try_failure_handler = f.module.discarded_results.get(node)
    dictionary_params = _take_bound(child, bound)
    name = f.names.claim("closure")
    arity = len(node.clauses[0].params)
    result = _define(child, name, node.clauses, None, f"closure/{arity}")
    add_dictionaries(child, result.args, dictionary_params)
    _capture_by_value(f, result)
    _record_portable(f.module, node, result)
    out.append(result)
    return f.py.name(name)


def _take_bound(child: Lowerer, bound: tree.PName | None) -> DictionaryParams:
    if bound is None:
        return []
    return declare_dictionaries(child, parameters(child.module.typed.generic_lets[bound]))


def alias(f: Lowerer, bound: tree.PName, node: tree.Name | tree.Field) -> ast.expr:
    """Lower a generic `let name = function` to a lambda that takes dictionary parameters."""
    scheme = f.module.typed.generic_lets[bound]
    type_ = scheme.type
    assert isinstance(type_, TFun)
    child = _child(f, f.unit, f.suspends)
    dictionary_params = declare_dictionaries(child, parameters(scheme))
    names = [child.names.claim(f"arg{at + 1}") for at in range(len(type_.params))]
    function, colour = bare_reference(child, node)
    function = suspending(child, function) if colour else function
    arguments = f.py.arguments(names)
    add_dictionaries(child, arguments, dictionary_params)
    result = ast.Lambda(arguments, f.py.call(function, [*map(f.py.name, names)]), **f.py.place)
    _capture_by_value(f, result)
    return result


def _lambda(
    f: Lowerer, child: Lowerer, node: tree.Closure, bound: tree.PName | None
) -> ast.expr | None:
    clause = node.clauses[0]
    if len(node.clauses) != 1 or clause.guard is not None:
        return None
    if not all(is_binding(f, p.pattern) for p in clause.params):
        return None
    statements = clause.body.statements
    if len(statements) != 1 or not is_simple_expression(statements[0]):
        return None
    dictionary_params = _take_bound(child, bound)
    params = name_params(child, [clause])
    body: Statements = []
    value = child.value(statements[0], body)  # type: ignore[arg-type]
    if body:
        return None
    result = ast.Lambda(f.py.arguments(params), value, **f.py.place)
    add_dictionaries(child, result.args, dictionary_params)
    _capture_by_value(f, result)
    _record_portable(f.module, node, result)
    return result


def _child(f: Lowerer, unit: Unit | None, suspends: bool) -> Lowerer:
    child = Lowerer(f.module, unit, suspends, f.names)
    child.env = dict(f.env)
    child.dictionary_scope = f.dictionary_scope
    return child


def _captured_locals(f: Lowerer, function: ast.AST) -> set[str]:
    """Return the locals of the enclosing Python function that `function` reads."""
    return loaded_names(function) & f.names.used


def _capture_by_value(f: Lowerer, closure_: ast.FunctionDef | ast.Lambda) -> None:
    """Pass the captured variables of a closure as defaults, if `f` may rebind them."""
    if f.rebinds and (captured := _captured_locals(f, closure_)):
        closure_.args.kwonlyargs, closure_.args.kw_defaults = _defaults(f, captured)


def _defaults(f: Lowerer, captured: set[str]) -> tuple[list[ast.arg], list[ast.expr | None]]:
    names = sorted(captured)
    return [ast.arg(n, None, None, **f.py.place) for n in names], [f.py.name(n) for n in names]


# ---------------------------------------------------------------- bodies


def name_params(f: Lowerer, clauses: Sequence[tree.Clause]) -> list[str]:
    """Allocate a Python name for every parameter. For a single clause, also bind its variables."""
    names = []
    for i, first in enumerate(clauses[0].params):
        patterns = [clause.params[i].pattern for clause in clauses]
        name = f.names.claim(parameter_name(f, patterns, i))
        names.append(name)
        if len(clauses) == 1 and is_binding(f, first.pattern):
            assert isinstance(first.pattern, tree.PName)
            f.env[first.pattern.name] = Local(f.py.name(name))
            f.note_scope(Span(first.span.start, clauses[0].span.end), [first.pattern.name])
        else:
            f.module.scopes.append((Span(first.span.start, clauses[-1].span.end), name, name))
    return names


def _define(
    f: Lowerer,
    name: str,
    clauses: Sequence[tree.Clause],
    ref: FunctionRef | ActorRef | tree.FunctionDef | None,
    title: str,
    terminate: tree.Block | None = None,
) -> ast.FunctionDef:
    """Lower clauses to a Python function, using the scope of `f`."""
    py = f.py
    params = f.params = name_params(f, clauses)
    if ref is not None:
        f.tail = _tail(f, clauses, ref, params, observed=terminate is not None)
        f.rebinds |= f.tail is not None
    body: Statements = []
    prologue = allow_forwarding(f, clauses)
    if terminate is not None:
        prologue.append(_terminate(f, terminate))
        begin = py.attribute(py.name("me"), "begin")
        prologue.append(py.expression(py.call(begin, [py.name("terminate")])))
    patterns = [param.pattern for param in clauses[0].params]
    simple = len(clauses) == 1 and clauses[0].guard is None
    if simple and all(is_binding(f, p) or can_unpack(f, p) for p in patterns):
        for param, pattern in zip(params, patterns, strict=True):
            if not is_binding(f, pattern):
                before = py.at(pattern.span)
                body.append(py.unpack(declare_targets(f, pattern), py.name(param)))
                py.back(before)
        f.block(clauses[0].body, RETURN, body)
    else:
        _clauses(f, clauses, params, title, body)
    if f.tail is not None and f.tail.front is not None:
        prologue.append(py.assign(f.tail.front, py.list_([])))
        body = prepend_collected(f, f.tail.front, body)
    if f.tail is not None:
        if not isinstance(body[-1], ast.Return | ast.Continue | ast.Raise | ast.If):
            body.append(py.return_(None))
        body = as_loop(py, body)
    if f.rebinds and f.dictionary_params:
        _capture_dictionaries(f, body)
    body = prologue + body
    if f.suspends:
        body = as_generator(py, body)
    leading = ["me"] if f.has_me else []
    function = py.function(name, py.arguments(leading + params), body)
    code = next((s for s in clauses[0].body.statements if isinstance(s, tree.PythonCode)), None)
    if code is not None:
        foreign = f.module.names.import_name("meshrt.values.preemption_marks", "foreign")
        function.decorator_list.append(py.name(foreign))
        if "trio" in code.options:
            function.decorator_list.append(py.name(f.runtime(MESSAGE_TYPES, "python_actor")))
    if terminate is not None:
        terminating = f.runtime("meshrt.process.api", "terminating")
        function.decorator_list.append(py.name(terminating))
    return function


def _capture_dictionaries(f: Lowerer, body: Statements) -> None:
    """Make the generated lambdas keep their dictionaries, which a tail call can replace."""
    for node in [node for statement in body for node in walk(statement)]:
        if isinstance(node, ast.Lambda):
            own = {arg.arg for arg in node.args.kwonlyargs}
            names, values = _defaults(f, loaded_names(node) & set(f.dictionary_params) - own)
            node.args.kwonlyargs = [*node.args.kwonlyargs, *names]
            node.args.kw_defaults = [*node.args.kw_defaults, *values]


def _tail(
    f: Lowerer,
    clauses: Sequence[tree.Clause],
    ref: FunctionRef | ActorRef | tree.FunctionDef,
    params: list[str],
    *,
    observed: bool,
) -> Tail | None:
    """Return the state for turning a function into a loop, or None if it has no self tail calls."""

    def jumps(is_cons: Callable[[tree.Binary], bool] | None) -> int:
        return sum(refers_to(f, t, ref) for c in clauses for t in tail_callees(c.body, is_cons))

    plain = jumps(None)
    # A member of a tail-call cycle may jump to another member, which would lose the accumulator.
    is_alone = not f.rebinds and not isinstance(ref, ActorRef)
    has_front = is_alone and jumps(partial(is_cons_step, f)) > plain
    has_front = has_front and not any(returns_in_operand(clause.body) for clause in clauses)
    if not (plain or has_front):
        return None
    front = f.temporary("front") if has_front else None
    return Tail(ref, params, observed, front)


def _clauses(
    f: Lowerer,
    clauses: Sequence[tree.Clause],
    params: list[str],
    title: str,
    out: Statements,
) -> None:
    values = [f.py.name(name) for name in params]
    subject = values[0] if len(values) == 1 else f.py.tuple_(values)
    message = f.py.constant(f"no matching clause for {title}")
    failure = f.py.raise_(f.py.call(f.runtime("meshrt.values", "Panic"), [message]))
    rows = [[param.pattern for param in clause.params] for clause in clauses]
    arms = [Arm(clause.guard, clause.body) for clause in clauses]
    choose(f, subject, rows, arms, RETURN, out, [failure])


def refers_to(
    f: Lowerer, callee: tree.Expr, ref: FunctionRef | ActorRef | tree.FunctionDef
) -> bool:
    """Return whether a callee refers to the function `ref`."""
    typed = f.module.typed
    callee_ref = typed.name_target(callee)
    if isinstance(callee_ref, TraitRef):
        # A default method runs only for the types that inherit it.
        trait = typed.interface.traits.get(getattr(ref, "name", "").rpartition(".")[0])
        default = trait.defaults.get(callee_ref.method) if trait else None
        if trait is None or default is None or trait.key != callee_ref.trait or default.ref != ref:
            return False
        dictionary = typed.dispatch[callee]
        own = tuple(map(resolve, (default.of or UNIT, *default.trait_args))) == (
            dictionary.type,
            *dictionary.args,
        )
        # With other type arguments, the call would need other dictionaries.
        is_same = dictionary.signature == resolve(monotype(default.type))
        return own and (is_same or not trait.methods[callee_ref.method].variables)
    if isinstance(ref, tree.FunctionDef):
        if not isinstance(callee_ref, LocalRef):
            return False
        local = f.env.get(callee_ref.name)
        return local is not None and local.nested is ref
    return callee_ref == ref


def _terminate(f: Lowerer, block: tree.Block) -> ast.stmt:
    """Lower an actor's `terminate` clause to a closure that sees the current parameter values."""
    child = _child(f, None, False)
    child.has_me = True
    body: Statements = []
    child.block(block, DISCARD, body)
    f.names.used.add("terminate")
    return f.py.function("terminate", f.py.arguments([]), body)
