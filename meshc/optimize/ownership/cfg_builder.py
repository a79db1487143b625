"""Construction of the control-flow graph of a generated function, in Python's evaluation order."""

import ast
from collections.abc import Callable, Sequence
from itertools import count, permutations

from meshc.lower.constructors import Constructor, constructed_class, updated_struct
from meshc.lower.core import Statements
from meshc.lower.pyast.facts import Component, Entry, Field, KeyedOperation, Operation, Storage
from meshc.lower.pyast.option_result import succeeds, variant_test
from meshc.lower.pyast.queries import is_small_count, loaded_names
from meshc.lower.pyast.rewriting import stored_names
from meshc.lower.pyast.walking import parts_of
from meshc.optimize.ownership.failures import may_fail, may_fail_to_iterate
from meshc.optimize.ownership.known_calls import (
    CONSTRUCTOR_METHODS,
    MERGES,
    READING_METHODS,
    SEQUENCE_CHANGES,
    TABLE_CHANGES,
    KnownCalls,
    certain_fields,
    is_worth_adding,
    key_of,
    variables,
)
from meshc.optimize.ownership.ops import (
    UNKNOWN_FIELDS,
    VALUES,
    Branch,
    Call,
    Construct,
    Flow,
    Key,
    MapGet,
    MayFail,
    Move,
    Path,
    Read,
    Return,
    Step,
    Update,
    overlap,
)

# The analysis time is quadratic in the number of steps in a function.
_MAX_STEPS = 2000


class Unsupported(Exception):
    """The function cannot be analysed and is left unchanged."""


def flow_of(function: ast.FunctionDef, calls: KnownCalls) -> Flow | None:
    """Return the CFG of a function, or None if the function is unsupported.

    This includes functions that are too long, and functions that may run more code after an
    exception.
    """
    if function.decorator_list:
        return None
    try:
        return _Builder(function, calls).flow
    except Unsupported:
        return None


class _Builder:
    """The CFG builder for one function. `_ends` holds the predecessors of the next step."""

    def __init__(self, function: ast.FunctionDef, calls: KnownCalls) -> None:
        parameters = [arg.arg for arg in function.args.args]
        stored, plain = variables(function)
        self._calls = calls
        self._locals = {*parameters, *stored}
        self._tracked = self._locals - plain
        self.flow = Flow(parameters, frozenset(self._tracked - stored), [], set())
        self._numbers = count()
        self._ends: list[Step] = []
        self._loops: list[tuple[Step, list[Step]]] = []
        self._add(Step(None))
        self._block(function.body)
        self._leave(None, succeeds=False)

    # ------------------------------------------------------------ steps and edges

    def _add(self, step: Step) -> Step:
        if len(self.flow.steps) > _MAX_STEPS:
            raise Unsupported
        self._jump_to(step)
        self._ends = [step]
        self.flow.steps.append(step)
        return step

    def _jump_to(self, step: Step) -> None:
        for end in self._ends:
            end.after.append(step)
        self._ends = []

    def _temporary(self) -> str:
        return str(next(self._numbers))

    def _fork(self, variable: str) -> tuple[list[Step], list[Step]]:
        """Branch on an Option or Result. Return the open ends for success and for failure."""
        fork = self._add(Branch(None, variable))
        success = self._add(Step(None))
        self._ends = [fork]
        return [success], [self._add(Step(None))]

    def _leave(self, value: str | None, *, succeeds: bool) -> None:
        self._add(Return(None, value, succeeds))
        self._ends = []

    def _repeat(self, head: Step, exits: list[Step], body: Callable[[], object]) -> None:
        self._loops.append((head, exits))
        body()
        self._jump_to(head)
        self._ends = self._loops.pop()[1]

    def _mark_failure(self, is_possible: bool = True) -> None:
        is_marked = len(self._ends) == 1 and isinstance(self._ends[0], MayFail)
        if is_possible and self._calls.marks_failures and not is_marked:
            self._add(MayFail(None))

    def _borrow(self, path: Path | None, site: ast.AST | None = None) -> None:
        if path is not None:
            self._add(Read(None, path, site))

    def _move(self, target: str | None, path: Path | None) -> str | None:
        if path is not None:
            self._add(Move(target, path))
        elif target is not None:
            self._add(Step(target))
        return target

    def _result(self, step: Step) -> Path:
        step.target = self._temporary()
        self._add(step)
        return (step.target,)

    # ------------------------------------------------------------ statements

    def _block(self, body: Statements) -> None:
        for statement in body:
            self._statement(statement)

    def _branch(self, test: ast.expr, *ways: Callable[[], object]) -> None:
        tested = variant_test(test)
        path = self._path(test if tested is None else tested[0])
        if tested is not None and path is not None and len(path) == 1:
            starts = self._fork(path[0])[:: 1 if tested[1] else -1]
        else:
            self._borrow(path)
            starts = (self._ends, self._ends)
        ends: list[Step] = []
        for start, way in zip(starts, ways, strict=True):
            self._ends = start
            way()
            ends += self._ends
        self._ends = list(dict.fromkeys(ends))

    def _statement(self, node: ast.stmt) -> None:
        match node:
            case ast.Assign([ast.Name(name)], value):
                self._assign(name, value)
            case ast.Assign([target], value):
                self._store(target, self._stored_value(value))
            case ast.If(test, then, orelse):
                self._branch(test, lambda: self._block(then), lambda: self._block(orelse))
            case ast.Return(value):
                self._return(value or ast.Constant(None))
            case ast.While(ast.Constant(True), body, []):
                self._repeat(self._add(Step(None)), [], lambda: self._block(body))
            case ast.For(target, items, body, []):
                self._iterate(node, target, items, lambda: self._block(body))
            case ast.Continue():
                self._jump_to(self._loops[-1][0])
            case ast.Break():
                self._loops[-1][1].extend(self._ends)
                self._ends = []
            case ast.AugAssign(target, _, value):
                self._escape(value)
                self._mark_failure(may_fail(node, self._calls))
                self._store(target, None)
            case ast.Raise():
                self._escape_children(node)
                self._mark_failure()
                self._ends = []
            case ast.Expr() | ast.Delete() | ast.Pass() | ast.Import():
                self._escape_children(node)
            # An actor's `terminate` clause is unsupported, because it may read the variables at any
            # exit.
            case ast.FunctionDef(name) if name != "terminate":
                self._capture(node)
            case _:
                raise Unsupported

    def _assign(self, name: str, value: ast.expr) -> None:
        if name in self._tracked:
            self._into(name, value)
        else:
            self._escape(value)
            self._add(Step(name))

    def _store(self, target: ast.expr, value: str | None) -> None:
        """Assign the temporary `value` to `target`."""
        match target:
            case ast.Name(name):
                self._move(name, (value,) if value and name in self._tracked else None)
            case ast.Tuple(parts):
                for at, part in enumerate(parts):
                    self._store(part, value and self._move(self._temporary(), (value, str(at))))
            case _:
                self._escape_children(target)

    def _return(self, value: ast.expr) -> None:
        if isinstance(value, ast.IfExp):
            then, orelse = value.body, value.orelse
            self._branch(value.test, lambda: self._return(then), lambda: self._return(orelse))
            return
        result = self._value(value)
        last = self.flow.steps[-1]
        if result is not None and isinstance(last, Call) and last.target == result:
            for ends, well in zip(self._fork(result), (True, False), strict=True):
                self._ends = ends
                self._leave(result, succeeds=well)
        else:
            self._leave(result, succeeds=bool(succeeds(value)))

    def _iterate(
        self, loop: ast.AST, target: ast.expr, items: ast.expr, body: Callable[[], object]
    ) -> None:
        match items:
            case ast.Call(ast.Name("enumerate"), [numbered]):
                items = numbered
        path = self._path(items)
        if path is not None and (not self._calls.loops_only_read or path[0] in stored_names(loop)):
            self._move(None, path)
            path = None
        head = self._add(Step(None) if path is None else Read(None, path))
        self._mark_failure(may_fail_to_iterate(items))
        self._store(target, None)
        self._repeat(head, [head], body)

    def _comprehension(self, node: ast.ListComp, loops: Sequence[ast.comprehension]) -> None:
        def body() -> None:
            for condition in loops[0].ifs:
                self._escape(condition)
                for end in self._ends:
                    end.after.append(self._loops[-1][0])
            self._comprehension(node, loops[1:])

        if loops:
            self._iterate(node, loops[0].target, loops[0].iter, body)
        else:
            self._escape(node.elt)

    def _capture(self, function: ast.AST) -> None:
        for name in sorted(loaded_names(function)):
            self._escape(ast.Name(name, ast.Load()))

    # ------------------------------------------------------------ uses of values

    def _escape(self, node: ast.expr) -> None:
        """Evaluate an expression whose value escapes to code that may retain it."""
        if not isinstance(node, ast.Constant):
            self._value(node)

    def _escape_children(self, node: ast.AST) -> None:
        for part in parts_of(node):
            if isinstance(part, ast.expr):
                self._escape(part)
            else:
                self._escape_children(part)

    def _value(self, node: ast.expr) -> str | None:
        """Evaluate an expression into a temporary. Return None if the value is not tracked."""
        path = self._path(node)
        if path is None:
            return None
        return path[0] if _is_temporary(path) else self._move(self._temporary(), path)

    def _values(self, nodes: Sequence[ast.expr]) -> list[str | None]:
        """Evaluate the components of a new value.

        Variables are moved last, so that the other components can still read them without sharing
        them.
        """
        values: list[str | None] = [None] * len(nodes)
        for at in sorted(range(len(nodes)), key=lambda at: isinstance(nodes[at], ast.Name)):
            values[at] = self._value(nodes[at])
        return values

    def _stored_value(self, node: ast.expr) -> str | None:
        """Like `_value`, for a value that is stored in a map.

        A scalar counts as a fresh value. Otherwise it would mark nested maps as shared at
        unboundedly long paths.
        """
        value = self._value(node)
        return self._result(Construct(None, {}))[0] if self._calls.is_scalar(node) else value

    def _into(self, target: str, node: ast.expr) -> None:
        path = self._path(node)
        last = self.flow.steps[-1]
        if path and _is_temporary(path) and last.target == path[0] and self._ends == [last]:
            # Retarget the step instead of adding a move, so that a call directly precedes the test
            # of its success.
            last.target = target
        else:
            self._move(target, path)

    # ------------------------------------------------------------ expressions

    def _path(self, node: ast.expr) -> Path | None:
        """Evaluate an expression and return its access path, without reading that path."""
        path = self._evaluate(node)
        self._mark_failure(self._calls.marks_failures and may_fail(node, self._calls))
        return path

    def _evaluate(self, node: ast.expr) -> Path | None:
        match node:
            case ast.Name(name):
                return self._name(name)
            case ast.Constant():
                return self._result(Construct(None, {}))
            case ast.Call():
                return self._call(node)
            case ast.YieldFrom(ast.Call() as call):
                return self._call(call)
            case ast.Attribute() | ast.Subscript():
                return self._part(node)
            case ast.NamedExpr(ast.Name(name), value):
                self._assign(name, value)
                return self._name(name)
            case ast.Tuple(items):
                parts = {str(at): value for at, value in enumerate(self._values(items))}
                return self._result(Construct(None, parts))
            case ast.Dict(keys, values):
                for pair in zip(keys, values, strict=True):
                    for part in filter(None, pair):
                        self._escape(part)
                return self._result(Construct(None, {VALUES: None} if values else {}))
            case ast.IfExp(test, then, orelse):
                temporary = self._temporary()
                self._branch(
                    test, lambda: self._into(temporary, then), lambda: self._into(temporary, orelse)
                )
                self._add(Step(None))
                return (temporary,)
            case ast.BoolOp(op, [first, *others]):
                rest = ast.BoolOp(op, others) if len(others) > 1 else others[0]
                ways = (lambda: self._borrow(self._path(rest)), lambda: None)
                # Unpack here: with `*ways` in the call, a long chain would use the C stack.
                holds, fails = ways if isinstance(op, ast.And) else ways[::-1]
                self._branch(first, holds, fails)
            case ast.UnaryOp(ast.Not(), operand):
                self._borrow(self._path(operand))
            case ast.Compare(left, [ast.Is() | ast.IsNot()], [right]):
                self._borrow(self._path(left))
                self._borrow(self._path(right))
            case ast.Compare(key, [ast.In() | ast.NotIn()], [table]):
                self._escape(key)
                self._borrow(self._path(table), node)
            case ast.Lambda():
                self._capture(node)
            case ast.ListComp():
                self._comprehension(node, node.generators)
            case ast.GeneratorExp() | ast.DictComp() | ast.SetComp() | ast.Starred():
                raise Unsupported
            case _:
                self._escape_children(node)
        return None

    def _name(self, name: str) -> Path | None:
        if name in self._calls.functions:
            self.flow.escaping.add(name)
        if name in self._locals:
            return (name,) if name in self._tracked else None
        return self._result(Construct(None, {})) if name in self._calls.unchanging else None

    def _part(self, node: ast.Attribute | ast.Subscript) -> Path | None:
        if isinstance(node, Entry):
            return self._get(node, node.value, node.slice, ast.Constant(None))
        container, index = node.value, node.slice if isinstance(node, ast.Subscript) else None
        is_item = index is not None and isinstance(container, Storage)
        path = self._path(container.value if is_item else container)  # type: ignore[attr-defined]
        if isinstance(node, Component) and isinstance(index, ast.Constant):
            return path and (*path, str(index.value))
        if index is not None:
            self._escape(index)
        if isinstance(node, Field) and node.owner in self._calls.labels:
            label = self._calls.labels[node.owner][node.attr]
            if label is not None:
                return path and (*path, label)
            self._borrow(path)
        elif is_item or _is_header(node):
            self._borrow(path)
        else:
            self._move(None, path)
        return None

    def _call(self, node: ast.Call) -> Path | None:
        calls, args = self._calls, node.args
        match None if node.keywords else node.func:
            case ast.Name(name) if name in self._locals:
                pass
            case ast.Name(name) if name in calls.functions:
                paths = [self._path(arg) for arg in args]
                for first, other in permutations(filter(None, paths), 2):
                    if overlap(first, other):
                        self._move(None, first)
                return self._result(Call(None, name, paths))
            case ast.Name() | Field() if cls := constructed_class(node, calls.classes):
                return self._construct(node, calls.classes[cls])
            case ast.Name(name) if name in calls.readers:
                self._borrow(self._with_arguments(args[0], args[1:]))
                return None
            case ast.Name(name) if name in calls.constructors:
                self._escape_children(node)
                return self._result(Construct(None, {VALUES: None}))
            case ast.Name("panic"):
                self._escape_children(node)
                return self._result(Construct(None, {}))
            case ast.Name("Map" | "Set"):
                entries = self._value(args[0] if args else ast.Constant(None))
                return None if entries is None else (entries,)
            case Operation(ast.Name("List" | "Map" | "Set" as cls), name) if (
                name in CONSTRUCTOR_METHODS
            ):
                self._escape_children(node)
                return self._result(Construct(None, {VALUES: None} if cls == "Map" else {}))
            case Operation() as method:
                return self._method(node, method)
        self._escape_children(node)
        return None

    def _with_arguments(self, first: ast.expr, others: Sequence[ast.expr]) -> Path | None:
        path = self._path(first)
        for other in others:
            self._escape(other)
        return path

    def _method(self, node: ast.Call, method: Operation) -> Path | None:
        name, args = method.attr, node.args
        is_keyed = isinstance(method, KeyedOperation)
        if name == "get" and len(args) == 2:
            return self._get(node, method.value, *args)
        if name == "put":
            path = self._with_arguments(method.value, args[:1])
            value = self._stored_value(args[1])
            # Only native keys are certain to equal themselves.
            key = self._same_key(args[0]) if is_keyed else None
            return path and self._result(Update(None, path, key, {VALUES: value}, node, is_keyed))
        path = self._with_arguments(method.value, args)
        if name == "with_values" or (name == "intersection" and is_keyed):
            self._borrow(path)
            return self._result(Construct(None, {VALUES: None}))
        if name == "take" and is_small_count(args[0]):
            self._borrow(path)
            return self._result(Construct(None, {}))
        if path is None:
            return None
        is_added = name == "concat" and is_worth_adding(args[0])
        if name in TABLE_CHANGES or name in SEQUENCE_CHANGES or is_added:
            return self._result(Update(None, path, None, {}, node, is_keyed))
        if (name in MERGES or name == "difference") and is_keyed:
            return self._result(Update(None, path, None, {VALUES: None}, node))
        if name in READING_METHODS:
            self._borrow(path)
        elif name in ("pairs", "values"):
            self._borrow(path)
            self._move(None, (*path, VALUES))
        else:
            self._move(None, path)
        return None

    def _get(self, site: ast.AST, table: ast.expr, key: ast.expr, default: ast.expr) -> Path | None:
        path = self._with_arguments(table, [key])
        other = self._value(default)
        return path and self._result(MapGet(None, path, self._same_key(key), other, site))

    def _same_key(self, node: ast.expr) -> Key | None:
        """Return the syntactic form of a key, and keep its variables live up to this point."""
        key = key_of(node)
        if key is not None:
            self._escape(node)
        return key

    def _construct(self, node: ast.Call, constructor: Constructor) -> Path:
        values = zip(constructor.labels.values(), self._values(node.args), strict=True)
        parts = {label: value for label, value in values if label is not None}
        callee = updated_struct(node)
        if callee is not None:
            # The rewritten code reads the constructor after the updates in the arguments.
            self._borrow(self._path(callee.value))
            parts[UNKNOWN_FIELDS] = None
        # Only the base of an update has the unknown fields that the result needs.
        read = [
            field.value.id
            for field in (certain_fields(node) if callee is None else [callee])
            if field.owner == constructor.owner and isinstance(field.value, ast.Name)
        ]
        donors = [name for name in read if name in self._tracked and constructor.owner.module]
        return self._result(Construct(None, parts, node, max(donors, key=read.count, default=None)))


def _is_header(node: ast.expr) -> bool:
    """Return whether a node reads only the class of a value, or the bounds of a list."""
    match node:
        case Storage(_, "start" | "stop"):
            return True
        case ast.Attribute(_, "__class__" | "mesh_tag"):
            return not isinstance(node, Field)
    return False


def _is_temporary(path: Path) -> bool:
    return len(path) == 1 and path[0].isdecimal()
