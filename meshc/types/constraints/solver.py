"""The state of checking one module, and how what is asked of unknown types is settled.

A bound hangs on a `TVar`. Binding the variable settles it: at a concrete type it is checked,
at another variable it moves there. A bound that *blocks* keeps its variable from being
generalised, because what it decides (which function a method call means, say) has to be one
decision; such a bound has a default for when the enclosing top-level function is done and
nothing has decided.

Rules call `unify(expected, found, span)`; on failure they report with `mismatch`, which
picks the code by the kind of failure and words the headline. After a report, the faulty expression
has the type `ERROR`, which unifies with everything, so that each error is reported once.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from meshc.diagnostics.diagnostic import Diagnostic, Fix, Label
from meshc.modules.scope import ModuleScope
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.errors import arity_advice, conversion_advice, count, number_advice
from meshc.types.constraints.origins import Origins
from meshc.types.constraints.to_string_hints import advice_on_text
from meshc.types.environment.declarations import ActorInfo, GlobalInfo, ServiceInfo, Value
from meshc.types.environment.functions import Overload
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.refs import Ref
from meshc.types.environment.traits import ImplInfo
from meshc.types.terms import unify as unification
from meshc.types.terms.print import show_inside, show_pair
from meshc.types.terms.schemes import generalise, instantiate
from meshc.types.terms.term import Bound, Scheme, TCon, TFun, TVar, Type, prune
from meshc.types.terms.unify import Failure, Woken, lower_level
from meshc.types.typed import TypedModule

_LOADED = TCon("Any")
"""The type of what is in a row that `Repo.preload` gives."""


class Context:
    """`level` is the current `let` depth. `values` are the module-level names in scope
    without the library's prelude, `services` the services in scope. `open` lists the work that
    waits for a type to become known, `deferred` what is done when all types of the module are.
    `owner` is the function that is being checked: a top-level one, a method, or one in
    a block or a `let`, which `local_functions` has by the identity of its type; `group` those that
    are inferred together with it, `group_uses` their uses inside the group
    (`meshc.types.dictionaries.passing`); `relating` the implied associated types that are being
    looked up; `local_runs` the functions that stand one after another in a block, each with its
    clauses, by the first clause of all; `defining` the names that the `let`s around the current
    place will bind to closures.

    `garbled_lines` contain a misspelt keyword that was already reported, so their names mean
    nothing."""

    def __init__(self, scope: ModuleScope, typed: TypedModule, world: GlobalEnv) -> None:
        self.source = scope.source
        self.origins = Origins(scope.tree, typed.types, typed.refs, world)
        self.diagnostics: list[Diagnostic] = []
        self.errors = 0
        self.garbled_lines: set[int] = set()
        self._reported: set[tuple[str, str, Span | None]] = set()
        self.scope = scope
        self.world = world
        self.typed = typed
        self.types: dict[tree.Node, Type] = typed.types
        self.refs: dict[tree.Node, Ref] = typed.refs
        self.values: dict[str, Value] = {}
        self.services: dict[str, ServiceInfo] = {}
        self.level = 0
        self.defining: list[str] = []
        self.open: list[Deferred] = []
        self.deferred: list[Callable[[], None]] = []
        # Blocks and statements with an unused value, which are checked once their types are known.
        self.discarded: list[tree.Node] = []
        self.relating: set[tuple[ImplInfo, str]] = set()
        self.owner: Overload | None = None
        self.local_functions: dict[int, tuple[Scheme | Type, Overload]] = {}
        self.group: frozenset[Overload | ActorInfo | GlobalInfo] = frozenset()
        self.group_uses: list[
            tuple[tree.Node, Overload | ActorInfo | GlobalInfo, Overload | None]
        ] = []
        self.local_runs: dict[tree.FunctionDef, list[tuple[tree.FunctionDef, ...]]] = {}

    # ------------------------------------------------------------ diagnostics

    def error(
        self,
        code: str,
        message: str,
        span: Span,
        *,
        label: str = "",
        labels: Iterable[Label] = (),
        helps: Iterable[str] = (),
        notes: Iterable[str] = (),
        fix: str | None = None,
        fixes: Iterable[Fix] = (),
        warning: bool = False,
        everywhere: bool = False,
    ) -> None:
        """Report something once: at each place, or in the whole module if it is the same
        mistake `everywhere`."""
        key = (code, message, None if everywhere else span)
        if key in self._reported:
            self.errors += everywhere
            return
        self._reported.add(key)
        if not warning:
            self.errors += 1
        self.diagnostics.append(
            Diagnostic(
                code,
                message,
                self.source,
                span,
                label,
                list(labels),
                list(notes),
                list(helps),
                "warning" if warning else "error",
                fix,
                list(fixes),
            )
        )

    def mismatch(
        self,
        failure: Failure,
        expected: Type,
        found: Type,
        span: Span,
        label: str = "",
        labels: Iterable[Label] = (),
        helps: Iterable[str] | None = None,
    ) -> None:
        """Report why `expected` and `found` do not unify: E0001, E0002 or E0003. In `label`,
        `{expected}` and `{found}` stand for the printed types. `helps` is the advice for a
        mismatch where turning one type into the other is not what helps."""
        wanted, got = show_pair(expected, found)
        if failure.kind != "infinite":
            labels = self.origins.labels(failure, found, span, list(labels))
        if failure.kind == "infinite":
            part, whole = show_inside(failure.left, failure.right)
            self.error(
                "E0002",
                f"infinite type: {part} occurs in {whole}",
                span,
                label="recursive type here",
                labels=labels,
                helps=["a value's type cannot contain itself"],
                fix="a value's type cannot contain itself",
            )
            return
        text = label.format(expected=wanted, found=got) if label else f"this has type {got}"
        if failure.kind == "arity":
            left, right = prune(failure.left), prune(failure.right)
            assert isinstance(left, TFun) and isinstance(right, TFun)
            help_ = arity_advice(self.source, left, self.origins.expression(span))
            help_ = help_ or f"a function of type {wanted} is needed here"
            self.error(
                "E0003",
                f"expected {count(len(left.params), 'argument')}, found {len(right.params)}",
                span,
                label=text,
                labels=labels,
                helps=[help_],
                fix=help_,
            )
            return
        advice = list(helps) if helps is not None else self.advice(expected, found, span)
        if _LOADED in (prune(failure.left), prune(failure.right)):
            advice = [
                "a row with others loaded inside has values of several types: where it is a "
                "parameter, write `row :: Map<String, Any>`"
            ]
        self.error(
            "E0001",
            f"expected {wanted}, found {got}",
            span,
            label=text,
            labels=labels,
            helps=advice,
            fix=advice[0] if advice else None,
        )

    def advice(self, expected: Type, found: Type, span: Span) -> list[str]:
        """What may turn the value at `span` into an `expected` one."""
        written = self.source.text[span.start : span.end]
        return (
            advice_on_text(self.world, expected, found, written)
            or number_advice(expected, written)
            or conversion_advice(expected, found)
        )

    def unavailable(self, what: str, span: Span, instead: str = "") -> None:
        """P0002: a construct that this version does not compile."""
        self.error(
            "P0002",
            f"{what} are not part of this version of meshc",
            span,
            label="not supported",
            helps=[instead] if instead else [],
        )

    # ------------------------------------------------------------ types

    def fresh(self) -> TVar:
        return TVar(self.level)

    def instance(self, scheme: Scheme | Type) -> Type:
        return instantiate(scheme, self.level)

    def generalise(self, type_: Type) -> Scheme | Type:
        return generalise(type_, self.level, self.source)

    def unify(self, expected: Type, found: Type, span: Span) -> Failure | None:
        """Make two types equal and settle the bounds that this decides; `span` is to blame
        for a bound that has no place of its own."""
        woken: Woken = []
        failure = unification.unify(expected, found, woken, span)
        if woken:
            self._settle(woken, span)
        return failure

    def _settle(self, woken: Woken, span: Span) -> None:
        for bounds, type_ in woken:
            for bound in bounds:
                target = prune(type_)
                if target.__class__ is TVar:
                    bound.hang(self, target, span)
                else:
                    bound.settle(self, target, span)

    def bound(self, type_: Type, bound: Constraint, span: Span) -> None:
        """Put a bound on a type, or settle it at once if the type is known."""
        target = prune(type_)
        if target.__class__ is TVar:
            bound.hang(self, target, span)
        else:
            bound.settle(self, target, span)

    def wait(self, waiting: Deferred, result: TVar, span: Span) -> None:
        """Do the work now if its receiver is known, or else when it becomes known. `result`
        is a type that the work will decide."""
        receiver = prune(waiting.receiver)
        if receiver.__class__ is TVar:
            self.open.append(waiting)
            self.bound(receiver, waiting, span)
            self.bound(result, Pin(waiting), span)
        else:
            waiting.settle(self, receiver, span)

    def settle_open(self) -> None:
        """Decide by default what is still waiting: no more will become known."""
        late: list[Deferred] = []
        for waiting in self.open:
            if waiting.late:
                late.append(waiting)
            else:
                waiting.settle_by_default(self)
        self.open = []
        for waiting in late:
            waiting.settle_by_default(self)
        if self.open:
            self.settle_open()

    def settle_deferred(self) -> None:
        """Do what was deferred, also what that defers."""
        for check in self.deferred:
            check()
        self.deferred = []

    def settle_local(self, level: int) -> None:
        """Decide by default what waits for types that only the local function that has just
        been checked can decide, those deeper than `level`, where that decision is general."""
        kept: list[Deferred] = []
        waiting_now, self.open = self.open, []
        for waiting in waiting_now:
            receiver = prune(waiting.receiver)
            if (
                not waiting.done
                and waiting.is_general is not None
                and isinstance(receiver, TVar)
                and receiver.level > level
                and waiting.is_general(receiver)
            ):
                waiting.settle_by_default(self)
            else:
                kept.append(waiting)
        self.open = kept + self.open


class Constraint(Bound):
    """A bound that the solver knows to deal with."""

    __slots__ = ()

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        """Check the bound at a known, pruned type. `span` is what made it known."""
        raise AssertionError(type(self).__name__)

    def hang(self, cx: Context, variable: TVar, span: Span | None) -> None:
        """Put the bound on an unbound variable. `span` is what made the two meet."""
        for type_ in self.types():
            lower_level(type_, variable.level)
        if variable.bounds is None:
            variable.bounds = [self]
        else:
            # A new list: the old one may be shared with a variable that is being settled.
            variable.bounds = [*variable.bounds, self]


class Obligation(Constraint):
    """A bound that some place in the program asks for. `span` is that place; None means: report at
    whatever makes the type known (an argument, say), and show `origin`, the place inside the
    function that was called."""

    __slots__ = ("origin", "span")

    def __init__(self, span: Span | None, origin: Label | None = None) -> None:
        self.span = span
        self.origin = origin

    def reason(self) -> str:
        """What the place asks for, as a label beside it."""
        raise AssertionError(type(self).__name__)

    def shown(self, source: Source | None) -> Label | None:
        """The label for an instance of the function that the place is in."""
        return self.origin if self.span is None else Label(self.span, self.reason(), source)

    def labels(self) -> list[Label]:
        return [self.origin] if self.origin is not None else []

    def general(self, source: Source | None) -> Obligation:
        made = self.replaced(lambda type_: type_)
        made.span, made.origin = None, self.shown(source)
        return made

    def replaced(self, change: Callable[[Type], Type]) -> Obligation:
        raise AssertionError(type(self).__name__)


class Deferred(Constraint):
    """Work that needs to know a type: `resume` is called once, with the pruned type.

    `default` is called instead when the type stays unknown; it usually decides on a type,
    or reports; that of `late` work only after all other defaults. `involved` are the types that
    the work will constrain. The work is done on behalf of `owner`, the function that was being
    checked when it began to wait. `is_general` tells of a type that stays unknown whether the
    default serves every type that it can be: then a local function may be general in it.
    """

    __slots__ = (
        "_involved",
        "_resume",
        "default",
        "done",
        "is_general",
        "late",
        "owner",
        "receiver",
        "waits",
    )

    def __init__(
        self,
        receiver: Type,
        involved: tuple[Type, ...],
        resume: Callable[[Type], None],
        default: Callable[[], None],
    ) -> None:
        self.receiver = receiver
        self._involved = involved
        self._resume = resume
        self.default = default
        self.done = False
        self.late = False
        self.waits = False
        self.owner: Overload | None = None
        self.is_general: Callable[[TVar], bool] | None = None

    @property
    def blocks(self) -> bool:
        return not self.done

    def types(self) -> tuple[Type, ...]:
        return self._involved

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        if not self.done:
            self.done = True
            self._for_owner(cx, lambda: self._resume(type_))

    def settle_by_default(self, cx: Context) -> None:
        """Decide, since nothing else will."""
        if not self.done:
            self._for_owner(cx, self.default)
            self.done = True

    def hang(self, cx: Context, variable: TVar, span: Span | None) -> None:
        if not self.waits:
            self.waits, self.owner = True, cx.owner
        super().hang(cx, variable, span)

    def _for_owner(self, cx: Context, work: Callable[[], None]) -> None:
        if not self.waits:
            work()
            return
        current, cx.owner = cx.owner, self.owner
        try:
            work()
        finally:
            cx.owner = current


class Pin(Constraint):
    """Keeps a variable from being generalised while `waiting` may still decide it."""

    __slots__ = ("_waiting",)

    def __init__(self, waiting: Deferred) -> None:
        self._waiting = waiting

    @property
    def blocks(self) -> bool:
        return not self._waiting.done

    def settle(self, cx: Context, type_: Type, span: Span | None) -> None:
        pass

    def hang(self, cx: Context, variable: TVar, span: Span | None) -> None:
        if self.blocks:
            super().hang(cx, variable, span)
