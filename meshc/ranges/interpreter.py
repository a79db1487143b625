"""The abstract interpreter of the range analysis.

It evaluates one body of code at a time on intervals: expressions, patterns, conditions, calls and
closures. It gets facts about other bodies from a `Solver` (`meshc.ranges.analysis`).

Evaluating an expression never changes its environment. A condition refines only a copy, for the
code that the condition guards, so the results do not depend on the order of operands. A class of
node without a rule may have any value, and its parts see no facts about local variables.
"""

from collections.abc import Callable, Container, Sequence
from typing import Any, Protocol

from meshc.ranges.domain import (
    ANYTHING,
    NOTHING,
    AbstractValue,
    Value,
    arithmetic,
    contents,
    join,
    negative,
    number,
    refine_value,
)
from meshc.ranges.equations import MAX_ELEMENTS, MAX_STEPS
from meshc.ranges.intervals import FULL, SIZE, Interval, restrict_interval
from meshc.ranges.stdlib_summaries import (
    CALLBACKS,
    RESULTS,
    TRANSFER_FUNCTIONS,
    source_positions,
)
from meshc.ranges.trip_counts import full_lists
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.environment.refs import GlobalRef, LibraryRef, LocalRef, Ref, VariantRef
from meshc.types.terms.term import TCon, TTuple, Type
from meshc.types.typed import TypedModule
from meshrt.library.types import LIBRARY_TYPES

Key = tuple[str, int]
"""The name and arity of a function in the module."""

Env = dict[Any, Any]
"""Abstract values by Mesh name. The key `("divisors", name)` holds the literals that are known to
divide the value.
"""

_COMPARISONS = frozenset({"<", ">", "<=", ">=", "==", "!="})
_NEGATED = {"<": ">=", ">": "<=", "<=": ">", ">=": "<", "==": "!=", "!=": "=="}
_MIRROR = {"<": ">", ">": "<", "<=": ">=", ">=": "<=", "==": "==", "!=": "!="}
_ARITHMETIC = frozenset("+-*/%")
_COLLECTIONS = frozenset({"List", "Map", "Queue", "Range", "Set"})


class RangeFacts:
    """The facts recorded for expressions: their intervals, and which divisions are always exact."""

    def __init__(self) -> None:
        self.intervals: dict[tree.Node, Interval] = {}
        self.exact: dict[tree.Node, bool] = {}

    def note(self, node: tree.Node, low: int, high: int) -> None:
        """Extend the interval of a node to include `low..high`."""
        before = self.intervals.get(node)
        if before is not None:
            low, high = min(low, before[0]), max(high, before[1])
        self.intervals[node] = FULL if (low, high) == FULL else (low, high)

    def note_division(self, node: tree.Node, is_exact: bool) -> None:
        """Record one evaluation of a division. It is exact only if every evaluation is."""
        self.exact[node] = is_exact and self.exact.get(node, True)


class Solver(Protocol):
    """The interprocedural part of the analysis, as the interpreter sees it."""

    def key(self, ref: Ref | None) -> Key | None:
        """Return the key of `ref` if it is an analysed function of this module, otherwise None."""

    def record_call(self, key: Key, site: tree.Node, values: list[AbstractValue]) -> Value:
        """Record a call with the arguments `values`, and return its abstract result."""

    def top_level(self, name: str) -> Value:
        """Return the abstract value of a top-level `let` of this module."""

    def record_return(self, value: Value) -> None:
        """Record that the current function returns `value` early."""

    def accumulator(self, site: tree.Node, value: Value, inside: object) -> Value:
        """Add `value` to the accumulator of the reduction `site`, and return the accumulator.

        `inside` is the site that identifies its value in the current step.
        """


class Interpreter:
    """Evaluates code on abstract values and records the interval of each expression in `notes`."""

    def __init__(
        self, module: TypedModule, solver: Solver, separate: Container[tree.Clause]
    ) -> None:
        # The clauses of the closures that are units of their own.
        self._separate = separate
        self.module = module
        self.refs = module.refs
        self.solver = solver
        self.notes = RangeFacts()
        # The early return values of the enclosing closures, outermost first.
        self._closures: list[list[Value]] = []
        self._items: dict[tree.Tuple, list[AbstractValue]] = {}
        self._full_lists = full_lists(module)

    # -- clauses

    def clauses(self, clauses: Sequence[tree.Clause], params: Sequence[AbstractValue]) -> Value:
        """Evaluate the clauses of the current function and return their joined result."""
        result: Value = None
        left: list[Value] = list(params)
        for clause in clauses:
            if any(value is None for value in left):
                break
            env: Env = {}
            matches = True
            for param, value in zip(clause.params, left, strict=True):
                assert value is not None
                matches = self.bind(param.pattern, value, env) and matches
            if not matches:
                continue
            inside = dict(env)
            if self._may_hold(clause.guard, inside):
                result = join(result, self.value(clause.body, inside))
            self._exclude(clause, left, env)
        return result

    def _exclude(self, clause: tree.Clause, left: list[Value], env: Env) -> None:
        """Refine the parameters in `left` with the knowledge that `clause` did not match."""
        refutable = [
            i
            for i, param in enumerate(clause.params)
            if not isinstance(param.pattern, tree.PName | tree.PWildcard)
            or param.pattern in self.refs
        ]
        if clause.guard is None and not refutable:
            left[:] = [None] * len(left)
        elif clause.guard is None and len(refutable) == 1:
            (at,) = refutable
            left[at] = self.without(left[at], clause.params[at].pattern)
        elif clause.guard is not None and not refutable:
            possible = self.assume(clause.guard, env, False)
            for i, param in enumerate(clause.params):
                if not possible:
                    left[i] = None
                elif isinstance(param.pattern, tree.PName):
                    left[i] = env.get(param.pattern.name, ANYTHING)

    # -- expressions

    def value(self, node: tree.Node, env: Env) -> Value:
        """Evaluate an expression or block, and record its interval and its calls."""
        result = _RULES.get(type(node), Interpreter._evaluate_unmodelled)(self, node, env)
        if result is not None:
            if result.low > result.high and self.is_int(node):
                return None
            self.notes.note(node, result.low, result.high)
        return result

    def _evaluate_unmodelled(self, node: tree.Node, env: Env) -> Value:
        """Record the calls inside a node that may bind any name and evaluate any of its parts."""
        return self._opaque(node, {})

    def _opaque(self, node: tree.Node, env: Env) -> Value:
        """Evaluate the operands of a node that binds no names, and whose value is not tracked."""
        for child in children(node):
            self.value(child, env)
        return ANYTHING

    def _int(self, node: tree.Int, env: Env) -> Value:
        return number(node.value)

    def _name(self, node: tree.Name, env: Env) -> Value:
        ref = self.refs.get(node)
        if isinstance(ref, LocalRef | GlobalRef) and node.name in env:
            return env[node.name]  # type: ignore[no-any-return]
        if isinstance(ref, GlobalRef) and ref.module == self.module.name:
            return self.solver.top_level(ref.name)
        return NOTHING if _is_built_in(ref) else ANYTHING

    def _unary(self, node: tree.Unary, env: Env) -> Value:
        operand = self.value(node.operand, env)
        if operand is None or node.op != "-" or node in self.refs or not self.is_int(node):
            return None if operand is None else ANYTHING
        return negative(operand)

    def _binary(self, node: tree.Binary, env: Env) -> Value:
        spine: list[tree.Binary] = []
        at: tree.Expr = node
        while isinstance(at, tree.Binary):
            spine.append(at)
            at = at.left
        left = self.value(at, env)
        inside = env
        for link in reversed(spine):
            if link.op in ("and", "or"):
                if isinstance(link.left, tree.Binary) and link.left.op == link.op:
                    # `inside` already assumes the earlier operands of this chain.
                    condition = link.left.right
                else:
                    condition, inside = link.left, dict(env)
                if self.assume(condition, inside, link.op == "and"):
                    self.value(link.right, inside)
                left = None if left is None else ANYTHING
                continue
            right = self.value(link.right, env)
            if left is None or right is None:
                left = None
                continue
            left = self._operation(link, left, right, env)
            if left is not None:
                self.notes.note(link, left.low, left.high)
        return left

    def _operation(
        self, link: tree.Binary, left: AbstractValue, right: AbstractValue, env: Env
    ) -> Value:
        if link in self.refs:
            return ANYTHING
        if link.op == "..":
            return AbstractValue(min(left.low, right.low), max(left.high, right.high))
        if link.op in ("<>", "::"):
            return join(left, right) if self.may_hold_ints(link) else ANYTHING
        if link.op not in _ARITHMETIC or not self.is_int(link):
            return ANYTHING
        if link.op == "/":
            self.notes.note_division(link, self._is_exact(link, env))
        if link.op in "/%" and right.interval == (0, 0):
            return None
        result = arithmetic(link.op, left, right)
        return None if result.low > result.high else result

    @staticmethod
    def _is_exact(node: tree.Binary, env: Env) -> bool:
        if not isinstance(node.left, tree.Name) or not isinstance(node.right, tree.Int):
            return False
        return node.right.value in env.get(("divisors", node.left.name), ())

    def _list(self, node: tree.List, env: Env) -> Value:
        parts = [self.part(item, env) for item in node.items]
        return None if None in parts else join(NOTHING, *parts)

    def _tuple(self, node: tree.Tuple, env: Env) -> Value:
        values = [self.value(item, env) for item in node.items]
        items = [value for value in values if value is not None]
        if len(items) < len(values):
            return None
        self._items[node] = items
        pairs = zip(node.items, items, strict=True)
        return join(NOTHING, *(contents(v) for item, v in pairs if self.may_hold_ints(item)))

    def _bind_value(
        self, pattern: tree.Pattern, of: tree.Node, value: AbstractValue, env: Env
    ) -> bool:
        """Like `bind`, but bind item by item if the expression `of` is a tuple literal."""
        if isinstance(pattern, tree.PTuple) and isinstance(of, tree.Tuple):
            matches = True
            for item, part in zip(pattern.items, self._items[of], strict=False):
                matches = self.bind(item, part, env) and matches
            return matches
        return self.bind(pattern, value, env)

    def _map(self, node: tree.Map, env: Env) -> Value:
        parts = [self.part(item, env) for entry in node.entries for item in entry]
        return None if None in parts else join(NOTHING, *parts)

    def _index(self, node: tree.Index, env: Env) -> Value:
        of, index = self.value(node.object, env), self.value(node.index, env)
        if of is None or index is None:
            return None
        if self._type_name(node.object) != "List" or node in self.refs:
            return ANYTHING
        return contents(of)

    def _field(self, node: tree.Field, env: Env) -> Value:
        if _is_built_in(self.refs.get(node)):
            return NOTHING
        return ANYTHING if self.value(node.object, env) is not None else None

    def _try(self, node: tree.Try, env: Env) -> Value:
        operand = self.value(node.operand, env)
        if operand is None:
            return None
        inside = contents(operand)
        self.leave(ANYTHING if node in self.module.conversions else inside)
        return inside

    # -- constructs

    def _block(self, node: tree.Block, env: Env) -> Value:
        env = dict(env)
        result: Value = ANYTHING
        for statement in node.statements:
            result = self.value(statement, env)
            if result is None:
                return None
            if isinstance(statement, tree.Let):
                if not self._bind_value(statement.pattern, statement.value, result, env):
                    return None
                result = ANYTHING
            elif isinstance(statement, tree.FunctionDef):
                _forget(statement.name, env)
            elif isinstance(statement, tree.If):
                for branch, holds in ((statement.then, True), (statement.orelse, False)):
                    # A branch without an interval never completes, so the other one was taken.
                    if branch is not None and branch not in self.notes.intervals:
                        self.assume(statement.condition, env, not holds)
        return result

    def _let(self, node: tree.Let, env: Env) -> Value:
        return self.value(node.value, env)

    def _return(self, node: tree.Return, env: Env) -> Value:
        self.leave(self.value(node.value, env) if node.value is not None else ANYTHING)
        return None

    def _jump(self, node: tree.Node, env: Env) -> Value:
        return None

    def _if(self, node: tree.If, env: Env) -> Value:
        if self.value(node.condition, env) is None:
            return None
        outcomes: list[Value] = []
        for block, holds in ((node.then, True), (node.orelse, False)):
            inside = dict(env)
            if self.assume(node.condition, inside, holds):
                outcomes.append(self.value(block, inside) if block is not None else ANYTHING)
        return join(*outcomes)

    def _case(self, node: tree.Case, env: Env) -> Value:
        subject = self.value(node.subject, env)
        name = node.subject.name if isinstance(node.subject, tree.Name) else None
        env = dict(env)
        result: Value = None
        for arm in node.arms:
            if subject is None:
                break
            inside = dict(env)
            if not self._bind_value(arm.pattern, node.subject, subject, inside):
                continue
            if name is not None and isinstance(arm.pattern, tree.PLiteral):
                literal = arm.pattern.value
                if isinstance(literal, int) and not isinstance(literal, bool):
                    inside[name] = number(literal)
            plain = isinstance(arm.pattern, tree.PName | tree.PWildcard)
            chosen = True
            if arm.guard is not None:
                self.value(arm.guard, inside)
                if plain and arm.pattern not in self.refs:
                    subject = self._assume_guard_failed(arm, name, subject, inside, env)
                chosen = self.assume(arm.guard, inside, True)
            else:
                subject = self.without(subject, arm.pattern)
                if name is not None and subject is not None:
                    env[name] = subject
            if chosen:
                result = join(result, self.value(arm.body, inside))
        return result

    def _assume_guard_failed(
        self, arm: tree.Arm, name: str | None, subject: AbstractValue, inside: Env, env: Env
    ) -> Value:
        """Refine `env` after an irrefutable arm's guard fails. Return the refined subject.

        `inside` is the arm's environment. `name` is the subject's variable, if it has one.
        """
        assert arm.guard is not None
        failed = dict(inside)
        if not self.assume(arm.guard, failed, False):
            return None
        bound = arm.pattern.name if isinstance(arm.pattern, tree.PName) else None
        if bound is not None:
            subject = failed.get(bound, ANYTHING)
        elif name is not None:
            subject = failed.get(name, subject)
        if name is not None:
            env[name] = subject
        for key, value in failed.items():
            if isinstance(key, str) and key not in (bound, name):
                env[key] = value
        return subject

    def _receive(self, node: tree.Receive, env: Env) -> Value:
        result: Value = None
        for arm in node.arms:
            inside = dict(env)
            self.bind(arm.pattern, ANYTHING, inside)
            self._may_hold(arm.guard, inside)
            result = join(result, self.value(arm.body, inside))
        if node.timeout is not None:
            self.value(node.timeout, env)
        if node.after_body is not None:
            result = join(result, self.value(node.after_body, env))
        return result

    def _while(self, node: tree.While, env: Env) -> Value:
        inside = dict(env)
        if self._may_hold(node.condition, inside):
            self.value(node.body, inside)
        return ANYTHING

    def _for(self, node: tree.For, env: Env) -> Value:
        source = node.iterable
        of = self.value(source, env)
        if of is None:
            return None
        of = self.items_of(source, of, MAX_ELEMENTS if node in self._full_lists else MAX_STEPS)
        inside = dict(env)
        result: Value = None
        for name in node.names:
            _forget(name, inside)
            inside[name] = of
        if node.pattern is not None:
            self.bind(node.pattern, of, inside)
            if isinstance(node.pattern, tree.PTuple) and _is_numbered(source, self.module):
                self.bind(node.pattern.items[0], AbstractValue(*SIZE), inside)
        has_items = of.low <= of.high or not self.is_list_of_ints(source)
        if has_items and self._may_hold(node.guard, inside):
            result = self.value(node.body, inside)
        if result is None or not self.may_hold_ints(node):
            return NOTHING
        return contents(result)

    def is_list_of_ints(self, node: tree.Node) -> bool:
        """Return whether a collection holds Ints, so that an empty interval means no items."""
        match self.module.types.get(node):
            case TCon("Range", _, None) | TCon("List" | "Set", [TCon("Int", _, None)], None):
                return True
        return False

    # -- closures

    def _closure(self, node: tree.Closure, env: Env) -> Value:
        for clause in node.clauses:
            if clause not in self._separate:
                self.inner(clause, env)
        return ANYTHING

    def _nested_function(self, node: tree.FunctionDef, env: Env) -> Value:
        inside = dict(env)
        _forget(node.name, inside)
        if node.clause not in self._separate:
            self.inner(node.clause, inside)
        return ANYTHING

    # -- types and recorded intervals

    def interval_of(self, node: tree.Node) -> Interval:
        """Return the interval of an expression that has been evaluated."""
        if isinstance(node, tree.Int):
            return node.value, node.value
        return self.notes.intervals.get(node, ANYTHING.interval)

    def is_int(self, node: tree.Node) -> bool:
        """Return whether a node has type Int."""
        return self._type_name(node) == "Int"

    def _type_name(self, node: tree.Node) -> str:
        """Return the name of a node's type if the type is built in, otherwise ""."""
        type_ = self.module.types.get(node)
        return type_.built_in if isinstance(type_, TCon) else ""

    def may_hold_ints(self, node: tree.Node) -> bool:
        """Return whether the values of a node may contain Ints."""
        type_ = self.module.types.get(node)
        return type_ is None or _may_hold_ints(type_)

    # -- patterns

    def bind(self, pattern: tree.Pattern, value: AbstractValue, env: Env) -> bool:
        """Bind the variables of a pattern in `env`. Return False if the pattern cannot match."""
        if isinstance(pattern, tree.PName):
            if pattern not in self.refs:
                _forget(pattern.name, env)
                env[pattern.name] = value
            return True
        if isinstance(pattern, tree.PLiteral):
            literal = pattern.value
            if isinstance(literal, int) and not isinstance(literal, bool):
                return value.low <= literal <= value.high
            return True
        stack: list[tree.Node] = [pattern]
        inside = contents(value)
        while stack:
            at = stack.pop()
            if isinstance(at, tree.PAs) or (isinstance(at, tree.PName) and at not in self.refs):
                _forget(at.name, env)
                env[at.name] = inside
            stack.extend(children(at))
        return True

    def without(self, value: Value, pattern: tree.Pattern) -> Value:
        """Refine a value with the knowledge that it does not match `pattern`."""
        if value is None:
            return None
        if isinstance(pattern, tree.PWildcard):
            return None
        if isinstance(pattern, tree.PName):
            return value if pattern in self.refs else None
        if not isinstance(pattern, tree.PLiteral):
            return value
        literal = pattern.value
        if not isinstance(literal, int) or isinstance(literal, bool):
            return value
        left = restrict_interval("!=", value.interval, (literal, literal))
        return None if left is None else refine_value(value, left)

    # -- conditions

    def _may_hold(self, guard: tree.Expr | None, env: Env) -> bool:
        """Evaluate a guard, if any, and refine `env` with it. Return False if it cannot hold."""
        if guard is None:
            return True
        self.value(guard, env)
        return self.assume(guard, env, True)

    def assume(self, condition: tree.Expr, env: Env, holds: bool) -> bool:
        """Refine `env` given that `condition` equals `holds`. Return False if impossible."""
        possible = True
        stack: list[tuple[tree.Expr, bool]] = [(condition, holds)]
        while stack:
            node, truth = stack.pop()
            if isinstance(node, tree.Bool):
                possible = possible and node.value == truth
            elif isinstance(node, tree.Unary) and node.op == "not":
                stack.append((node.operand, not truth))
            elif isinstance(node, tree.Binary):
                if node.op == ("and" if truth else "or"):
                    stack += [(node.left, truth), (node.right, truth)]
                elif node.op in _COMPARISONS and self.is_int(node.left):
                    op = node.op if truth else _NEGATED[node.op]
                    left, right = self._now(node.left, env), self._now(node.right, env)
                    possible = self._compare(node.left, op, left, right, env) and possible
                    op = _MIRROR[op]
                    possible = self._compare(node.right, op, right, left, env) and possible
        return possible

    def _now(self, node: tree.Expr, env: Env) -> Interval:
        """Return the interval of an operand, using the latest refinement if it is a variable."""
        if isinstance(node, tree.Name):
            binding = env.get(node.name)
            if binding is not None:
                return binding.interval  # type: ignore[no-any-return]
        return self.interval_of(node)

    @staticmethod
    def _compare(node: tree.Expr, op: str, of: Interval, other: Interval, env: Env) -> bool:
        interval = restrict_interval(op, of, other)
        if interval is None:
            return False
        if isinstance(node, tree.Name):
            binding = env.get(node.name)
            env[node.name] = (
                AbstractValue(*interval) if binding is None else refine_value(binding, interval)
            )
        elif op == "==" and other == (0, 0) and isinstance(node, tree.Binary):
            of_name = node.op == "%" and isinstance(node.left, tree.Name)
            if of_name and isinstance(node.right, tree.Int):
                key = ("divisors", node.left.name)  # type: ignore[union-attr]
                env[key] = env.get(key, frozenset()) | {node.right.value}
        return True

    # -- calls and closures

    def items_of(self, source: tree.Node, value: AbstractValue, max_trips: int) -> AbstractValue:
        """Return the abstract item of `value`, for a loop of at most `max_trips` iterations."""
        if isinstance(source, tree.Binary) and source.op == ".." and source not in self.refs:
            low, high = self.interval_of(source.left), self.interval_of(source.right)
            first, last = low[0], min(high[1] - 1, low[1] + max_trips)
            return AbstractValue(first, last) if first <= last else NOTHING
        # The items of any other type may come from an impl.
        return contents(value) if self._type_name(source) in _COLLECTIONS else ANYTHING

    def part(self, node: tree.Node, env: Env) -> Value:
        """Evaluate an expression as an element of a container."""
        value = self.value(node, env)
        if value is None:
            return None
        return contents(value) if self.may_hold_ints(node) else NOTHING

    def evaluate_call(self, node: tree.Call | tree.Pipe, env: Env) -> Value:
        """Evaluate a call or pipe."""
        ref, args = self.module.application(node)
        if ref is None:
            self.value(node.callee, env)
        if isinstance(ref, LibraryRef):
            return self._library(node, ref.function.name, args, env)
        if _is_built_in(ref):
            parts = [self.part(arg, env) for arg in args]
            return None if None in parts else join(NOTHING, *parts)
        values = [self.value(arg, env) for arg in args]
        reachable = [value for value in values if value is not None]
        if len(reachable) < len(values):
            return None
        key = self.solver.key(ref)
        if key is not None:
            return self.solver.record_call(key, node, reachable)
        return ANYTHING

    def _library(self, node: tree.Node, name: str, args: list[tree.Expr], env: Env) -> Value:
        if name in CALLBACKS and len(args) == CALLBACKS[name].arity:
            closure = args[-1]
            if (
                isinstance(closure, tree.Closure)
                or self.solver.key(self.refs.get(closure)) is not None
            ):
                return self._with_function(node, name, args[:-1], closure, env)
        values = [self.value(arg, env) for arg in args]
        if None in values:
            return None
        if name in RESULTS:
            return RESULTS[name]
        is_range = name == "Range.to_list" or (name == "List.collect" and _is_span(args[0]))
        if is_range and values[0] is not None:
            return self.items_of(args[0], values[0], MAX_ELEMENTS)
        if name in TRANSFER_FUNCTIONS:
            return TRANSFER_FUNCTIONS[name](
                [
                    value if self.may_hold_ints(arg) else NOTHING
                    for arg, value in zip(args, values, strict=True)
                    if value is not None
                ]
            )
        at = source_positions(name)
        if at is None or len(values) <= max(at, default=-1):
            return ANYTHING
        parts = [
            contents(value) if self.may_hold_ints(args[i]) else NOTHING
            for i, value in enumerate(values)
            if i in at and value is not None
        ]
        return join(NOTHING, *parts)

    def _with_function(
        self,
        node: tree.Node,
        name: str,
        args: list[tree.Expr],
        function: tree.Expr,
        env: Env,
    ) -> Value:
        """Evaluate a standard library call whose callback is a closure or a known function."""
        values = [self.value(arg, env) for arg in args]
        if None in values:
            return None
        takes = CALLBACKS[name]
        # `map` stores one result per item, so memory bounds its trip count.
        max_trips = MAX_ELEMENTS if name.rpartition(".")[2] == "map" else MAX_STEPS
        items = self.items_of(args[0], values[0], max_trips) if values[0] is not None else ANYTHING
        if takes.returns == "accumulator":
            start = contents(values[1]) if values[1] is not None else ANYTHING
            step = self.solver.accumulator(node, start, function)
            if step is not None:
                self.solver.accumulator(
                    node, self._apply_callback(node, function, [step, items], env), function
                )
            return self.solver.accumulator(node, None, node)
        result = self._apply_callback(node, function, [items] * takes.items, env)
        if takes.returns == "items":
            return items
        results = join(NOTHING, None if result is None else contents(result))
        if takes.returns == "results":
            return results
        if takes.returns == "both":
            return join(items, results)
        return ANYTHING

    def _apply_callback(
        self, node: tree.Node, function: tree.Expr, values: list[AbstractValue], env: Env
    ) -> Value:
        """Evaluate one invocation of a callback by the standard library call `node`."""
        if isinstance(function, tree.Closure):
            return self._closure_of(function, values, env)
        key = self.solver.key(self.refs.get(function))
        assert key is not None and key[1] == len(values)
        self.notes.note(function, *FULL)
        # Drop the site from the result, because all invocations of the callback would share it.
        result = self.solver.record_call(key, node, values)
        return None if result is None else contents(result)

    def leave(self, value: Value) -> None:
        """Record an early return from the innermost closure, or from the current function."""
        if self._closures:
            self._closures[-1].append(value)
        else:
            self.solver.record_return(value)

    def _closure_of(self, closure: tree.Closure, values: list[AbstractValue], env: Env) -> Value:
        """Evaluate a closure that is called with `values` while the enclosing code is running."""
        self.notes.note(closure, *ANYTHING.interval)
        env = _map_known(env, contents)
        returned: list[Value] = []
        self._closures.append(returned)
        for clause in closure.clauses:
            inside = dict(env)
            matches = True
            if len(clause.params) == len(values):
                for param, value in zip(clause.params, values, strict=True):
                    matches = self.bind(param.pattern, value, inside) and matches
            else:
                for param in clause.params:
                    self.bind(param.pattern, ANYTHING, inside)
            if matches and self._may_hold(clause.guard, inside):
                returned.append(self.value(clause.body, inside))
        self._closures.pop()
        return join(*returned)

    def inner(self, clause: tree.Clause, env: Env) -> None:
        """Evaluate a clause that may get any arguments, even after its creator returns."""
        self._closures.append([])
        inside = _map_known(env, contents)
        for param in clause.params:
            self.bind(param.pattern, ANYTHING, inside)
        if self._may_hold(clause.guard, inside):
            self.value(clause.body, inside)
        self._closures.pop()


def _forget(name: str, env: Env) -> None:
    """Discard all facts about `name`, because it is being rebound."""
    env.pop(name, None)
    env.pop(("divisors", name), None)


def _map_known(env: Env, change: Callable[[AbstractValue], AbstractValue]) -> Env:
    """Return a copy of `env` with `change` applied to every abstract value."""
    return {k: change(v) if isinstance(v, AbstractValue) else v for k, v in env.items()}


def _may_hold_ints(type_: Type) -> bool:
    if isinstance(type_, TCon):
        library_type = LIBRARY_TYPES.get(type_.built_in)
        if library_type is None:
            return True
        if library_type.is_scalar:
            return "builtins.int" in library_type.classes
        return not type_.args or any(_may_hold_ints(arg) for arg in type_.args)
    if isinstance(type_, TTuple):
        return any(_may_hold_ints(item) for item in type_.items)
    return True


def applied_function(node: tree.Call | tree.Pipe, module: TypedModule) -> tree.Expr | None:
    """Return the callback argument if `node` calls a known higher-order function, or else None."""
    ref, args = module.application(node)
    if isinstance(ref, LibraryRef) and ref.function.name in CALLBACKS:
        return args[-1] if len(args) == CALLBACKS[ref.function.name].arity else None
    return None


def _is_span(node: tree.Expr) -> bool:
    return isinstance(node, tree.Binary) and node.op == ".."


def _is_numbered(node: tree.Expr, module: TypedModule) -> bool:
    """Return whether `node` is a call to `List.enumerate`, whose pairs start with an index."""
    ref = module.target(node.callee) if isinstance(node, tree.Call | tree.Pipe) else None
    return isinstance(ref, LibraryRef) and ref.function.name == "List.enumerate"


def _is_built_in(ref: object) -> bool:
    """Return whether `ref` is a built-in variant, such as `Some`."""
    return isinstance(ref, VariantRef) and ref.module is None


_Rule = Callable[[Interpreter, Any, Env], Value]
# A rule only adds precision. `_evaluate_unmodelled` is correct for any class that is missing here.
_RULES: dict[type, _Rule] = {
    **dict.fromkeys(
        (tree.Interpolation, tree.StructLiteral, tree.StructUpdate, tree.Json, tree.FieldInit),
        Interpreter._opaque,
    ),
    **dict.fromkeys((tree.Spawn, tree.Send), Interpreter._opaque),
    tree.Int: Interpreter._int,
    tree.Name: Interpreter._name,
    tree.Unary: Interpreter._unary,
    tree.Binary: Interpreter._binary,
    tree.Tuple: Interpreter._tuple,
    tree.List: Interpreter._list,
    tree.Map: Interpreter._map,
    tree.Index: Interpreter._index,
    tree.Field: Interpreter._field,
    tree.Try: Interpreter._try,
    tree.Call: Interpreter.evaluate_call,
    tree.Pipe: Interpreter.evaluate_call,
    tree.Block: Interpreter._block,
    tree.Let: Interpreter._let,
    tree.Return: Interpreter._return,
    tree.Break: Interpreter._jump,
    tree.Continue: Interpreter._jump,
    tree.If: Interpreter._if,
    tree.Case: Interpreter._case,
    tree.Receive: Interpreter._receive,
    tree.While: Interpreter._while,
    tree.For: Interpreter._for,
    tree.Closure: Interpreter._closure,
    tree.FunctionDef: Interpreter._nested_function,
}
