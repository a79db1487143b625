"""The workflows and steps of the program."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final, NamedTuple, get_args

from meshrt.durable.schema.versions import Version
from meshrt.durable.workflows.rules.controls import PAUSE, Setting, control_name
from meshrt.durable.workflows.rules.limits import limiter_of
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Limit, Record
from meshrt.durable.workflows.rules.slots import MAX_RUN_CRASHES
from meshrt.process.core.reason import Reason


class Workflow(NamedTuple):
    """A `@workflow` function. Only clustered work sets the last three attributes.

    Attributes:
        name: The stored name, such as `Main.checkout`.
        function: The body `function(me, *arguments)`. It returns its result or a generator.
        parameters, result_type: The printed types.
        cron, zone: The schedule, or "" for none, and its time zone.
        may_compensate: Whether the body may register a compensation.
        version: The version of the body. Clustered work has an empty one.
        max_crashes: The crashes of nodes that block a run. See `slots.is_culprit`.
        is_limited: Whether its runs count towards the node's limit of slots.
        on_settled: None, or a function that takes over the outcome of a run in the run's turn. That
            turn also deletes the run, so it never stays blocked.
    """

    name: str
    function: Callable[..., Any]
    parameters: str
    result_type: str
    cron: str = ""
    zone: str = "UTC"
    may_compensate: bool = False
    version: Version = Version()
    max_crashes: int = MAX_RUN_CRASHES
    is_limited: bool = True
    on_settled: Callable[[Record], None] | None = None

    @property
    def type(self) -> str:
        """The entity type of its runs."""
        return TYPE_PREFIX + self.name


class StepPolicy(NamedTuple):
    """The differences between a `@step`, which has the defaults, and `clustered_work`.

    Both kinds use the same dispatcher and executor, which ask the policy wherever they differ.

    Attributes:
        may_run_forever: Whether an attempt may never return. It then holds no ids and no runs,
            which would never expire, and has no streams. `Entity.advance` does not wait for it, and
            an isolated attempt does not stop it.
        needs_lease: Whether an attempt stops as soon as its member's lease has lapsed. Otherwise it
            continues until the member is evicted.
        awaits_threads: Whether the exit of an attempt is reported only when it is quiescent.
        is_excusable: Whether an attempt that an outage has stopped counts towards no limit.
        is_repeatable: Whether an attempt that its node has stopped runs again. Otherwise it fails.
        delays_shutdown: Whether a shutdown lets an attempt finish. Otherwise it kills it at once.
        explain: A function that returns the error for the exit reason of an attempt, or None for
            the error of a job.
    """

    may_run_forever: bool = False
    needs_lease: bool = False
    awaits_threads: bool = False
    is_excusable: bool = True
    is_repeatable: bool = True
    delays_shutdown: bool = True
    explain: Callable[[Reason], str] | None = None


def clustered_work(
    explain: Callable[[Reason], str], *, is_repeatable: bool, delays_shutdown: bool
) -> StepPolicy:
    """Return the policy for a `@cluster` function."""
    return StepPolicy(
        may_run_forever=True,
        needs_lease=True,
        awaits_threads=True,
        is_excusable=False,
        is_repeatable=is_repeatable,
        delays_shutdown=delays_shutdown,
        explain=explain,
    )


class Step(NamedTuple):
    """A `@step` function.

    Attributes:
        name, function: As in `Workflow`.
        types: The printed signature.
        retries: The number of further attempts after a panic or a timeout.
        timeout: The milliseconds that an attempt may take, or None for no limit.
        concurrency: The number of attempts that may run in the cluster at once, or 0 for any.
        rate: The number of attempts that may start in the cluster within `period`, or 0 for any.
        period: A number of milliseconds.
        per: The position of the parameter to each of whose values both limits apply, or None.
        total_concurrency, total_rate: With `per`, the limits for all values together.
        on: The role that the node must have, or "".
        interruptible: Whether a cancellation stops the step.
        policy: The handling of its attempts. Only clustered work sets it.
    """

    name: str
    function: Callable[..., Any]
    types: str
    retries: int = 5
    timeout: int | None = 600_000
    concurrency: int = 0
    rate: int = 0
    period: int = 1000
    per: int | None = None
    total_concurrency: int = 0
    total_rate: int = 0
    on: str = ""
    interruptible: bool = False
    policy: StepPolicy = StepPolicy()

    def limit(self, limiter: str) -> Limit:
        """Return the limits for the step's limiter, or for that of one of its values."""
        if self.per is not None and limiter == self.name:
            return Limit(limiter, self.total_concurrency, self.total_rate, self.period, True)
        return Limit(limiter, self.concurrency, self.rate, self.period)

    def limits(self, arguments: Sequence[Any], controls: Mapping[str, int]) -> tuple[Limit, ...]:
        """Return the limits of a call, in the order in which it needs their permits."""
        # The step's limiter also enforces a pause, and the limits that only an operator has set.
        settings: Sequence[Setting] = (PAUSE, "total_concurrency", "total_rate")
        total = self.limit(self.name)
        if self.per is None:
            own: tuple[Limit, ...] = ()
            settings = get_args(Setting) if controls else ()
        else:
            own = (self.limit(limiter_of(self.name, arguments[self.per])),)
        is_controlled = any(control_name(setting, self.name) in controls for setting in settings)
        return (*own, total) if total.concurrency or total.rate or is_controlled else own

    def has_limit(self, own: Setting, total: Setting, controls: Mapping[str, int]) -> bool:
        """Return whether the code or an operator sets one of the two forms of a limit."""
        return any(getattr(self, s) or control_name(s, self.name) in controls for s in (own, total))


class TailCall(NamedTuple):
    """The result of a body that calls itself in tail position."""

    arguments: tuple[object, ...]


WORKFLOWS: Final[dict[str, Workflow]] = {}
"""The workflows of the loaded modules, by the entity type of their runs."""

STEPS: Final[dict[str, Step]] = {}
"""The steps of the loaded modules, by name."""

STEP_ROLES: Final[set[str]] = set()
"""The roles that the steps of the loaded modules need."""

STEPS_BY_VALUE: Final[set[str]] = set()
"""The names of the steps with `per:`."""
