"""Analysis of the struct literals that continue the state of an entity or a sharded key.

A literal normally has no unknown fields, so this handler would erase those of a newer build:

    cast Deposit(cents :: Int) do |wallet|
      Wallet { cents: wallet.cents + cents }
    end

A literal *continues* the state if it is the handler's new state and reads a field of the old one.
It then keeps the unknown fields, as an update does. Any other literal may be a reset or another
object. The search follows each result backwards through branches, variables, tuples, variants,
fields and calls. It gives up at a closure, a collection or a recursive call.

A function can have other callers, so its code does not change. Instead, the handler adds the fields
to the result of the call, provided that every result of the function continues the state.
"""

from collections.abc import Callable, Iterator
from dataclasses import field
from functools import cached_property
from typing import Final, NamedTuple

from meshc.records import dataclass
from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks, selectors
from meshc.syntax.walk import children, descendants
from meshc.types.declarations.local_bindings import Binding, local_bindings, variable_name
from meshc.types.declarations.reachable_code import Modules, definitions_of, is_ordinary
from meshc.types.environment.refs import FunctionRef, LocalRef, VariantRef, library_name
from meshc.types.terms.term import TCon, built_in_name, prune
from meshc.types.typed import PartPath, Service, TypedModule

# The step to an item of a collection. No expression has such a part, so it ends the search.
_ITEM: Final = "[]"

# Each call has its own frame, so their number can grow exponentially with the size of a program.
_MAX_FRAMES: Final = 200


class Continuation(NamedTuple):
    """A literal that continues the state.

    Attributes:
        calls: The calls that lead from the handler to the function that contains `literal`.
        path: The position of the state in the result of the first of these calls.
    """

    literal: tree.StructLiteral
    calls: tuple[tree.Node, ...] = ()
    path: PartPath = ()


def mark_continued_states(modules: Modules) -> None:
    """Fill `continued_states` of the current module."""
    typed = modules.current
    for service in typed.services:
        for literal, calls, path in continuations(modules, service):
            paths = typed.continued_states.setdefault(calls[0] if calls else literal, [])
            if path not in paths:
                paths.append(path)


def continuations(modules: Modules, service: Service) -> Iterator[Continuation]:
    """Yield the literals that continue the state of a service of the current module."""
    keys = service.entity or service.sharding
    state = keys and prune(keys.state)
    if not isinstance(state, TCon) or state.module is None:
        # No literal has such a type, and a search would make the module depend on its callees.
        return
    for clause, path in _transitions(service):
        yield from _Search(modules).run(_Value(_Frame(modules.current, clause), clause, path))


def _transitions(service: Service) -> Iterator[tuple[tree.Clause, PartPath]]:
    """Yield the code that maps a state to a new one, with the position of that in its result."""

    def clause(
        state: tree.Pattern, params: tuple[tree.Param, ...], body: tree.Block
    ) -> tree.Clause:
        return tree.Clause(body.span, (tree.Param(state.span, state, None), *params), None, body)

    for node in (handler.definition for handler in service.requests):
        if node.state is not None:
            is_pair = node.kind == "call" and node.reply is None
            others = [tree.Param(pattern.span, pattern, None) for pattern in node.bound[1:]]
            yield clause(node.state, (*others, *node.params), node.body), (0,) if is_pair else ()
    if (messages := service.definition.messages) is not None and messages.state is not None:
        receive = tree.Receive(messages.span, messages.arms, None, None)
        yield clause(messages.state, (), tree.Block(messages.span, (receive,))), ()
    for definition in service.sharding.resume if service.sharding else ():
        yield definition.clause, ()


@dataclass(eq=False)
class _Frame:
    """A handler, or a clause of the function that the last of `calls` calls from `caller`."""

    module: TypedModule
    clause: tree.Clause
    caller: _Frame | None = None
    calls: tuple[tree.Node, ...] = ()
    arguments: list[tree.Expr] = field(default_factory=list)

    @cached_property
    def bindings(self) -> dict[tree.Node, Binding]:
        return local_bindings(self.clause, through_patterns=True)

    @cached_property
    def binders(self) -> dict[tree.Node, tree.Param | tree.Let | tree.Case]:
        """The node whose patterns destructure each value of `bindings`, except those of loops."""
        binders: dict[tree.Node, tree.Param | tree.Let | tree.Case] = {}
        for node in descendants(self.clause):
            if isinstance(node, tree.Param):
                binders[node] = node
            elif isinstance(node, tree.Let | tree.Case):
                binders[node.value if isinstance(node, tree.Let) else node.subject] = node
        return binders

    def is_running(self, clause: tree.Clause) -> bool:
        return clause is self.clause or (self.caller is not None and self.caller.is_running(clause))


class _Value(NamedTuple):
    """The part at `path` of an expression, a parameter, or the result of a frame's clause."""

    frame: _Frame
    node: tree.Node
    path: PartPath = ()

    def at(self, node: tree.Node, path: PartPath | None = None) -> _Value:
        return _Value(self.frame, node, self.path if path is None else path)

    @property
    def is_in_old_state(self) -> bool:
        return self.frame.caller is None and self.node is self.frame.clause.params[0]


class _Search:
    """The search through one handler and the functions that it calls."""

    def __init__(self, modules: Modules) -> None:
        self._modules = modules
        self._frames: dict[tuple[_Frame, tree.Node], list[_Frame]] = {}

    def run(self, result: _Value) -> Iterator[Continuation]:
        for value in _closure(result, self._sources):
            if value.frame is not result.frame:
                continue
            if literal := self._continuing_literal(value):
                yield Continuation(literal)
            elif isinstance(value.node, tree.Call | tree.Pipe):
                yield from self._in_callee(value)

    def _in_callee(self, call: _Value) -> list[Continuation]:
        """Return the literals that a call returns, or none if it can return another value."""
        found = []
        for value in _closure(call, self._sources):
            if literal := self._continuing_literal(value):
                found.append(Continuation(literal, value.frame.calls, call.path))
            elif self._sources(value) is None and (value.path or not value.is_in_old_state):
                return []
        return [item for item in found if item.calls[:1] == (call.node,)]

    def _continuing_literal(self, value: _Value) -> tree.StructLiteral | None:
        if value.path or not isinstance(value.node, tree.StructLiteral):
            return None
        inputs = _closure(value, self._inputs)
        return value.node if any(part.is_in_old_state and part.path for part in inputs) else None

    def _inputs(self, value: _Value) -> list[_Value]:
        """Return the values from which `value` is computed."""
        node, inputs = value.node, self._sources(value)
        if inputs is None:
            return [value.at(part, ()) for part in children(node)]
        if isinstance(node, tree.Branching):
            inputs += (value.at(part, ()) for part in selectors(node))
        elif isinstance(node, tree.StructUpdate) and not value.path:
            inputs += (value.at(init.value) for init in node.fields)
        return inputs

    def _sources(self, value: _Value) -> list[_Value] | None:
        """Return the values that `value` can be, or None if it is new or its origin is unknown.

        An update counts as its base, whose unknown fields it has.
        """
        frame, node, path = value
        ref = frame.module.refs.get(node)
        match node:
            case tree.Clause() if node is frame.clause:
                return _results(value, node.body)
            case tree.Param() if frame.caller is not None and node in frame.clause.params:
                argument = frame.arguments[frame.clause.params.index(node)]
                return [_Value(frame.caller, argument, path)]
            case tree.Block(statements=[*_, last]):
                return [] if isinstance(last, tree.Return) else [value.at(last)]
            case _ if isinstance(node, tree.Branching):
                return [value.at(block) for block in branch_blocks(node) if block]
            case tree.Name() | tree.Field() if isinstance(ref, VariantRef) and path:
                return []
            case tree.Name() | tree.SelfValue() if ref is None or isinstance(ref, LocalRef):
                return _bound_parts(value, node)
            case tree.Field() if ref is None:
                return [value.at(node.object, (node.name, *path))]
            case tree.Tuple() if path and isinstance(path[0], int):
                return [value.at(node.items[path[0]], path[1:])]
            case tree.StructLiteral() | tree.StructUpdate():
                for init in node.fields:
                    if path[:1] == (init.name,):
                        return [value.at(init.value, path[1:])]
                return [value.at(node.base)] if isinstance(node, tree.StructUpdate) else None
            case tree.Try():
                is_option = built_in_name(frame.module.types.get(node.operand)) == "Option"
                return [value.at(node.operand, (("Some" if is_option else "Ok", 0), *path))]
            case tree.Call() | tree.Pipe():
                return self._call_results(value, node)
        return None

    def _call_results(self, value: _Value, node: tree.Call | tree.Pipe) -> list[_Value] | None:
        frame, _, path = value
        ref, arguments = frame.module.application(node)
        if isinstance(ref, VariantRef) and path and isinstance(path[0], tuple):
            name, index = path[0]
            return [value.at(arguments[index], path[1:])] if name == ref.name else []
        if library_name(ref) == "panic":
            return []
        if not isinstance(ref, FunctionRef) or ref.module not in self._modules:
            return None
        if (frame, node) not in self._frames and len(self._frames) < _MAX_FRAMES:
            module = self._modules[ref.module]
            definitions = definitions_of(module, ref)
            clauses = [definition.clause for definition in definitions]
            if is_ordinary(definitions) and not any(map(frame.is_running, clauses)):
                self._frames[frame, node] = [
                    _Frame(module, clause, frame, (*frame.calls, node), arguments)
                    for clause in clauses
                ]
        callees = self._frames.get((frame, node), ())
        return [_Value(callee, callee.clause, path) for callee in callees] or None


def _closure(start: _Value, edges: Callable[[_Value], list[_Value] | None]) -> Iterator[_Value]:
    """Yield `start` and each value that `edges` lead to, once."""
    values, seen = [start], {start}
    for value in values:
        yield value
        for other in edges(value) or ():
            if other not in seen:
                seen.add(other)
                values.append(other)


def _results(value: _Value, body: tree.Block) -> list[_Value]:
    """Return the body of a clause, and its early exits."""
    results = [value.at(body)]
    stack: list[tree.Node] = [body]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Return) and node.value is not None:
            results.append(value.at(node.value))
        elif isinstance(node, tree.Try) and value.path[:1] == (("Err", 0),):
            # `?` may convert the error, so its origin is unknown.
            results.append(value.at(tree.Node(node.span)))
        if not isinstance(node, tree.Closure | tree.FunctionDef):
            stack += children(node)
    return results


def _bound_parts(value: _Value, name: tree.Name | tree.SelfValue) -> list[_Value] | None:
    """Return the parts to which a pattern can bind a variable, or None if they are unknown."""
    frame = value.frame
    source = frame.bindings.get(name)
    if source is None or isinstance(source, list):
        return None
    binder = frame.binders.get(source)
    if binder is None:
        return [value.at(source, (_ITEM,))]
    if isinstance(binder, tree.Case):
        arms = (arm for arm in binder.arms if arm.span.start <= name.span.start)
        pattern = [arm.pattern for arm in arms][-1]
    else:
        pattern = binder.pattern
    paths = _paths(pattern, variable_name(name))
    return [value.at(source, (*path, *value.path)) for path in paths]


def _paths(pattern: tree.Node, name: str) -> Iterator[PartPath]:
    """Yield the positions at which a pattern binds `name`. An or-pattern has several."""
    parts: list[tuple[PartPath, tree.Node]]
    match pattern:
        case tree.PName() | tree.PAs() if pattern.name == name:
            yield ()
            return
        case tree.PTuple():
            parts = [((index,), item) for index, item in enumerate(pattern.items)]
        case tree.PConstructor():
            parts = [(((pattern.name, at),), item) for at, item in enumerate(pattern.args or ())]
        case tree.PStruct():
            parts = [((field_name,), item) for field_name, item in pattern.fields]
        case tree.PAs() | tree.POr():
            parts = [((), item) for item in children(pattern)]
        case _:
            parts = [((_ITEM,), item) for item in children(pattern)]
    for prefix, item in parts:
        yield from ((*prefix, *path) for path in _paths(item, name))
