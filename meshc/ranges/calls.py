"""Calls and closures, for the analysis of `meshc.ranges.analysis`."""

from __future__ import annotations

from meshc.ranges.conditions import Conditions, Env, map_known
from meshc.ranges.domain import ANYTHING, NOTHING, AbstractValue, Value, contents, join, refined
from meshc.ranges.equations import ELEMENTS, EVENTS
from meshc.ranges.intervals import FULL, SIZE, Interval
from meshc.ranges.stdlib_summaries import INDEXED, PARTS, RESULTS, SOURCES, TAKES, or_zero
from meshc.syntax import tree
from meshc.types.environment.refs import LibraryRef, MethodRef, Ref, VariantRef
from meshc.types.typed import TypedModule

Key = tuple[str, int]
"""A function of the module: name and arity."""


class RangeFacts:
    """What has been found for expressions: the interval around all values that each has, and
    whether each division always leaves no remainder."""

    def __init__(self) -> None:
        self.intervals: dict[tree.Node, Interval] = {}
        self.exact: dict[tree.Node, bool] = {}

    def note(self, node: tree.Node, low: int, high: int) -> None:
        """The value of a node can be within these."""
        before = self.intervals.get(node)
        if before is not None:
            low, high = min(low, before[0]), max(high, before[1])
        self.intervals[node] = FULL if (low, high) == FULL else (low, high)

    def note_division(self, node: tree.Node, is_exact: bool) -> None:
        """A division is walked."""
        self.exact[node] = is_exact and self.exact.get(node, True)


class Calls(Conditions):
    """The part of the walk that calls functions and closures."""

    def __init__(self, module: TypedModule) -> None:
        super().__init__(module)
        self.notes = RangeFacts()
        # What the closures around, from the outermost, have returned early.
        self._closures: list[list[Value]] = []

    def value(self, node: tree.Node, env: Env) -> Value:
        """What an expression or block can be; notes it, and what its calls pass."""
        raise NotImplementedError

    def key(self, ref: object) -> Key | None:
        """The function that a name means, if it is one of this module that is followed."""
        raise NotImplementedError

    def passed(self, key: Key, site: tree.Node, values: list[AbstractValue]) -> Value:
        """A call of a function passes `values`: what it returns."""
        raise NotImplementedError

    def top_level(self, name: str) -> Value:
        """The value of a top-level `let` of this module."""
        raise NotImplementedError

    def returned(self, value: Value) -> None:
        """The current function returns `value` early."""
        raise NotImplementedError

    def accumulator(self, site: tree.Node, value: Value, inside: object) -> Value:
        """The accumulator of the reduction `site` is, among others, `value`: what it can be;
        `inside` is the name for its value of this step."""
        raise NotImplementedError

    def interval_of(self, node: tree.Node) -> Interval:
        if isinstance(node, tree.Int):
            return node.value, node.value
        return self.notes.intervals.get(node, ANYTHING.interval)

    def items_of(self, source: tree.Node, value: AbstractValue, most: int) -> AbstractValue:
        """What a loop goes through that takes `value` item by item; there are at most so many of
        them."""
        if isinstance(source, tree.Binary) and source.op == ".." and source not in self.refs:
            low, high = self.interval_of(source.left), self.interval_of(source.right)
            first, last = low[0], min(high[1] - 1, low[1] + most)
            return AbstractValue(first, last) if first <= last else NOTHING
        return contents(value)

    def part(self, node: tree.Node, env: Env) -> Value:
        """What something is inside a container."""
        value = self.value(node, env)
        if value is None:
            return None
        return contents(value) if self.may_hold_ints(node) else NOTHING

    def called(self, node: tree.Call | tree.Pipe, env: Env) -> Value:
        """What a call gives."""
        ref, args = application(node, self.refs)
        if ref is None:
            self.value(callee_of(node), env)
        if isinstance(ref, LibraryRef):
            return self._library(node, ref.function.name, args, env)
        if is_built_in(ref):
            parts = [self.part(arg, env) for arg in args]
            return None if None in parts else join(NOTHING, *parts)
        values = [self.value(arg, env) for arg in args]
        known = [value for value in values if value is not None]
        if len(known) < len(values):
            return None
        key = self.key(ref)
        if key is not None:
            return self.passed(key, node, known)
        return ANYTHING

    def _library(self, node: tree.Node, name: str, args: list[tree.Expr], env: Env) -> Value:
        if name in TAKES and len(args) == TAKES[name].arity:
            closure = args[-1]
            if isinstance(closure, tree.Closure) or self.key(self.refs.get(closure)) is not None:
                return self._with_function(node, name, args[:-1], closure, env)
        values = [self.value(arg, env) for arg in args]
        if None in values:
            return None
        if name in RESULTS:
            return RESULTS[name]
        is_range = name == "Range.to_list" or (name == "List.collect" and _is_span(args[0]))
        if is_range and values[0] is not None:
            return self.items_of(args[0], values[0], ELEMENTS)
        if name in INDEXED:
            self.is_position(args[1], env)
        if name in PARTS:
            return PARTS[name](
                [
                    value if self.may_hold_ints(arg) else NOTHING
                    for arg, value in zip(args, values, strict=True)
                    if value is not None
                ]
            )
        at = SOURCES.get(name)
        if at is None or len(values) <= max(at, default=-1):
            return ANYTHING
        parts = [
            contents(value) if self.may_hold_ints(args[i]) else NOTHING
            for i, value in enumerate(values)
            if i in at and value is not None
        ]
        return or_zero(name, join(NOTHING, *parts))

    def _with_function(
        self,
        node: tree.Node,
        name: str,
        args: list[tree.Expr],
        function: tree.Expr,
        env: Env,
    ) -> Value:
        """A library function that calls a closure which is written out, or a function."""
        values = [self.value(arg, env) for arg in args]
        if None in values:
            return None
        takes = TAKES[name]
        # The results of `map` are as many as the items.
        most = ELEMENTS if name.rpartition(".")[2] == "map" else EVENTS
        items = self.items_of(args[0], values[0], most) if values[0] is not None else ANYTHING
        if takes.gives == "accumulator":
            start = contents(values[1]) if values[1] is not None else ANYTHING
            step = self.accumulator(node, start, function)
            if step is not None:
                self.accumulator(node, self._applied(node, function, [step, items], env), function)
            return self.accumulator(node, None, node)
        result = self._applied(node, function, [items] * takes.items, env)
        if takes.gives == "items":
            return items
        results = join(NOTHING, None if result is None else contents(result))
        if takes.gives == "results":
            return results
        if takes.gives == "both":
            return join(items, results)
        return ANYTHING

    def _applied(
        self, node: tree.Node, function: tree.Expr, values: list[AbstractValue], env: Env
    ) -> Value:
        """What a library function that is called by `node` gets from one of its calls."""
        if isinstance(function, tree.Closure):
            return self._closure_of(function, values, env)
        key = self.key(self.refs.get(function))
        assert key is not None and key[1] == len(values)
        self.notes.note(function, *FULL)
        # Results of two calls by the library would have the same site.
        result = self.passed(key, node, values)
        return None if result is None else contents(result)

    def is_position(self, node: tree.Expr, env: Env) -> None:
        """A list has had an element at this index, or what follows does not run."""
        if isinstance(node, tree.Name):
            known = env.get(node.name, ANYTHING)
            low, high = max(known.low, 0), min(known.high, SIZE[1])
            if low <= high:
                env[node.name] = refined(known, (low, high))

    def leave(self, value: Value) -> None:
        """What is around the code returns a value: a closure, or the current function."""
        if self._closures:
            self._closures[-1].append(value)
        else:
            self.returned(value)

    def _closure_of(self, closure: tree.Closure, values: list[AbstractValue], env: Env) -> Value:
        """What a closure gives that is called with `values`, while the code around it runs."""
        self.notes.note(closure, *ANYTHING.interval)
        env = map_known(env, contents)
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
            if not matches:
                continue
            if clause.guard is not None:
                self.value(clause.guard, inside)
                if not self.assume(clause.guard, inside, True):
                    continue
            returned.append(self.value(clause.body, inside))
        self._closures.pop()
        return join(*returned)

    def inner(self, clause: tree.Clause, env: Env) -> None:
        """A closure's clause: called with anything, perhaps when the function has ended."""
        self._closures.append([])
        inside = map_known(env, contents)
        for param in clause.params:
            self.bind(param.pattern, ANYTHING, inside)
        possible = True
        if clause.guard is not None:
            self.value(clause.guard, inside)
            possible = self.assume(clause.guard, inside, True)
        if possible:
            self.value(clause.body, inside)
        self._closures.pop()


def callee_of(node: tree.Call | tree.Pipe) -> tree.Expr:
    """What a call or pipe calls, as it is written."""
    if isinstance(node, tree.Call):
        return node.callee
    return node.right.callee if isinstance(node.right, tree.Call) else node.right


def application(
    node: tree.Call | tree.Pipe, refs: dict[tree.Node, Ref]
) -> tuple[Ref | None, list[tree.Expr]]:
    """What a call or pipe calls, and with which arguments, one for each parameter: a method's
    receiver is the first, the map of all keyword arguments the last."""
    call = node if isinstance(node, tree.Call) else node.right
    args = list(call.args) if isinstance(call, tree.Call) else []
    if isinstance(node, tree.Pipe):
        args.insert(min(node.slot - 1, len(args)), node.left)
    if isinstance(call, tree.Call) and call.keywords:
        entries = tuple((tree.String(k.name_span, k.name), k.value) for k in call.keywords)
        args.append(tree.Map(call.span, entries))
    callee = callee_of(node)
    ref = refs.get(callee)
    if isinstance(ref, MethodRef):
        assert isinstance(callee, tree.Field)
        return ref.target, [callee.object, *args]
    return ref, args


def applied_function(node: tree.Call | tree.Pipe, refs: dict[tree.Node, Ref]) -> tree.Expr | None:
    """The argument that is called, where `node` calls a library function known to do that."""
    ref, args = application(node, refs)
    if isinstance(ref, LibraryRef) and ref.function.name in TAKES:
        return args[-1] if len(args) == TAKES[ref.function.name].arity else None
    return None


def _is_span(node: tree.Expr) -> bool:
    return isinstance(node, tree.Binary) and node.op == ".."


def is_numbered(node: tree.Expr, refs: dict[tree.Node, Ref]) -> bool:
    """Whether it is a list of pairs that begin with their places."""
    ref = application(node, refs)[0] if isinstance(node, tree.Call | tree.Pipe) else None
    return isinstance(ref, LibraryRef) and ref.function.name == "List.enumerate"


def is_built_in(ref: object) -> bool:
    """Whether a name means a variant of the language, such as `Some`."""
    return isinstance(ref, VariantRef) and ref.module is None
