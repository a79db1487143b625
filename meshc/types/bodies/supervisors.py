"""Type inference and validation of supervisor definitions and their child specifications.

Reports E0018 (start function does not return a pid), E0019 (unknown strategy or duplicate child
name), E0020 (invalid restart type) and E0021 (invalid shutdown or backoff value).
"""

from meshc.diagnostics.suggest import suggest
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.errors import START_HELP
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context, Generic
from meshc.types.declarations.bounds import declare_generics
from meshc.types.environment.declarations import SupervisorInfo
from meshc.types.environment.scopes import Env, Frame, Mailbox
from meshc.types.expressions.duplicate_bindings import check_bound_once
from meshc.types.expressions.functions import parameter_types
from meshc.types.expressions.patterns import check_pattern
from meshc.types.expressions.type_parameters import check_type_parameters
from meshc.types.mailboxes.uses import message_type
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ANYTHING,
    PID,
    UNINHABITED,
    UNIT,
    USES_SELF,
    TCon,
    TFun,
    Type,
    pid_of,
    prune,
)

STRATEGIES = ("one_for_one", "one_for_all", "rest_for_one", "simple_one_for_one")
RESTARTS = ("permanent", "transient", "temporary")
_SPAWN_CHILD = "spawn the child in the start function: `start: fn -> spawn(actor, arguments…) end`"
_DYNAMIC_ARGUMENTS = (
    "a start function has no parameters; to start a dynamic child with arguments, call "
    "`Supervisor.start_child(pid, fn -> spawn(actor, arguments…) end)`"
)


class SupervisorChecking:
    """Inference state of one supervisor in a binding group."""

    def __init__(self, cx: Context, supervisor: SupervisorInfo) -> None:
        self.subject = supervisor
        self._frame = Frame("module", UNIT, level=cx.level)
        self._frame.mailbox = Mailbox("supervisor", USES_SELF, level=cx.level)
        declare_generics(cx, self._frame, supervisor.definition)
        params = supervisor.definition.params
        self._type = supervisor.type = TFun(tuple(cx.fresh() for _ in params), pid_of(UNIT))
        parameter_types(cx, self._frame, params, self._type.params, params)

    def subjects(self) -> list[Generic]:
        """Return the definitions whose types are being inferred."""
        return [self.subject]

    def infer_body(self, cx: Context) -> None:
        """Check the settings and the children, with the parameters in scope."""
        definition = self.subject.definition
        env = Env(None, self._frame)
        check_bound_once(cx, [param.pattern for param in definition.params])
        for param, type_ in zip(definition.params, self._type.params, strict=True):
            check_pattern(cx, env, param.pattern, type_)
        _check_supervisor(cx, env, definition)

    def generalise(self, cx: Context) -> None:
        """Generalize the types of the parameters."""
        check_type_parameters(cx, self._frame, self.subject.definition)
        self.subject.type = cx.generalise(self._type)


def _check_supervisor(cx: Context, env: Env, definition: tree.SupervisorDef) -> None:
    """Check the settings and the children of a supervisor."""
    strategy = definition.strategy
    if strategy is not None and strategy.name not in STRATEGIES:
        cx.error(
            "E0019",
            f"unknown supervision strategy `{strategy.name}`",
            strategy.span,
            label="not a strategy",
            helps=_choices_help(strategy.name, STRATEGIES, "strategies"),
        )
    _check_backoff(cx, definition.backoff, definition.max_backoff)
    is_dynamic = strategy is not None and strategy.name == "simple_one_for_one"
    names: dict[str, Span] = {}
    for child in definition.children:
        first = names.setdefault(child.name, child.name_span)
        if first is not child.name_span:
            message = f"duplicate child name `{child.name}` in supervisor `{definition.name}`"
            cx.redefinition(
                message, child.name_span, first, "use a unique name for each child", "E0019"
            )
        _check_child(cx, env, child, is_template=is_dynamic)


def _choices_help(name: str, choices: tuple[str, ...], plural: str) -> list[str]:
    closest = suggest(name, choices)
    listing = f"valid {plural} are {', '.join(choices)}"
    return [f"did you mean `{closest}`?", listing] if closest else [listing]


def _check_backoff(cx: Context, first: tree.Int | None, longest: tree.Int | None) -> None:
    if first is not None and first.value <= 0:
        cx.error(
            "E0021",
            f"invalid backoff value `{first.value}`",
            first.span,
            label="not a valid delay",
            helps=["write a positive number of milliseconds, or omit `backoff` to restart at once"],
        )
    elif longest is not None and (first is None or longest.value < first.value):
        cx.error(
            "E0021",
            f"`max_backoff` {'needs' if first is None else 'is less than'} `backoff`",
            longest.span,
            label="the longest delay",
            helps=["set `backoff` to the first delay in milliseconds, at most `max_backoff`"],
        )


def _check_child(cx: Context, env: Env, child: tree.ChildSpec, *, is_template: bool) -> None:
    restart, shutdown = child.restart, child.shutdown
    if restart is not None and restart.name not in RESTARTS:
        cx.error(
            "E0020",
            f"invalid restart type `{restart.name}`",
            restart.span,
            label="not a restart type",
            helps=_choices_help(restart.name, RESTARTS, "restart types"),
        )
    if shutdown is not None and not (
        shutdown.value > 0 if isinstance(shutdown, tree.Int) else shutdown.name == "brutal_kill"
    ):
        value = shutdown.value if isinstance(shutdown, tree.Int) else shutdown.name
        cx.error(
            "E0021",
            f"invalid shutdown value `{value}`",
            shutdown.span,
            label="not a valid timeout",
            helps=["write a positive number of milliseconds, or `brutal_kill`"],
        )
    if child.start is not None:
        _check_start(
            cx, env, child.name, child.start, restart is None or restart.name == "permanent"
        )
    elif not is_template:
        cx.error(
            "E0018",
            f"start function of child `{child.name}` must return Pid, but `start` is missing",
            child.name_span,
            label="this child has no `start`",
            helps=["add `start: fn -> spawn(actor, arguments…) end`"],
        )


def _check_start(cx: Context, env: Env, name: str, start: tree.Expr, restarts: bool) -> None:
    errors = cx.errors
    expected = TFun((), cx.fresh())
    actual = infer(cx, env, start, expected)
    cx.settle_open()
    failure = cx.unify(expected, actual, start.span)
    result = prune(expected.result)
    if cx.errors > errors:
        return
    # `Supervisor.child` returns an untyped pid.
    cx.widen(result, PID, start.span)
    if failure is not None or not _is_pid(cx, result, start.span):
        type_text = show(actual if failure is not None else result)
        helps = [_SPAWN_CHILD]
        if failure is not None and failure.kind == "arity":
            helps.append(_DYNAMIC_ARGUMENTS)
        cx.error(
            "E0018",
            f"start function of child `{name}` must return Pid, found {type_text}",
            start.span,
            label=f"this {'has type' if failure is not None else 'returns'} {type_text}",
            helps=helps,
        )
    elif message_type(result) is UNINHABITED and restarts:
        message = f"start function of child `{name}` returns a process that only starts another"
        cx.error("E0018", message, start.span, label="this returns Pid<Never>", helps=[START_HELP])


def _is_pid(cx: Context, result: Type, span: Span) -> bool:
    if isinstance(result, TCon):
        return result.built_in in {"Pid", *ANYTHING}
    return result is not UNIT and cx.unify(PID, result, span) is None
