"""Outlines of workflows: the operations of a body, apart from the way in which it is written.

The body is evaluated symbolically. Each expression yields a hash of its value, as in value
numbering (J. Cocke and J. Schwartz, "Programming Languages and Their Compilers", 1970), and each
operation adds an event to a *trace*. Variables are substituted and helpers are inlined, so code
counts only as far as an operation depends on it. Equal outlines mean equal operations, but
different ones prove nothing.
"""

from collections.abc import Generator, Iterable, Mapping, Sequence
from enum import Flag
from hashlib import blake2b
from typing import Any, Final, NamedTuple, assert_never, cast

from meshc.source import Span
from meshc.syntax import tree
from meshc.types.declarations.reachable_code import Modules, definitions_of
from meshc.types.durable.determinism.code_digest import Writer, code_digest
from meshc.types.durable.determinism.possible_code import (
    PossibleCode,
    initializers,
    is_checked,
    parts_of,
)
from meshc.types.durable.determinism.top_level_values import recorded_operation
from meshc.types.durable.options import ARITHMETIC
from meshc.types.environment.declarations import StructInfo
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.refs import ClientRef, FunctionRef, GlobalRef, LocalRef, library_name
from meshc.types.terms.term import UNIT, TFun, built_in_name
from meshc.types.typed import TypedModule
from meshrt.durable.schema.versions import Version, result_type_of
from meshrt.library.determinism import Determinism, determinism_of

# Inlining can take exponential time. After this many nodes, each function is evaluated only once.
_INLINING_BUDGET: Final = 20_000

_WAITS: Final = ("Workflow.await", "Workflow.receive", "Workflow.sleep")


class _Effect(Flag):
    NONE = 0
    # `return`, `?`, `break` or `continue`.
    EXIT = 1
    # A call of a function value that is not known here, or of `panic`.
    CALL = 2
    OPERATION = 4
    # A call of a step that accepts other arguments. Only `_Compensations` sets this.
    ACCEPTED = 8


class _Value(NamedTuple):
    """A value or an event. The `effect` of a value is that of the functions in it."""

    digest: str
    effect: _Effect = _Effect.NONE
    constant: int | str | None = None
    # The text of a string, with `*` for each computed part.
    pattern: str = "*"


class Site(NamedTuple):
    """A call of a step, or a wait.

    Attributes:
        name: The function in the source.
        digest: A hash of the function with its arguments.
        duration: The hash of a wait's duration, or "" for a step.
        ms: That duration if it is a constant.
        accepted: The `duration` of each old call that the source accepts here.
    """

    module: TypedModule
    span: Span
    name: str
    digest: str
    duration: str
    ms: int | str | None
    accepted: tuple[str, ...]


class Outline(NamedTuple):
    """A version without its digest, and the site of each of its `arguments`.

    Attributes:
        events: The hashes of the events that are not nested in others.
        defaults: The hash of each default that a literal uses, by struct and field.
        result: The hash of the result, without the defaults.
        may_compensate: Whether the body calls `Workflow.on_failure`.
    """

    version: Version
    sites: list[Site]
    events: list[str]
    defaults: dict[tuple[str, str], str]
    result: str
    may_compensate: bool


# A computation that yields those on which it depends, and receives their values.
_Task = Generator[Any, _Value, _Value]
# Code that runs only under a condition. None is a missing `else`.
_Branch = tree.Block | tree.Arm | tree.Clause | tree.Loop | None


def version_of(world: GlobalEnv, modules: Modules, workflow: FunctionRef) -> Version:
    """Return the version of a workflow of `modules.current`."""
    outline = outline_of(world, modules, workflow, {})
    version = outline.version
    digest = code_digest(world, modules, [definitions_of(modules.current, workflow)], None)

    def path(assumed: Mapping[str, bool]) -> Version:
        return outline_of(world, modules, workflow, assumed).version if assumed else version

    def compensations(assumed: Mapping[str, bool]) -> dict[str, bool]:
        evaluator = _Compensations(world, modules, assumed)
        if outline.may_compensate:
            _complete(evaluator.body(definitions_of(modules.current, workflow)))
        return evaluator.registered

    all_new = dict.fromkeys(version.patches, True)
    newest = path(all_new).fingerprint
    old_paths = {name: path({name: False}) for name in all_new}
    one_old = {name: all_new | {name: False} for name in all_new}
    current = compensations(all_new)
    earlier = {digest for assumed in one_old.values() for digest in compensations(assumed)}
    return version._replace(
        digest=digest[:16],
        old_paths=[old.fingerprint for old in old_paths.values()],
        newest=newest,
        effective=[name for name in all_new if path(one_old[name]).fingerprint != newest],
        companions=[sorted({*old.patches} - {name}) for name, old in old_paths.items()],
        compensations=sorted(current),
        old_compensations=sorted(earlier.difference(current)),
        accepted_compensations=sorted(filter(current.get, current)),
    )


def outline_of(
    world: GlobalEnv, modules: Modules, workflow: FunctionRef, assumed: Mapping[str, bool]
) -> Outline:
    """Return the outline of a workflow of `modules.current`, with `assumed` results of patches."""
    clauses = definitions_of(modules.current, workflow)
    evaluator = _Evaluator(world, modules, assumed)
    result = _complete(evaluator.body(clauses))
    # The numbers of the results that a call uses change when it moves together with them.
    unnumbered = _Evaluator(world, modules, assumed, increment=0)
    _complete(unnumbered.body(clauses))
    sites = zip(evaluator.sites, unnumbered.sites, strict=True)
    version = Version(
        "",
        _combine(*evaluator.trace).digest,
        [f"{site.digest[:8]} {other.digest[:8]}" for site, other in sites],
        _combine(result, sorted(evaluator.defaults.items())).digest,
        sorted(evaluator.patches),
        sorted(evaluator.deprecated),
        evaluator.accepts_durations,
        accepted=_combine([site.accepted for site in evaluator.sites]).digest,
    )
    return Outline(
        version,
        evaluator.sites,
        [event.digest for event in evaluator.trace],
        evaluator.defaults,
        result.digest,
        bool(evaluator.registered),
    )


def _complete(task: _Task) -> _Value:
    # Use an explicit stack, because operator chains may be thousands of nodes deep.
    stack = [task]
    result: Any = None
    while stack:
        try:
            stack.append(stack[-1].send(result))
            result = None
        except StopIteration as end:
            stack.pop()
            result = end.value
    return cast(_Value, result)


def _combine(*parts: object, effect: _Effect = _Effect.NONE) -> _Value:
    """Return a value that depends on some values and scalars, and has all of their effects."""
    for part in parts:
        if isinstance(part, _Value) and part.effect:
            effect |= part.effect
    text = ascii([part.digest if isinstance(part, _Value) else part for part in parts])
    return _Value(blake2b(text.encode(), digest_size=8).hexdigest(), effect)


def _constant(value: int | str) -> _Value:
    return _Value(_combine("constant", value).digest, constant=value, pattern=str(value))


_UNIT: Final = _combine("unit")


class _Evaluator(Writer):
    """The evaluation of one body. `Writer` supplies the parts of the nodes without a rule here."""

    def __init__(
        self, world: GlobalEnv, modules: Modules, assumed: Mapping[str, bool], increment: int = 1
    ) -> None:
        super().__init__(world, modules)
        self.trace: list[_Value] = []
        self.sites: list[Site] = []
        self.patches: set[str] = set()
        self.deprecated: set[str] = set()
        self.accepts_durations = False
        self.defaults: dict[tuple[str, str], str] = {}
        # The hash of each compensation, and whether it accepts other arguments.
        self.registered: dict[str, bool] = {}
        self._assumed = assumed
        self._increment = increment
        self._module = modules.current
        self._variables: dict[str, _Value] = {}
        self._returned: list[_Value] = []
        self._accepted: tuple[str, ...] = ()
        self._definitions: dict[FunctionRef | GlobalRef, _Value] = {}
        self._active: list[FunctionRef | GlobalRef] = []
        # The numbers of the enclosing bindings with unknown values, of operations and of nodes.
        self._level = self._operations = self._size = 0

    def body(self, definitions: Sequence[tree.FunctionDef]) -> _Task:
        """Evaluate a workflow, and return its result."""
        clauses = [definition.clause for definition in definitions]
        result = yield self._branches(clauses)
        # The code does not name the methods that the runtime calls, such as those of a map's keys.
        methods: set[str] = set()
        for use in PossibleCode(self._world, self._modules).add_clauses(definitions, self._module):
            if isinstance(use.ref, FunctionRef) and use.ref != use.module.target(use.node):
                methods.add((yield self._part(use.ref)).digest)
        self.trace.insert(0, _combine(*sorted(methods)))
        return _combine(result, *self._returned)

    def _emit(self, *parts: object, effect: _Effect = _Effect.NONE) -> _Value:
        if (event := _combine(*parts, effect=effect)).effect:
            self.trace.append(event)
        return event

    def _local(self, name: str) -> int:
        self._level += 1
        self._variables[name] = _combine("variable", self._level, effect=_Effect.CALL)
        return 0

    # ------------------------------------------------------------ expressions

    def _part(self, item: object) -> _Task:
        """Evaluate a node, a reference, a scalar or a sequence of them."""
        if isinstance(item, tree.Node):
            self._size += 1
            value = yield self._evaluate(item)
            is_data = value.effect and not self._may_hold_code(item)
            return _Value(value.digest) if is_data else value
        if item is None or isinstance(item, str | int | float):
            return _combine(item)
        if isinstance(item, tuple | list):
            return _combine(*(yield from self._parts(item)))
        if isinstance(item, LocalRef):
            unknown = _combine(item.name, effect=_Effect.CALL)
            return self._variables.get(item.name.partition("/")[0], unknown)
        kind = self._kind(item)
        if isinstance(item, FunctionRef | GlobalRef) and not kind:
            return (yield self._definition(item))
        effect = _Effect.OPERATION if kind in ("step", "operation") else _Effect.NONE
        return _combine(
            type(item).__name__, (yield self._part(self._reference(item))), effect=effect
        )

    def _parts(self, items: Iterable[object]) -> Generator[Any, _Value, list[_Value]]:
        values = []
        for item in items:
            value = yield self._part(item)
            values.append(value)
        return values

    def _kind(self, ref: Any) -> str:
        """Return "step", "workflow", "operation", "output" or "" for a reference."""
        if isinstance(ref, FunctionRef) and is_checked(self._modules, ref.module):
            return definitions_of(self._modules[ref.module], ref)[0].kind or ""
        determinism = determinism_of(name) if (name := library_name(ref)) else None
        if determinism is Determinism.MUTED or name == "Workflow.emit":
            return "output"
        is_recorded = determinism in (Determinism.RECORDED, Determinism.BODY_ONLY)
        is_request = isinstance(ref, ClientRef) and not ref.is_watch
        return "operation" if is_recorded or is_request else ""

    def _may_hold_code(self, node: tree.Node) -> bool:
        if (type_ := self._module.types.get(node)) is None:
            return True
        parts = parts_of(self._world, self._modules, [type_], set())
        return any(isinstance(part, TFun) or built_in_name(part) == "Iter" for part in parts)

    def _evaluate(self, node: tree.Node) -> _Task:
        ref = self._module.target(node)
        match node:
            case tree.Int() | tree.String() | tree.Bool():
                return _constant(node.value)
            case tree.Atom(name="infinity"):
                return _combine("infinity")._replace(constant=":infinity", pattern="infinity")
            case tree.Unit():
                return _UNIT
            case tree.Name() | tree.Field() if isinstance(ref, LocalRef | GlobalRef):
                return (yield self._part(ref))
            case tree.SelfValue():
                return (yield self._part(LocalRef("self")))
            case tree.Call() | tree.Pipe():
                return (yield self._call(node))
            case tree.Closure():
                return (yield self._function(node.clauses))
            case tree.Binary(op="and" | "or") | tree.Unary(op="not") if ref is None:
                return (yield self._logical(node))
            case tree.Block() | tree.Let() | tree.FunctionDef() | tree.Return():
                return (yield self._statement(node))
        if isinstance(node, tree.Branching | tree.Loop):
            return (yield self._control(node))
        return (yield self._expression(node))

    def _expression(self, node: tree.Node) -> _Task:
        """Evaluate a node whose parts all run once, so that no operation depends on a condition."""
        self._defaults, self._generic_fields = {}, {}
        items = [*self._node(self._module, node)]
        fields = self._defaults.copy()
        declarations = [*self._structural_parts(), *self._generic_fields]
        for key, (info, name) in fields.items():
            if key not in self.defaults:
                self.defaults[key] = ""
                self.defaults[key] = (yield self._default(info, name)).digest
        if isinstance(node, tree.StructLiteral):
            # These are the omitted fields. A new field with a default changes no operation.
            del items[-1]
        else:
            declarations += [self.defaults[key] for key in fields]
        values = yield from self._parts(items)
        if isinstance(node, tree.Binary) and node.op in ARITHMETIC:
            left, right = (value.constant for value in values[-2:])
            if type(left) is int and type(right) is int and abs(left * right) < 2**63:
                return _constant(ARITHMETIC[node.op](left, right))
        value = _combine(type(node).__name__, *values, declarations)
        if isinstance(node, tree.FunctionExit | tree.LoopExit):
            self._emit(value, effect=_Effect.EXIT)
        elif isinstance(node, tree.Binary | tree.Unary | tree.Interpolation):
            self._emit(value)
        if isinstance(node, tree.Interpolation):
            texts = (part if isinstance(part, str) else "*" for part in node.parts)
            return value._replace(pattern="".join(texts))
        return value

    def _default(self, info: StructInfo, name: str) -> _Task:
        if info.module is None or not is_checked(self._modules, info.module):
            return _UNIT
        complete = self._modules[info.module].interface.types[info.name]
        assert isinstance(complete, StructInfo)
        return (yield self._within(GlobalRef(info.module, ""), self._part(complete.defaults[name])))

    def _structural_parts(self) -> list[object]:
        """Return the declarations that the last node formats, encodes or compares."""
        infos = self._declarations(self._structural_types)
        self._structural_types = []
        return [[*self._declaration(info)] for info in infos]

    def _logical(self, node: tree.Binary | tree.Unary) -> _Task:
        if isinstance(node, tree.Unary):
            value = yield self._part(node.operand)
            is_known = value.constant is not None
            return _constant(not value.constant) if is_known else _combine("not", value)
        left = yield self._part(node.left)
        decisive = node.op == "or"
        if left.constant is not None:
            return left if left.constant is decisive else (yield self._part(node.right))
        right, events = yield from self._nested(self._part(node.right))
        self._emit(node.op, left, *events)
        if right.constant is not None:
            return right if right.constant is decisive else left
        return _combine(node.op, left, right)

    # ------------------------------------------------------------ control flow

    def _nested(self, task: _Task) -> Generator[Any, _Value, tuple[_Value, list[_Value]]]:
        """Return the value and the events of a task, and forget its variables."""
        outer = self.trace, self._variables, self._level
        events: list[_Value] = []
        self.trace = events
        self._variables = dict(self._variables)
        value = yield task
        self.trace, self._variables, self._level = outer
        return value, events

    def _statement(self, node: tree.Block | tree.Let | tree.FunctionDef | tree.Return) -> _Task:
        match node:
            case tree.Block():
                outer, self._variables = self._variables, dict(self._variables)
                values = yield from self._parts(node.statements)
                self._variables = outer
                return values[-1] if values else _UNIT
            case tree.Let():
                yield self._bind(node.pattern, (yield self._part(node.value)))
            case tree.FunctionDef():
                # An earlier function may call this one, so the definition itself is an event.
                function = yield self._function([node.clause])
                self._variables[node.name] = self._emit(function, effect=_Effect.CALL)
            case tree.Return():
                value = yield self._part(node.value)
                self._returned.append(value)
                self._emit("return", effect=_Effect.EXIT)
        return _UNIT

    def _bind(self, pattern: tree.Pattern, value: _Value) -> _Task:
        if isinstance(pattern, tree.PName):
            self._variables[pattern.name] = value
            return _UNIT
        outer, level, self._variables = self._variables, self._level, {}
        shape = yield self._part(pattern)
        parts = {name: _combine(value, shape, at) for at, name in enumerate(self._variables)}
        self._variables, self._level = outer | parts, level
        return _UNIT

    def _control(self, node: tree.Branching | tree.Loop) -> _Task:
        """Evaluate a construct whose `head` decides which `branches` run, and how often."""
        branches: Sequence[_Branch]
        match node:
            case tree.If():
                head = yield self._part(node.condition)
                if head.constant is not None:
                    block = node.then if head.constant else node.orelse
                    return (yield self._part(block)) if block else _UNIT
                branches = [node.then, node.orelse]
            case tree.Case():
                head = yield self._part(node.subject)
                if isinstance(head.constant, bool) and (block := _selected(node, head.constant)):
                    return (yield self._part(block))
                branches = node.arms
            case tree.For():
                methods = [method for *_, method in self._module.passed_methods(node)]
                head = yield self._part([node.iterable, methods])
                branches = [node]
            case tree.While():
                # `_branches` evaluates the condition, which is a part of each iteration.
                head = _UNIT
                branches = [node]
            case tree.Receive():
                # The body of a workflow cannot receive, and the type checker reports that.
                return (yield self._expression(node))
            case _:
                assert_never(node)
        value, events = yield from self._nested(self._branches(branches))
        event = self._emit(type(node).__name__, head, *events)
        return _combine(event.digest, value, effect=head.effect)

    def _branches(self, branches: Sequence[_Branch]) -> _Task:
        """Add the condition and the events of each branch to the trace, and return their values."""
        values = []
        for branch in branches:
            outer = dict(self._variables), self._level
            condition: object = None
            match branch:
                case tree.Arm():
                    condition = branch.pattern, branch.guard
                case tree.Clause():
                    condition = [param.pattern for param in branch.params], branch.guard
                case tree.For():
                    condition = [*map(self._local, branch.names)], branch.pattern, branch.guard
                case tree.While():
                    condition = branch.condition
                case tree.Block() | None:
                    pass
                case _:
                    assert_never(branch)
            start = yield self._part(condition)
            self.trace.append(start)
            values.append((yield self._part(getattr(branch, "body", branch))))
            self._variables, self._level = outer
        return _combine(*values)

    # ------------------------------------------------------------ functions

    def _frame(self, task: _Task) -> Generator[Any, _Value, tuple[_Value, list[_Value]]]:
        """Like `_nested`, for the body of a function. Its exits do not affect the caller."""
        outer, self._returned = self._returned, []
        value, events = yield from self._nested(task)
        if _Effect.EXIT in (whole := _combine(*events)).effect:
            value = _combine(value, whole.digest, *self._returned)
            effect = whole.effect & ~_Effect.EXIT
            events = [_Value(whole.digest, effect)] if effect else []
        self._returned = outer
        return value, events

    def _function(self, clauses: Sequence[tree.Clause]) -> _Task:
        value, events = yield from self._frame(self._branches(clauses))
        return _combine("function", value, *events)

    def _definition(self, ref: FunctionRef | GlobalRef) -> _Task:
        """Return a top-level function or value."""
        if not is_checked(self._modules, ref.module):
            return _UNIT
        if ref not in self._definitions:
            if ref in self._active:
                effect = _Effect.OPERATION if self._has_operations(ref) else _Effect.NONE
                return _combine("recursion", self._active[::-1].index(ref), effect=effect)
            level, self._level = self._level, 0
            self._definitions[ref] = yield self._within(ref, self._define(ref))
            self._level = level
        return self._definitions[ref]

    def _define(self, ref: FunctionRef | GlobalRef) -> _Task:
        if isinstance(ref, FunctionRef):
            value = yield self._function([d.clause for d in definitions_of(self._module, ref)])
            # It can call only the values that it receives, which have their own effects.
            return value._replace(effect=value.effect & (_Effect.OPERATION | _Effect.ACCEPTED))
        yield from self._parts(initializers(self._module, ref))
        return self._variables.get(ref.name, _UNIT)

    def _within(self, ref: FunctionRef | GlobalRef, task: _Task) -> _Task:
        outer = self._module, self._variables
        self._module, self._variables = self._modules[ref.module], {}
        self._active.append(ref)
        value = yield task
        self._active.pop()
        self._module, self._variables = outer
        return value

    def _has_operations(self, ref: FunctionRef | GlobalRef) -> bool:
        owner = self._modules[ref.module]
        definitions = definitions_of(owner, ref) if isinstance(ref, FunctionRef) else ()
        code = PossibleCode(self._world, self._modules).add_clauses(definitions, owner)
        return any(recorded_operation(self._modules, use) for use in code)

    def _inline(self, clause: tree.Clause, arguments: Sequence[_Value]) -> _Task:
        for param, argument in zip(clause.params, arguments, strict=True):
            yield self._bind(param.pattern, argument)
        value, events = yield from self._frame(self._part(clause.body))
        self.trace += events
        return value

    def _inlinable(self, ref: FunctionRef) -> tree.Clause | None:
        if self._size > _INLINING_BUDGET or not is_checked(self._modules, ref.module):
            return None
        first, *others = definitions_of(self._modules[ref.module], ref)
        return None if others or first.clause.guard or ref in self._active else first.clause

    # ------------------------------------------------------------ calls

    def _call(self, node: tree.Call | tree.Pipe) -> _Task:
        module = self._module
        ref, operands = module.application(node)
        name = library_name(ref)
        if name in ("Workflow.accept_arguments", "Workflow.accept_duration"):
            return (yield self._accept(operands))
        # The left side of a pipe is evaluated first.
        order = sorted(operands, key=lambda operand: operand is not getattr(node, "left", None))
        values = dict(zip(order, (yield from self._parts(order)), strict=True))
        arguments = [values[operand] for operand in operands]
        if name == "Workflow.start" and node.callee in module.timed_calls:
            # A replay does not compare the options.
            del arguments[-1]
        if name == "panic":
            return _Value(self._emit(name, effect=_Effect.CALL).digest)
        if name == "Workflow.deprecate_patch":
            # A name without any literal part would retire all other patches as well.
            if arguments[0].pattern.strip("*"):
                self.deprecated.add(arguments[0].pattern)
            return _UNIT
        if name == "Workflow.patched":
            self.patches.add(arguments[0].pattern)
            if arguments[0].pattern in self._assumed:
                return _constant(self._assumed[arguments[0].pattern])
        if name == "Workflow.on_failure":
            is_accepted = "" in self._accepted or _Effect.ACCEPTED in arguments[0].effect
            self.registered[arguments[0].digest] = is_accepted
        if kind := self._kind(ref):
            function = yield self._part(ref)
            if kind == "step" and isinstance(ref, FunctionRef):
                # The parameters count as an argument, because a body can accept their change.
                step, types = map(str, self._stored_form(ref))
                arguments.append(_combine(types))
                function = _combine(step, result_type_of(types), effect=function.effect)
            return self._operation(node, "wait" if name in _WAITS else kind, function, arguments)
        passed = [*self._passed(module, node), *self._passed(module, node.callee)]
        if isinstance(ref, FunctionRef) and not passed:
            clause = self._inlinable(ref)
            if clause is not None and len(clause.params) == len(arguments):
                return (yield self._within(ref, self._inline(clause, arguments)))
        function = yield self._part([ref or node.callee, passed])
        self._note_structural_use(module, node, None)
        value = self._emit(function, *arguments, self._structural_parts())
        return self._outcome(value) if _Effect.OPERATION in value.effect else value

    def _accept(self, operands: Sequence[tree.Expr]) -> _Task:
        *durations, function = operands
        self.accepts_durations |= bool(durations)
        old = (yield self._part(durations[0])).digest if durations else ""
        outer = self._accepted
        self._accepted = (*outer, old)
        if isinstance(function, tree.Closure):
            value = yield self._inline(function.clauses[0], [])
        else:
            value = self._emit((yield self._part(function)))
        self._accepted = outer
        return value

    def _operation(
        self, node: tree.Call | tree.Pipe, kind: str, function: _Value, arguments: list[_Value]
    ) -> _Value:
        whole = _combine(function, *arguments)
        if kind == "output":
            # `IO.inspect` returns its argument.
            return _UNIT if self._module.types.get(node) == UNIT or not arguments else arguments[0]
        if kind == "workflow":
            self._emit(function, effect=_Effect.OPERATION)
            return whole
        if kind == "operation":
            return self._outcome(self._emit(whole))
        *fixed, duration = arguments if kind == "wait" else [_Value("")]
        name = self._module.source.text[slice(*node.callee.span)]
        hashes = whole.digest, duration.digest
        site = Site(self._module, node.span, name, *hashes, duration.constant, self._accepted)
        self.sites.append(site)
        return self._outcome(self._emit(function, *fixed))

    def _outcome(self, event: _Value) -> _Value:
        """Return the result of an operation, which differs from that of each equal operation."""
        self._operations += self._increment
        return _combine(event, self._operations)


class _Compensations(_Evaluator):
    """An evaluation in which the hash of a function covers the arguments of its steps.

    Results are not numbered, so that a further operation changes no later compensation.
    """

    def __init__(self, world: GlobalEnv, modules: Modules, assumed: Mapping[str, bool]) -> None:
        super().__init__(world, modules, assumed, increment=0)

    def _operation(
        self, node: tree.Call | tree.Pipe, kind: str, function: _Value, arguments: list[_Value]
    ) -> _Value:
        if kind == "step":
            effect = _Effect.ACCEPTED if "" in self._accepted else _Effect.NONE
            self._emit(function, *arguments, effect=effect)
        return super()._operation(node, kind, function, arguments)


def _selected(node: tree.Case, subject: bool) -> tree.Block | None:
    """Return the body of the arm that matches a constant, or None if that is not evident."""
    for arm in node.arms:
        if arm.guard or not isinstance(arm.pattern, tree.PLiteral | tree.PWildcard):
            break
        if getattr(arm.pattern, "value", subject) is subject:
            return arm.body
    return None
