"""Interprocedural interval analysis of the Ints in a module.

Mesh's Int wraps at 64 bits and Python's does not, so arithmetic that may overflow needs a check.
This pass proves where overflow is impossible, by abstract interpretation over intervals (Cousot &
Cousot, POPL 1977). The initial intervals come from literals, lengths, loop variables and branch
conditions (`if n < 2 do … else <n is at least 2 here>`).

If a private function is only called directly, its parameters get the intervals of its arguments,
and its calls get the interval of its result. Public functions, function values and actors may
receive any number. A recursive function is analysed twice, once for external calls and once for its
own recursive calls. Even for `pub fn fib(n)`, this proves that the inner calls never receive a
negative number.

The module is divided into *units*, bodies of code that are interpreted separately
(`meshc.ranges.interpreter`). Units communicate through the intervals of *unknowns*: parameters and
results. `meshc.ranges.equations` solves the equations between them, and bounds counters and sums,
which intervals alone cannot do. A unit is interpreted again whenever an interval that it read
changes.
"""

from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import field

from meshc.ranges.domain import ANYTHING, AbstractValue, Value, contents
from meshc.ranges.equations import Unknowns
from meshc.ranges.interpreter import Interpreter, Key, RangeFacts, applied_function
from meshc.ranges.intervals import FULL, Interval
from meshc.records import dataclass
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.declarations.declarations import pattern_names
from meshc.types.environment.refs import FunctionRef, Ref, target_of
from meshc.types.typed import TypedModule

_NARROWINGS = 3

SMALL: Interval = (0, 2**31 - 1)
"""The interval that `ranges` can assume for parameters. A product of two such Ints fits."""


@dataclass(slots=True)
class Ranges:
    """The result of interval analysis.

    Attributes:
        intervals: The intervals of the Int expressions that are narrower than the full 64-bit
            range.
        exact: The divisions that never leave a remainder.
    """

    intervals: dict[tree.Node, Interval] = field(default_factory=dict)
    exact: set[tree.Node] = field(default_factory=set)

    def of(self, node: object) -> Interval:
        """Return the interval of a node, or `FULL` if it is unknown."""
        if isinstance(node, tree.Int):
            return node.value, node.value
        return self.intervals.get(node, FULL)  # type: ignore[call-overload, no-any-return]


@dataclass(slots=True, eq=False)
class _Unit:
    """A body of code, with the facts recorded by its most recent interpretation.

    For a function, `key` identifies it, and `params` and `result` are its unknowns. `params` is
    None if it may receive any arguments.
    """

    run: Callable[[], Value]
    notes: RangeFacts = field(default_factory=RangeFacts)
    key: Key | None = None
    params: list[int] | None = None
    result: int = -1


@dataclass(slots=True)
class _Function:
    """The units of a function: `outer` for external calls, and `inner` for any recursive calls."""

    outer: _Unit
    inner: _Unit | None


def ranges(
    module: TypedModule,
    confined: Container[tree.Node] | None = None,
    small: Mapping[Key, Sequence[int]] | None = None,
) -> Ranges:
    """Compute the intervals of a module's expressions.

    If `confined` is given, another node can run each closure outside of it, and each local
    function, with any captures. It can do so even if this program never creates the closure.

    `small` has functions, each with the positions of parameters that are assumed to be `SMALL`.
    The result then holds only in these functions, and only in calls with such arguments.
    """
    return _Analysis(module, confined, small or {}).solve()


def _sendable_clauses(
    module: TypedModule, confined: Container[tree.Node]
) -> dict[tree.Clause, None]:
    closures = [n for n in descendants(module.tree) if isinstance(n, tree.Closure)]
    clauses = [clause for node in closures if node not in confined for clause in node.clauses]
    clauses += (d.clause for function in module.nested.values() for d in function.clauses)
    return dict.fromkeys(clauses)


class _Analysis:
    """Runs the interpreter on the units of a module to a fixed point. Implements `Solver`."""

    def __init__(
        self,
        module: TypedModule,
        confined: Container[tree.Node] | None,
        small: Mapping[Key, Sequence[int]],
    ) -> None:
        self.module = module
        self._small = small
        self.refs = module.refs
        self._sendable = {} if confined is None else _sendable_clauses(module, confined)
        self._interpreter = Interpreter(module, self, self._sendable)
        self._unknowns = Unknowns()
        self._clauses = {(f.name, f.arity): f.clauses for f in module.functions}
        # The journal or a stub can supply any result for a workflow or a step.
        self._followed = {(f.name, f.arity) for f in module.functions if not f.kind}
        self._functions: dict[Key, _Function] = {}
        used, calls = self._uses()
        for function in module.functions:
            key = (function.name, function.arity)
            outer = self._unit(key, is_open=not function.is_private or key in used)
            inner = self._unit(key, is_open=False) if key in calls[key] else None
            self._functions[key] = _Function(outer, inner)
        self._units = [_Unit(run) for run in self._others()]
        for key in _callers_first(calls):
            of = self._functions[key]
            self._units += [unit for unit in (of.outer, of.inner) if unit is not None]
        self._current = self._units[0] if self._units else _Unit(lambda: None)
        self._bound: dict[int, list[AbstractValue]] = {}

    def _unit(self, key: Key, *, is_open: bool) -> _Unit:
        unit = _Unit(lambda: None, key=key)
        clauses = [d.clause for d in self._clauses[key]]
        unit.run = lambda: self._run_function(unit, clauses)
        unit.result = self._unknowns.number((unit, "result"), linear=True)
        if not is_open:
            unit.params = [self._unknowns.number((unit, i)) for i in range(key[1])]
        return unit

    # -- discovery

    def _uses(self) -> tuple[set[Key], dict[Key, dict[Key, None]]]:
        """Return the functions that may have unknown callers, and the callees of each function."""
        callees: set[tree.Node] = set()
        calls: dict[Key, dict[Key, None]] = {}
        for key, definitions in self._clauses.items():
            direct_callees = calls[key] = {}
            for callee in _callees([d.clause for d in definitions], self.module):
                callees.add(callee)
                target = self.key(self.refs.get(callee))
                if target is not None:
                    direct_callees[target] = None
        others: list[tree.Node] = [let.value for let in self.module.globals]
        others += [definition.clause for definition in self._definitions()]
        others += self._blocks()
        callees.update(_callees(others, self.module))
        targets: list[Ref | None] = [r for n, r in self.refs.items() if n not in callees]
        keys = {self.key(target) for target in targets}
        return {key for key in keys if key is not None}, calls

    def _others(self) -> list[Callable[[], Value]]:
        """Return runners for all code outside top-level functions, such as actors and methods."""
        runners: list[Callable[[], Value]] = []
        interpreter = self._interpreter
        for block in self._blocks():
            runners.append(lambda block=block: interpreter.value(block, {}))  # type: ignore[misc]
        for clause in (*(definition.clause for definition in self._definitions()), *self._sendable):
            runners.append(lambda of=clause: interpreter.inner(of, {}))  # type: ignore[misc]
        for let in self.module.globals:
            runners.append(lambda let=let: self._run_let(let))  # type: ignore[misc]
        for service in self.module.services:
            messages = service.definition.messages
            if messages is not None:
                receive = tree.Receive(messages.span, messages.arms, None, None)
                runners.append(lambda value=receive: interpreter.value(value, {}))  # type: ignore[misc]
        return runners

    def _definitions(self) -> list[tree.FunctionDef]:
        """Return the clauses that may receive any arguments: methods and service functions."""
        module = self.module
        clauses = [d for method in module.methods for d in method.clauses]
        return clauses + [d for service in module.services for d in service.definition.functions]

    def _blocks(self) -> list[tree.Block]:
        """Return the bodies of actors and handlers."""
        blocks: list[tree.Block] = []
        for actor in self.module.actors:
            blocks.append(actor.definition.body)
            if actor.definition.terminate is not None:
                blocks.append(actor.definition.terminate)
        for service in self.module.services:
            blocks += [handler.definition.body for handler in service.handlers]
            if service.definition.terminate is not None:
                blocks.append(service.definition.terminate.body)
        return blocks

    def key(self, ref: Ref | None) -> Key | None:
        ref = target_of(ref)
        if isinstance(ref, FunctionRef) and ref.module == self.module.name:
            key = (ref.name, ref.arity)
            return key if key in self._followed else None
        return None

    # -- solving

    def solve(self) -> Ranges:
        """Solve the equations and collect the recorded intervals."""
        self._ascend(self._units)
        unused = [unit for unit in self._units if self._is_unused(unit)]
        for unit in unused:
            # The function is never called but is still compiled, so assume arbitrary arguments.
            unit.params = None
        self._ascend(unused)
        self._unknowns.narrowing = True
        self._unknowns.narrow()
        for number in range(_NARROWINGS):
            units = [unit for unit in self._units if unit in self._unknowns.pending]
            for unit in units if number % 2 else reversed(units):
                self._run(unit)
        return self._result()

    def _is_unused(self, unit: _Unit) -> bool:
        if unit.params is None or unit.key is None:
            return False
        if unit is self._functions[unit.key].inner:
            # The outer unit already covers this code.
            return False
        return any(self._unknowns.intervals[param] is None for param in unit.params)

    def _ascend(self, units: list[_Unit]) -> None:
        """Interpret `units` and their dependents until the intervals stop growing."""
        pending = self._unknowns.pending
        pending.update(units)
        forwards = True
        while pending:
            # Alternate directions: arguments propagate in the forward pass, and results in the
            # backward pass.
            for unit in self._units if forwards else reversed(self._units):
                if unit in pending:
                    self._run(unit)
            forwards = not forwards
            self._unknowns.widen()

    def _run(self, unit: _Unit) -> None:
        self._unknowns.pending.discard(unit)
        self._current = unit
        self._bound = {}
        self._interpreter.notes = unit.notes = RangeFacts()
        unit.run()
        self._unknowns.contribute(unit, self._bound)

    def _run_function(self, unit: _Unit, clauses: list[tree.Clause]) -> Value:
        assert unit.key is not None
        values = [ANYTHING] * unit.key[1]
        if unit.params is None:
            for place in self._small.get(unit.key, ()):
                values[place] = AbstractValue(*SMALL)
        else:
            read = [self._unknowns.read(param, param, unit) for param in unit.params]
            values = [value for value in read if value is not None]
            if len(values) < len(read):
                return None
        result = self._interpreter.clauses(clauses, values)
        self._bind(unit.result, result)
        return result

    def _run_let(self, let: tree.Let) -> Value:
        value = self._interpreter.value(let.value, {})
        if value is not None:
            for name in pattern_names(let.pattern):
                self._bind(self._unknowns.number(name), AbstractValue(*value.interval))
        return value

    def _result(self) -> Ranges:
        facts = RangeFacts()
        for unit in self._units:
            if unit in self._unknowns.pending:
                self._run(unit)
            for node, (low, high) in unit.notes.intervals.items():
                facts.note(node, low, high)
            for node, is_exact in unit.notes.exact.items():
                facts.note_division(node, is_exact)
        bounded = {
            node: interval
            for node, interval in facts.intervals.items()
            if interval != FULL and interval[0] <= interval[1]
        }
        return Ranges(bounded, {node for node, is_exact in facts.exact.items() if is_exact})

    # -- callbacks of the interpreter

    def _bind(self, unknown: int, value: Value) -> None:
        if value is not None:
            self._bound.setdefault(unknown, []).append(value)

    def top_level(self, name: str) -> Value:
        estimate = self._unknowns.read(self._unknowns.number(name), None, self._current)
        return estimate and AbstractValue(*estimate.interval)

    def record_return(self, value: Value) -> None:
        if self._current.key is not None:
            self._bind(self._current.result, value)

    def record_call(self, key: Key, site: tree.Node, values: list[AbstractValue]) -> Value:
        function = self._functions[key]
        unit = function.outer
        if key == self._current.key and function.inner is not None:
            unit = function.inner
        elif key in self._small:
            # The result of the outer unit holds only for small arguments.
            return ANYTHING
        for param, value in zip(unit.params or (), values, strict=unit.params is not None):
            self._bind(param, value)
        return self._unknowns.read(unit.result, site, self._current)

    def accumulator(self, site: tree.Node, value: Value, inside: object) -> Value:
        name = (self._current, site)
        unknown = self._unknowns.number(name, linear=True, reduction=True)
        self._bind(unknown, value)
        estimate = self._unknowns.read(unknown, inside, self._current)
        if estimate is None and value is not None:
            # On the first visit, continue with the accumulator's initial value.
            return contents(value)
        return estimate


def _callees(nodes: Iterable[tree.Node], module: TypedModule) -> list[tree.Node]:
    """Return the callee nodes under `nodes`, including standard library callbacks."""
    callees: list[tree.Node] = []
    stack = list(nodes)
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Call | tree.Pipe):
            callees.append(node.callee)
            function = applied_function(node, module)
            if function is not None:
                callees.append(function)
        stack.extend(children(node))
    return callees


def _callers_first(calls: dict[Key, dict[Key, None]]) -> list[Key]:
    """Return the functions in reverse postorder, so that callers usually precede their callees."""
    order: list[Key] = []
    seen: set[Key] = set()
    for root in calls:
        if root in seen:
            continue
        seen.add(root)
        work = [(root, iter(calls[root]))]
        while work:
            at, targets = work[-1]
            for target in targets:
                if target not in seen:
                    seen.add(target)
                    work.append((target, iter(calls[target])))
                    break
            else:
                work.pop()
                order.append(at)
    return order[::-1]
