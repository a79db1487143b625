"""Limiters: the permits for the `concurrency:` and the `rate:` of a step.

A step has one limiter, and with `per:` one more for each value of that parameter. A run requests
the permit of its value first. A value thus has only a few runs in the further queues, for the
overall limit and for a slot, and its backlog does not delay another value.

A run holds its permit until the attempt is over. For the rate, a permit counts from its grant until
one period after the step has started. A slow node therefore delays starts, but never lets them
bunch up. A step that then has to wait for a Python worker revokes its start, and repeats it when
its call begins. Recent starts are counted in buckets, each of which expires with its last start.

The state has counts and the front of the queue, so its size is bounded. A run answers each grant
with exactly one release. Only a deleted run cannot, so each holder also has a row, which is a named
timer. The release cancels it. Otherwise it *audits* the run from time to time.

The runs of an absent workflow can neither use nor release a permit. If another workflow shares the
queue, the limiter therefore forgets them. A permit is valid only on the hosts that its workflow had
at the grant, so a forgotten holder must renew it. A forgotten waiter is told to queue again.

Each request and each start carries the limits of its build, so a deployment also changes them for
queued runs, which keep their places. A tick applies those of the owner's build, which reaches an
idle backlog. An operator's controls replace them. A paused step's limiter grants nothing, and that
of each value grants one permit, because more would escape a later priority or a lowered limit.

The limiter of a value is deleted when it is idle. Under the overall limit, the values are served
round-robin. A run keeps its place when its node crashes or stops the step, but a retry after a
failure queues at the end.
"""

from collections.abc import Mapping, Sequence
from hashlib import sha256
from typing import Final, NamedTuple, Protocol

from meshrt.durable.workflows.rules.backlog import Backlog, Rank, Waiter
from meshrt.durable.workflows.rules.controls import PAUSE, Setting, control_name
from meshrt.durable.workflows.rules.positional import Positional
from meshrt.durable.workflows.rules.record import Limit
from meshrt.durable.workflows.rules.requests import Request

TYPE: Final = "@step"
"""The entity type of the limiters. The key is the name of the step, or a result of `limiter_of`."""

VALUE_PREFIX: Final = "~"
"""The start of the key of a value's limiter. It sorts after the names of steps."""

FRONT_SIZE: Final = 64
"""The number of waiting runs that a state has at most."""

# The number of runs that a limiter reads while it has free permits.
_PAGE_SIZE: Final = 256

# The number of buckets in a period. A full queue reaches at least 31/32 of its rate.
_BUCKETS: Final = 32

# The number of unused permits that a value may have beyond those of its running steps.
_WINDOW: Final = 32

# The shortest time between two audits of a holder, in milliseconds.
_MIN_AUDIT_INTERVAL: Final = 60_000

_MAX_AUDIT_INTERVAL: Final = 960_000
"""The interval at which a step's queue checks that the runs which fill its `concurrency:` still
exist. It grows from 1 minute.

Limit (queues, milliseconds): The interval stops growing. A deleted run frees its place at the
second check after its deletion.
"""

_MAX_VALUE: Final = 200
"""The `per:` value of a step that `meshc workflows queues` shows.

Limit (queues, bytes): A longer or unprintable value appears as `#` and its hash. Its limits still
apply.

The key of its limiter has the digest too.
"""


def limiter_of(step: str, value: str | int) -> str:
    """Return the key of the limiter for one value of a step's `per:` parameter."""
    text = str(value)
    data = text.encode(errors="surrogatepass")
    if len(data) > _MAX_VALUE or not text.isprintable() or text.startswith("#"):
        text = f"#{sha256(data).hexdigest()}"
    return f"{VALUE_PREFIX}{step} {text}"


class Holders(NamedTuple):
    """The permits of the runs with one entity type.

    Attributes:
        first: The least number of a permit that counts. Any earlier one has been forgotten.
        held, unused: The number of permits, and of those whose steps have not started.
    """

    type: str
    first: int
    held: int
    unused: int


class Bucket(NamedTuple):
    """Some recent starts, and the time at which they stop counting."""

    expiry: int
    starts: int


class MissingPermit(NamedTuple):
    """A permit that its run does not have, and the time until which its audit may be due."""

    number: int
    expiry: int


class LimiterState(Positional):
    """The stored state. Times are in milliseconds since the Unix epoch.

    Attributes:
        limit: The limits of the latest request, or of the owner at the latest `Tick`.
        front, cursor: The `Backlog`.
        is_reading: Whether a `ReadPage` is on its way.
        timer: The time of the next `Tick`, or 0.
        number: The number of the last permit.
        only_type: The entity type of all holders and waiters, or "" if they may have several.
    """

    limit: Limit | None = None
    holders: tuple[Holders, ...] = ()
    buckets: tuple[Bucket, ...] = ()
    missing: tuple[MissingPermit, ...] = ()
    front: tuple[Waiter, ...] = ()
    cursor: Rank | None = None
    is_reading: bool = False
    timer: int = 0
    number: int = 0
    only_type: str = ""


class Enqueue(Request[None], tag="enqueue"):
    """Queue a run. The limits of the latest request apply to all."""

    waiter: Waiter
    limit: Limit


class UsePermit(Request[None], tag="use_permit", required=3):
    """Record that the step of a holder with this entity type has started under `limit`.

    If `revoked` is not 0, take back its start instead, which was at that time or later.
    """

    type: str
    number: int
    limit: Limit
    revoked: int = 0


class ReturnPermit(Request[None], tag="return_permit"):
    """Take a permit back."""

    type: str
    number: int
    is_used: bool = False


class Audit(Request[None], tag="audit"):
    """Handle the timer of a permit that was granted at the time `since`."""

    holder: Waiter
    number: int
    since: int


class NoteMissing(Request[None], tag="note_missing"):
    """Record that an audited run does not have its permit."""

    number: int


class ReadPage(Request[None], tag="read_page"):
    """Read the next page of the queue."""


class Tick(Request[None], tag="tick"):
    """Handle the timer, a survey of the owner's dispatcher, or a change of the controls."""


class Effects(Protocol):
    """The surroundings of a limiter's turn. Its effects are committed with its state."""

    @property
    def controls(self) -> Mapping[str, int]:
        """The operator's controls."""

    def limit_of(self, step: str) -> Limit | None:
        """Return the limiter's limits in the owner's build, or None if that lacks the step."""

    def is_absent(self, type: str) -> bool:
        """Return whether a workflow has no host, and the steps of its former hosts have stopped."""

    def grant(self, waiter: Waiter, number: int) -> None:
        """Tell a run that it has a permit."""

    def dismiss(self, waiter: Waiter) -> None:
        """Tell a run that it has lost its place in the queue."""

    def check(self, holder: Waiter, number: int) -> None:
        """Ask a run to send `NoteMissing` unless it has a permit."""

    def request_page(self) -> None:
        """Arrange a `ReadPage`."""

    def set_timer(self, request: Audit | Tick, ms: int) -> None:
        """Arrange a request, and replace any earlier `Tick` or audit of the same permit."""

    def cancel_audit(self, number: int) -> None:
        """Cancel the audit of a permit."""

    def delete(self) -> None:
        """Delete the limiter."""


class Limiter:
    """One turn of the limiter `key`, at the wall-clock time `now`. It modifies `state`.

    Attributes:
        backlog: The waiting runs.
    """

    def __init__(self, key: str, state: LimiterState, now: int, effects: Effects) -> None:
        self._step = key.removeprefix(VALUE_PREFIX).partition(" ")[0]
        self._is_for_value = key.startswith(VALUE_PREFIX)
        self._now = now
        self._effects = effects
        self._state = state
        self._limit = state.limit or Limit(key)
        self._holders = {holders.type: holders for holders in state.holders}
        self.backlog = Backlog(state.front, state.cursor)

    # Requests.

    def enqueue(self, request: Enqueue) -> None:
        """Apply `Enqueue`."""
        state = self._state
        type_ = request.waiter.type
        is_alone = state.only_type == type_ or not (self.backlog or self._holders)
        state.only_type = type_ if is_alone else ""
        self._limit = request.limit
        self.backlog.add(request.waiter)

    def use(self, request: UsePermit) -> None:
        """Apply `UsePermit`."""
        self._limit = request.limit
        self._count(request.type, request.number, 0, 1 if request.revoked else -1)
        period = self._limit.period
        buckets = [*self._state.buckets]
        if request.revoked:
            # The first bucket that can have the start. An earlier one only delays a grant.
            expiry = request.revoked + period
            first = next((b for b in buckets if b.expiry >= expiry > self._now and b.starts), None)
            self._state.buckets = tuple(Bucket(b.expiry, b.starts - (b is first)) for b in buckets)
        elif self._setting("rate", self._limit.rate):
            width = max(period // _BUCKETS, 1)
            expiry = self._now + period
            is_shared = buckets and buckets[-1].expiry // width == expiry // width
            starts = buckets.pop().starts if is_shared else 0
            self._state.buckets = (*buckets, Bucket(expiry, starts + 1))

    def take_back(self, request: ReturnPermit) -> None:
        """Apply `ReturnPermit`."""
        self._effects.cancel_audit(request.number)
        self._count(request.type, request.number, -1, 0 if request.is_used else -1)

    def _count(self, type: str, number: int, held: int, unused: int) -> bool:
        """Add to the counts of a permit's holders. Return False if the permit is forgotten."""
        holders = self._holders.get(type)
        if holders is None or number < holders.first:
            return False
        if held := holders.held + held:
            # An audit cannot know whether the permit of a deleted run was used.
            unused = min(holders.unused + unused, held)
            self._holders[type] = holders._replace(held=held, unused=unused)
        else:
            del self._holders[type]
        return True

    def note_missing(self, request: NoteMissing) -> None:
        """Apply `NoteMissing`.

        The run may have just returned the permit. That has cancelled the audit, so only the next
        audit takes the permit back.
        """
        expiry = self._now + 2 * _MAX_AUDIT_INTERVAL
        self._state.missing += (MissingPermit(request.number, expiry),)

    def audit(self, request: Audit) -> None:
        """Apply `Audit`."""
        state = self._state
        type_ = request.holder.type
        others = tuple([permit for permit in state.missing if permit.number != request.number])
        is_missing = others != state.missing
        state.missing = others
        if is_missing:
            self._count(type_, request.number, -1, 0)
        elif self._count(type_, request.number, 0, 0):
            self._effects.check(request.holder, request.number)
            self._plan_audit(request)

    def _plan_audit(self, audit: Audit) -> None:
        ms = min(max(self._now - audit.since, _MIN_AUDIT_INTERVAL), _MAX_AUDIT_INTERVAL)
        # The owner polls the store at each due time, even if the timer has been cancelled.
        self._effects.set_timer(audit, ms - self._now % 1000)

    def tick(self, _request: Tick) -> None:
        """Apply `Tick`."""
        self._state.timer = 0
        # After a deployment, an idle backlog sends no request that could carry a higher rate.
        self._limit = self._effects.limit_of(self._step) or self._limit

    @property
    def page_size(self) -> int:
        """The number of runs to read for `ReadPage`."""
        return _PAGE_SIZE if self._free_permits() else FRONT_SIZE

    def take_page(self, page: Sequence[Waiter], size: int) -> None:
        """Apply `ReadPage`, with the arguments of `Backlog.extend`."""
        self._state.is_reading = False
        self.backlog.extend(page, size)

    # Grants.

    def _setting(self, setting: Setting, default: int) -> int:
        """Return a limit, which an operator may have replaced."""
        if not (controls := self._effects.controls):
            return default
        total: Setting = "total_rate" if setting == "rate" else "total_concurrency"
        if not self._is_for_value:
            default = controls.get(control_name(total, self._step), default)
        if not self._limit.is_total:
            default = controls.get(control_name(setting, self._step), default)
        return default

    def _free_permits(self) -> int:
        held = sum([holders.held for holders in self._holders.values()])
        unused = sum([holders.unused for holders in self._holders.values()])
        starts = sum([bucket.starts for bucket in self._state.buckets])
        free = _PAGE_SIZE
        if concurrency := self._setting("concurrency", self._limit.concurrency):
            free = min(free, concurrency - held)
        if rate := self._setting("rate", self._limit.rate):
            free = min(free, rate - unused - starts)
        if self._is_for_value:
            free = min(free, _WINDOW + (held - unused) + starts - unused)
        if control_name(PAUSE, self._step) in self._effects.controls:
            # A value needs one holder, whose start wakes its limiter even if no `Tick` comes.
            free = min(free, 1 if self._is_for_value and not held else 0)
        return max(free, 0)

    @property
    def is_shared(self) -> bool:
        """Whether the holders and waiters may belong to several workflows."""
        return not self._state.only_type

    def _is_absent(self, type: str) -> bool:
        return self.is_shared and self._effects.is_absent(type)

    def _grant(self, waiter: Waiter) -> None:
        # A limiter that was deleted must not use the number of a forgotten permit again.
        number = self._state.number = max(self._state.number + 1, self._now << 10)
        holders = self._holders.get(waiter.type) or Holders(waiter.type, number, 0, 0)
        self._holders[waiter.type] = holders
        self._count(waiter.type, number, 1, 1)
        self._effects.grant(waiter, number)
        self._plan_audit(Audit(waiter, number, self._now))

    def finish(self) -> LimiterState:
        """Grant the permits that are free, and return the new state."""
        state = self._state
        backlog = self.backlog
        now = self._now
        # A start that lies in the future comes from the wrong clock of an earlier owner.
        latest = now + self._limit.period
        state.buckets = tuple(
            [Bucket(min(expiry, latest), count) for expiry, count in state.buckets if expiry > now]
        )
        state.missing = tuple([permit for permit in state.missing if permit.expiry > now])
        for type_ in [*filter(self._is_absent, self._holders)]:
            del self._holders[type_]
        free = self._free_permits()
        while free and backlog.head:
            if self._is_absent((waiter := backlog.pop()).type):
                self._effects.dismiss(waiter)
            else:
                self._grant(waiter)
                free -= 1
        backlog.truncate(FRONT_SIZE)
        is_short = not backlog.head or 2 * len(backlog.front) < FRONT_SIZE
        if backlog.cursor and is_short and not state.is_reading:
            state.is_reading = True
            self._effects.request_page()
        state.limit = self._limit
        state.holders = tuple(self._holders.values())
        state.front = tuple(backlog.front)
        state.cursor = backlog.cursor
        self._plan_tick()
        return state

    def _plan_tick(self) -> None:
        """Plan the next free permit of the rate, or the deletion of an idle value's limiter."""
        state = self._state
        is_idle = self._is_for_value and not (self.backlog or self._holders)
        if state.buckets and (self.backlog or is_idle):
            due = state.buckets[-1 if is_idle else 0].expiry
            if not is_idle:
                # A value's limiter misses a change of the controls while its shard has no owner.
                due = min(due, self._now + _MAX_AUDIT_INTERVAL)
            # A timer that seems overdue may be far ahead, if the clock jumped before its commit.
            if state.timer <= self._now or due < state.timer:
                state.timer = due
                self._effects.set_timer(Tick(), due - self._now)
        elif is_idle:
            self._effects.delete()
