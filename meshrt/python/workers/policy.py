"""The placement of calls and the life cycle of Python workers, without I/O or a clock.

All times are in seconds.

A *claim* binds the calls of one attempt, or one `:process` call, to a worker. Each kind of claim
has its own workers and queue, so an attempt never waits for a worker that it holds itself.

    shared   an attempt, by default: the worker with the fewest calls, among one for each core
    alone    an attempt of a call that has lost a shared worker: an idle worker, or a new one
    process  a `:process` call: an idle worker, or a new one

The last two kinds are *exclusive*. Such a claim waits while each core has a worker of its kind that
uses the CPU. Imports and computations thus take turns, and calls that wait for I/O run in parallel.
A timeout does not run while a call waits for a worker or for imports. `WorkerUse` keeps that
account, and the rate of the step follows it. If a start fails twice, the queued calls panic with
the cause.

The node pings each worker at every tick while there are calls. The *pong* needs the GIL, and also
the asyncio loop if that has calls. A shared worker gets only a few claims between two pongs, plus
one for each reply, so a stuck worker captures little of a burst. If pongs are slow, threads compete
for the GIL, and the timeout of each of the worker's n attempts runs at 1/n of its speed. Each call
adds a little to the permitted delays, because the GIL goes to a random thread. A worker is never
killed for a delay if all its calls belong to one attempt.

While a worker's loop does not answer, its reading thread does. It names the async calls, the
running one and its line. The timeout of the running task continues, those of the other tasks pause,
and calls in threads are unaffected. The worker is replaced, but killed only when all its attempts
wait for the loop, and none has had a reply for `_PATIENCE`.

A worker that has not finished an import counts as much memory as the largest of its kind that has.
Each kind can always start a worker, and a second one if the first is stuck.
"""

from collections.abc import Hashable
from dataclasses import dataclass, field
from math import inf
from typing import Final, Literal, NamedTuple, Protocol

from meshrt.process.behaviours.running_step import WorkerUse

Kind = Literal["shared", "alone", "process"]
"""The needs of a claim: any worker, a worker for one attempt, or a worker for one call."""

TICK: Final = 0.05
"""The interval of `Pool.tick` while there are calls."""

# The number of claims that a shared worker gets before it must answer a ping.
_WINDOW: Final = 4

# The delay of a pong which means that threads compete for the GIL.
_CONTENDED: Final = 0.03

_SLOW: Final = 0.2
"""The time without a pong after which a worker gets no new claims.

If several attempts share the worker, one that then times out has lost its worker. An abandoned call
is overdue after the same time.
"""

_STALL: Final = 1.0
"""The time for which a call may hold the GIL or block the asyncio loop before its worker counts as
stuck.

Limit (python, seconds): The node starts another worker for further calls. The stuck call continues.

This is the time without a pong. A claim waits as long for a worker that is starting, and starts
pause as long after a failed one.
"""

_GRACE: Final = 5.0
"""The time in which an async Python call in a worker can clean up after its cancellation.

Limit (python, seconds): The node stops the worker when the worker's other calls have finished.

An attempt beside an overdue call has as long to make its next call. No worker is killed sooner for
a missing pong.
"""

_PATIENCE: Final = 30.0
"""The time for which one call may hold the GIL or block the asyncio loop while other steps share
its worker.

Limit (python, seconds): The worker is killed, and each of its steps runs again in a worker of its
own. For the GIL, a step's shorter `timeout:` lowers the limit, down to 5 s.

An idle worker stops after the same time, unless it is one of the shared workers for the cores, and
a computation stops delaying the queue of exclusive claims.
"""

_START_TIMEOUT: Final = 600.0
"""The time for a worker's set-up function, and again for the imports of each `@python` declaration.

Limit (python, seconds): The worker is killed, and its calls fail.
"""

_EXTRA_WORKERS: Final = 30
"""The workers that a node starts in addition to one for each core.

Limit (python, workers): Further calls wait. The limit applies separately to shared workers, to
those of `:process` calls, and to those of steps that run alone after a worker's crash.
"""

_UNKNOWN_SIZE: Final = 512 << 20
"""The memory that a node expects of each worker, until the first has imported its packages.

Limit (python, bytes): Larger workers can exhaust the memory. Set `MESH_CORES` to the number that
fit.
"""


class Limits(NamedTuple):
    """The resources of a pool. Memory is in bytes.

    Attributes:
        each: The memory above which a worker is replaced. At twice as much, it is killed.
        short: The memory of all workers above which none starts, and the largest is replaced.
        total: The memory of all workers above which the largest is killed.
    """

    cores: int
    each: float
    short: float
    total: float


@dataclass(eq=False, slots=True)
class Claim:
    """The use of one worker by an attempt or by a `:process` call.

    Attributes:
        waiting: The calls that were made before it got a worker.
        number: Its identity in the worker, or 0 for a `:process` call.
        loss: The reason why it has lost its worker, or "".
    """

    kind: Kind
    use: WorkerUse
    worker: Worker | None = None
    waiting: list[Call] = field(default_factory=list)
    loss: str = ""
    is_released: bool = False
    number: int = 0


@dataclass(eq=False, slots=True)
class Call:
    """A call of the declaration `target`. It is abandoned when its process exits.

    `is_cleaning_up` is true if the worker has then cancelled its asyncio task.
    """

    number: int
    claim: Claim
    target: Hashable
    sent_at: float = inf
    abandoned_at: float = inf
    is_cleaning_up: bool = False


@dataclass(eq=False, slots=True)
class Worker:
    """The state of a worker. The driver records its memory, CPU use, imports and blocked loop.

    Attributes:
        used_at: The time of its start, its last placement or its last reply.
        lag: The time without any message while a ping is on its way, or None without a ping.
        loop_lag: The time for which its asyncio loop has not answered.
        tasks, blocker: The async calls during that time, and the one that is running, if known.
        unconfirmed: The claims that it has got since the last pong, and that have had no reply.
    """

    kind: Kind
    used_at: float
    is_ready: bool = False
    is_contended: bool = False
    is_computing: bool = False
    is_full: bool = False
    memory: int = 0
    lag: float | None = None
    loop_lag: float = 0.0
    blocker: Call | None = None
    tasks: set[Call] = field(default_factory=set)
    claims: set[Claim] = field(default_factory=set)
    unconfirmed: set[Claim] = field(default_factory=set)
    calls: set[Call] = field(default_factory=set)
    abandoned: set[Call] = field(default_factory=set)
    imported: set[Hashable] = field(default_factory=set)

    @property
    def is_responsive(self) -> bool:
        """Whether the worker can start a new call soon."""
        return max(self.lag or 0, self.loop_lag) < _SLOW

    @property
    def is_usable(self) -> bool:
        """Whether the worker needs no replacement. Each thread's turn with the GIL adds lag."""
        is_stuck = max((self.lag or 0) - TICK * len(self.calls), self.loop_lag) > _STALL
        return not (is_stuck or self.abandoned or self.is_full)


class Actions(Protocol):
    """The effects of a pool's decisions. None of them may call the pool."""

    def start(self, worker: Worker) -> None:
        """Start a worker, and later call `Pool.ready` or `Pool.exited`."""

    def send(self, worker: Worker, call: Call) -> None:
        """Send a call, and later call `Pool.finished`."""

    def ping(self, worker: Worker) -> None:
        """Send a ping, and later call `Pool.pong`."""

    def stop(self, worker: Worker, reason: str, *, kill: bool) -> None:
        """Stop a worker, and later call `Pool.exited`. `reason` is the label of a metric."""

    def fail(self, call: Call) -> None:
        """Report that a call will get no reply, because of `call.claim.loss`."""


class Pool:
    """The workers that have not been stopped, and the claims that wait for one."""

    def __init__(self, limits: Limits, actions: Actions) -> None:
        self.limits = limits
        self.workers: list[Worker] = []
        self.queues: dict[Kind, dict[Claim, None]] = {"shared": {}, "alone": {}, "process": {}}
        self._actions = actions
        self._failed_at = inf

    # Events of callers.

    def submit(self, call: Call, now: float) -> None:
        """Send a call to the worker of its claim, or queue it until the claim has one."""
        claim = call.claim
        if claim.loss:
            self._actions.fail(call)
        elif claim.worker is not None:
            call.sent_at = now
            claim.use.charge(call, call.target in claim.worker.imported, now)
            claim.worker.calls.add(call)
            self._actions.send(claim.worker, call)
        else:
            claim.use.charge(call, 0, now)
            claim.waiting.append(call)
            self.queues[claim.kind][claim] = None
            self._place(now)

    def abandon(self, call: Call, now: float) -> None:
        """Record that no process waits for an unfinished call any more."""
        claim = call.claim
        claim.use.charge(call, None, now)
        call.abandoned_at = now
        if claim.worker is None:
            claim.waiting.remove(call)
        else:
            claim.worker.abandoned.add(call)

    def release(self, claim: Claim, now: float) -> None:
        """Record that a claim makes no further calls."""
        claim.is_released = True
        # The call of a job can outlive its step.
        if not claim.waiting:
            self.queues[claim.kind].pop(claim, None)
        if claim.worker is not None:
            claim.worker.claims.discard(claim)
            self._place(now)

    # Events of workers.

    def ready(self, worker: Worker, now: float) -> None:
        """Record that a worker has completed its set-up."""
        worker.is_ready = True
        worker.used_at = now
        self._failed_at = inf
        self._place(now)

    def finished(self, worker: Worker, call: Call, now: float) -> None:
        """Record the reply to a call."""
        call.claim.use.charge(call, None, now)
        call.claim.use.is_obstructed = False
        worker.calls.remove(call)
        worker.abandoned.discard(call)
        worker.unconfirmed.discard(call.claim)
        worker.used_at = now
        worker.lag = None if worker.lag is None else 0
        self._place(now)

    def pong(self, worker: Worker, delay: float, now: float) -> None:
        """Record that a worker has answered its ping after `delay`."""
        worker.lag = None
        worker.loop_lag = 0
        worker.tasks.clear()
        worker.is_contended = delay > _CONTENDED
        worker.unconfirmed.clear()
        self._place(now)

    def exited(self, worker: Worker, cause: str, now: float) -> None:
        """Record the exit of a worker, and fail its calls."""
        if worker in self.workers:
            self.workers.remove(worker)
        claims = [*worker.claims, *(call.claim for call in worker.calls)]
        if not worker.is_ready:
            # The first failure may be an accident, and any other worker can serve the queue.
            has_peer = any(w.is_ready and w.kind == worker.kind for w in self.workers)
            if worker.used_at > self._failed_at and not has_peer:
                claims += self.queues[worker.kind]
                self.queues[worker.kind].clear()
            self._failed_at = now
        for claim in claims:
            claim.loss = cause
        for call in [*worker.calls, *(call for claim in claims for call in claim.waiting)]:
            call.claim.use.charge(call, None, now)
            self._actions.fail(call)
        self._place(now)

    # Placement.

    def _place(self, now: float) -> None:
        for kind, queue in self.queues.items():
            while queue:
                candidates, spare_cores = self._candidates(kind, now)
                is_wanted = spare_cores > 0 and len(queue) > sum(not w.claims for w in candidates)
                # A claim cannot move, so it is worth a short wait for a worker that is starting.
                soon = [w for w in candidates if w.is_ready or now - w.used_at < _STALL]
                soon.sort(key=lambda w: (len(w.calls), len(w.claims), not w.is_ready))
                best = next((worker for worker in soon if worker.is_responsive), None)
                if is_wanted and self._can_start(kind, bool(candidates), now):
                    self.workers.append(Worker(kind, now))
                    self._actions.start(self.workers[-1])
                elif best is not None and best.is_ready and len(best.unconfirmed) < _WINDOW:
                    self._assign(best, next(iter(queue)), now)
                else:
                    break

    def _candidates(self, kind: Kind, now: float) -> tuple[list[Worker], int]:
        """Return the oldest workers that may take a claim, and the number of cores without one."""
        cores = self.limits.cores
        usable = [worker for worker in self.workers if worker.kind == kind and worker.is_usable]
        if kind != "shared":
            # Only calls that wait for I/O get more workers than cores.
            busy = [worker for worker in self.workers if worker.kind == kind and worker.claims]
            cores -= sum(w.is_computing and now - w.used_at < _PATIENCE for w in busy)
            usable = [worker for worker in usable if not (worker.claims or worker.calls)]
        return usable[: max(cores, 0)], cores - len(usable)

    def _can_start(self, kind: Kind, has_candidate: bool, now: float) -> bool:
        peers = [worker for worker in self.workers if worker.kind == kind]
        size = max((w.memory for w in peers if w.imported), default=_UNKNOWN_SIZE)
        limit = self.limits.cores + _EXTRA_WORKERS
        if size + sum(w.memory if w.imported else size for w in self.workers) > self.limits.short:
            # Even without memory to spare, one stuck call must not stop all others.
            is_served = any(w.is_usable and now - w.used_at < _PATIENCE for w in peers)
            limit = 0 if has_candidate or is_served else 2
        return len(peers) < limit and not 0 <= now - self._failed_at < _STALL

    def _assign(self, worker: Worker, claim: Claim, now: float) -> None:
        del self.queues[claim.kind][claim]
        claim.worker = worker
        if not claim.is_released:
            worker.claims.add(claim)
        worker.unconfirmed.add(claim)
        worker.used_at = now
        worker.is_computing = True
        while claim.waiting:
            self.submit(claim.waiting.pop(0), now)
        if len(worker.unconfirmed) >= _WINDOW:
            self._ping(worker)

    def _ping(self, worker: Worker) -> None:
        if worker.lag is None and worker.is_ready:
            worker.lag = 0
            self._actions.ping(worker)

    # Supervision.

    def tick(self, now: float) -> None:
        """Apply the rules that depend on time or on memory."""
        used = sum(worker.memory for worker in self.workers)
        largest = max(self.workers, key=lambda worker: worker.memory, default=None)
        needed, _ = self._candidates("shared", now)
        for worker in [*self.workers]:
            if worker.lag is not None:
                # A stall of the node must not count, because the pong may be waiting to be read.
                worker.lag += TICK
            self._ping(worker)
            _charge(worker, now)
            # A worker that is too large after its set-up must still make progress.
            own = worker.memory if worker.imported else 0
            blamed = used if worker is largest else 0
            worker.is_full = own > self.limits.each or (own > 0 and blamed > self.limits.short)
            is_huge = own > 2 * self.limits.each or blamed > self.limits.total
            fault = "memory" if is_huge else _reason_to_kill(worker, now)
            if reason := fault or _reason_to_stop(worker, now, worker in needed):
                self.workers.remove(worker)
                self._actions.stop(worker, reason, kill=bool(fault and worker.calls))
        self._place(now)


def _charge(worker: Worker, now: float) -> None:
    """Let the timeout of each attempt run only as fast as its share of the GIL and of the loop."""
    sharers = len({call.claim for call in worker.calls})
    lag = worker.lag or 0
    share = sharers if worker.is_contended or lag > _CONTENDED else 1
    for call in worker.calls - worker.abandoned:
        is_behind = sharers > 1 and call in worker.tasks and call is not worker.blocker
        call.claim.use.is_obstructed = is_behind or (sharers > 1 and lag >= _SLOW)
        can_run = call.target in worker.imported and not is_behind
        call.claim.use.charge(call, can_run / share, now)


def _reason_to_kill(worker: Worker, now: float) -> str:
    if worker.kind == "process" and worker.abandoned:
        return "overdue"
    starts = [call.sent_at for call in worker.calls if call.target not in worker.imported]
    if now - min(starts, default=now if worker.is_ready else worker.used_at) > _START_TIMEOUT:
        return "start_timeout"
    # A single attempt may hold the GIL or the loop for as long as its timeout allows.
    if len({call.claim for call in worker.calls}) == 1:
        return ""
    timeouts = (c.claim.use.timeout for c in worker.calls if c.target in worker.imported)
    patience = max(_GRACE, min([_PATIENCE, *timeouts])) + _SLOW * len(worker.calls)
    has_only_tasks = worker.tasks and worker.claims <= {call.claim for call in worker.tasks}
    is_blocked = has_only_tasks and min(worker.loop_lag, now - worker.used_at) > _PATIENCE
    return "unresponsive" if is_blocked or (worker.lag or 0) > patience else ""


def _reason_to_stop(worker: Worker, now: float, is_needed: bool) -> str:
    if len(worker.calls) > len(worker.abandoned) or not worker.is_ready:
        return ""
    idle = now - worker.used_at
    if worker.abandoned:
        due = max(c.abandoned_at + (_GRACE if c.is_cleaning_up else _SLOW) for c in worker.calls)
        is_between_calls = worker.claims and idle < _GRACE
        is_released = any(call.claim.is_released for call in worker.calls)
        return "overdue" if is_released and now > due and not is_between_calls else ""
    if worker.claims:
        return ""
    return "memory" if worker.is_full else "idle" if idle > _PATIENCE and not is_needed else ""
