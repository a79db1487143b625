"""Types of messages for Python actors. See `meshrt.process.core.message_types`."""

import ast
from collections.abc import Iterator, Sequence

from meshc.lower.core import DictionaryScope, Lowerer, Statements
from meshc.lower.foreign.descriptors import descriptor
from meshc.lower.foreign.names import parse_expression
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.resolution.sendable import ASK, RECEIVERS, TIMERS, sent_type
from meshc.types.terms.term import (
    GENERIC,
    SHARED_ENCODINGS,
    TCon,
    TFun,
    TVar,
    Type,
    children,
    free_variables,
    is_address,
    prune,
)

MESSAGE_TYPES = "meshrt.process.core.message_types"

_UNKNOWN = repr("Message")


def attach_type(f: Lowerer, values: list[ast.expr], type_: Type | None, out: Statements) -> None:
    """Attach its type to the message `values[-1]` for the pid `values[0]`, if Python needs it."""
    condition = _condition(f, type_)
    if type_ is None or not condition:
        return
    f.save(values, out)
    arguments = [values[0], values[-1], parse_expression(f, _descriptor(f, type_))]
    typed: ast.expr = f.py.call(f.runtime(MESSAGE_TYPES, "with_type"), arguments)
    if condition != "True":
        typed = f.py.choose(parse_expression(f, condition), typed, values[-1])
    values[-1] = typed


def prepare_receiver(
    f: Lowerer, name: str, signature: Type | None, values: list[ast.expr], out: Statements
) -> None:
    """Adapt the arguments `values` of the library function `name`, if it sends messages."""
    type_ = sent_type(name, signature)
    if name in TIMERS or name == ASK:
        attach_type(f, values, type_, out)
    elif type_ is not None and _condition(f, type_):
        arguments = [values[RECEIVERS[name]], parse_expression(f, message_descriptor(f, type_))]
        values[RECEIVERS[name]] = f.py.call(f.runtime(MESSAGE_TYPES, "mark_ambiguous"), arguments)


def sender_value(f: Lowerer, name: str, signature: Type | None, function: ast.expr) -> ast.expr:
    """Return the library function `name` as a value, which attaches the types of its messages."""
    if not (isinstance(signature, TFun) and _condition(f, sent_type(name, signature))):
        return function
    names = [f.names.claim("argument") for _ in signature.params]
    values: list[ast.expr] = [*map(f.py.name, names)]
    prepare_receiver(f, name, signature, values, [])
    # Only `Process.ask` suspends, and therefore takes the process first.
    process = [f.names.claim("process")] if name == ASK else []
    call = f.py.call(function, [*map(f.py.name, process), *values])
    return f.py.lambda_(f.py.arguments([*process, *names]), call)


def allow_forwarding(f: Lowerer, clauses: Sequence[tree.Clause]) -> Statements:
    """Let a function learn at run time that a value from its `receive` has lost its type.

    It gets no descriptor for the messages of an untyped or generic pid. Returns the statements that
    must start the function.
    """
    nodes = [node for clause in clauses for node in descendants(clause.body)]
    received = [
        type_
        for node in nodes
        if isinstance(node, tree.Receive)
        for arm in node.arms
        for pattern in (arm.pattern, *descendants(arm.pattern))
        if isinstance(pattern, tree.PName) and (type_ := f.type_of(pattern))
    ]
    variables = free_variables(received)
    has_closure = any(isinstance(node, tree.Closure | tree.FunctionDef) for node in nodes)
    name = f.names.claim("receiver") if variables and has_closure and f.has_me else ""
    scope = f.dictionary_scope
    f.dictionary_scope = scope._replace(received=dict.fromkeys(variables, name) | scope.received)
    return [f.py.assign(name, f.process())] if name else []


def _forwarded(f: Lowerer, variable: TVar) -> str:
    return f"{f.runtime(MESSAGE_TYPES, 'forwarded_type')}({f.dictionary_scope.received[variable]})"


def scope_for_callee(scope: DictionaryScope, signature: Type | None) -> DictionaryScope:
    """Return a scope that has no descriptor for the variables that only a callee's pids mention.

    `let pid = spawn(echo)` is generic without evidence. The actor learns the types as a forwarder.
    """
    of_values = [part for part in _value_types(signature) if isinstance(part, TVar)]
    variables = [v for v in free_variables([signature] if signature else []) if v not in of_values]
    return scope._replace(sent={**dict.fromkeys(variables, ""), **scope.sent})


def message_descriptor(f: Lowerer, type_: Type) -> str:
    """Return the source of a descriptor, which is None at run time if Python does not need it."""
    condition = _condition(f, type_)
    described = _descriptor(f, type_) if condition else "None"
    is_plain = condition in ("", "True", described)
    return described if is_plain else f"({described} if {condition} else None)"


def _descriptor(f: Lowerer, type_: Type) -> str:
    def special(part: Type) -> str | None:
        if isinstance(part, TCon) and is_address(part) and free_variables([part]):
            return repr(part.name)
        if not isinstance(part, TVar):
            return "None" if part in (TCon("Any"), TCon("Ptr")) else None
        sources = [_evidence(f, part)]
        if part in f.dictionary_scope.received:
            sources.append(_forwarded(f, part))
        return " or ".join(filter(None, sources)) or "None"

    return descriptor(f.module, type_, special)


def _evidence(f: Lowerer, variable: TVar) -> str:
    """Return the source of a type parameter's descriptor, or "" for an undetermined type."""
    return f.dictionary_scope.sent.get(variable, _UNKNOWN if variable.level == GENERIC else "")


def _condition(f: Lowerer, type_: Type | None) -> str:
    """Return the source of a test for a `DateTime` or `Json` outside of a declared field.

    It is empty if the type has none.
    """
    tests = []
    for part in _value_types(type_):
        if isinstance(part, TCon) and part.built_in in SHARED_ENCODINGS:
            return "True"
        if isinstance(part, TVar):
            tests.append(_evidence(f, part))
            if part in f.dictionary_scope.received:
                flag = f.runtime(MESSAGE_TYPES, "HAS_AMBIGUOUS")
                tests.append(f"{flag} and {_forwarded(f, part)}")
    return "True" if _UNKNOWN in tests else " or ".join(filter(None, dict.fromkeys(tests)))


def _value_types(type_: Type | None) -> Iterator[Type]:
    """Yield the parts of a type, without pids and their message types."""
    # Types share their parts, so a walk without `seen` could take exponential time.
    seen: set[int] = set()
    stack = [type_] if type_ else []
    while stack:
        part = prune(stack.pop())
        if id(part) not in seen and not (isinstance(part, TCon) and is_address(part)):
            seen.add(id(part))
            yield part
            stack += children(part)
