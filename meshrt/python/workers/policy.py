"""The placement of calls and the life cycle of Python workers, without I/O or a clock.

docs/internals/python-workers.md explains the rules. All times are in seconds.
"""

from __future__ import annotations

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

# Delays of a pong. They mean that threads compete for the GIL, that the worker gets no new claims,
# that another worker takes its place, and that it is killed. Timeouts select the last from a range.
_CONTENDED: Final = 0.03
_UNRESPONSIVE: Final = 0.1
_REPLACED: Final = 1.0
_MIN_PATIENCE: Final = 2.0
_MAX_PATIENCE: Final = 30.0
# The GIL goes to a random thread, so each call adds this much to the last two delays.
_TURN: Final = 0.1

# The time that an abandoned call has to finish, and that an attempt has to make its next call.
_GRACE: Final = 0.25
_BETWEEN_CALLS: Final = 5.0
# The time that a cancelled task has for its `finally` blocks, which may release remote resources.
_CLEANUP: Final = 5.0

# The limit for the set-up of a worker, and for the imports of a declaration.
_START_TIMEOUT: Final = 600.0
# After this many failed starts in a row, each further one fails the queue and causes a pause.
_MAX_FAILURES: Final = 3
_PAUSE: Final = 1.0

# The number of workers of each kind beyond one for each core, and their idle timeout.
_EXTRA_WORKERS: Final = 30
_IDLE: Final = 30.0

# The time after which a computation in an exclusive worker no longer delays the queue.
_LONG: Final = 10.0


class Limits(NamedTuple):
    """The resources of a pool. Memory is in bytes.

    Attributes:
        replace: The memory above which a worker is replaced when its attempts are over.
        kill: The memory above which a worker is killed.
        total: The memory of all workers above which the largest is killed.
    """

    cores: int
    replace: float
    kill: float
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
    """The state of a worker. The driver updates `memory` and `is_computing` before each tick.

    Attributes:
        used_at: The time of its start, its last placement or its last reply.
        unconfirmed: The claims that it has got since the last pong, and that have had no reply.
        lag: The time for which a ping has been unanswered, or None without a ping.
        silence: The part of `lag` since the last reply to a call.
    """

    kind: Kind
    used_at: float
    is_ready: bool = False
    is_contended: bool = False
    is_computing: bool = False
    memory: int = 0
    lag: float | None = None
    silence: float = 0.0
    claims: set[Claim] = field(default_factory=set)
    unconfirmed: set[Claim] = field(default_factory=set)
    calls: set[Call] = field(default_factory=set)
    abandoned: set[Call] = field(default_factory=set)
    imported: set[Hashable] = field(default_factory=set)

    @property
    def is_responsive(self) -> bool:
        """Whether the worker can run a new thread soon."""
        return (self.lag or 0) < _UNRESPONSIVE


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
        self._failures = 0
        self._paused_until = -inf
        self._ticked_at = -inf

    # Events of callers.

    def submit(self, call: Call, now: float) -> None:
        """Send a call to the worker of its claim, or queue it until the claim has one."""
        claim = call.claim
        if claim.loss:
            self._actions.fail(call)
        elif claim.worker is not None:
            self._send(claim.worker, call, now)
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
        if (worker := claim.worker) is not None:
            worker.claims.discard(claim)
            if worker.kind == "process" and worker.calls and worker in self.workers:
                self._stop(worker, "overdue", kill=True)
            self._place(now)

    # Events of workers.

    def ready(self, worker: Worker, now: float) -> None:
        """Record that a worker has completed its set-up."""
        worker.is_ready = True
        worker.used_at = now
        self._failures = 0
        self._place(now)

    def imported(self, worker: Worker, target: Hashable, now: float) -> None:
        """Record that a worker has the packages of `target`, so that its calls now execute."""
        worker.imported.add(target)
        self._charge(worker, now)

    def finished(self, worker: Worker, call: Call, now: float) -> None:
        """Record the reply to a call."""
        call.claim.use.charge(call, None, now)
        call.claim.use.is_obstructed = False
        worker.calls.remove(call)
        worker.abandoned.discard(call)
        worker.unconfirmed.discard(call.claim)
        worker.used_at = now
        worker.silence = 0
        self._place(now)

    def pong(self, worker: Worker, delay: float, now: float) -> None:
        """Record that a worker has answered its ping after `delay`."""
        worker.lag = None
        worker.silence = 0
        worker.is_contended = delay > _CONTENDED
        worker.unconfirmed.clear()
        self._place(now)

    def exited(self, worker: Worker, cause: str, now: float) -> None:
        """Record the exit of a worker, and fail its calls."""
        if worker in self.workers:
            self.workers.remove(worker)
        claims = [*worker.claims, *(call.claim for call in worker.calls)]
        if not worker.is_ready:
            self._failures += 1
            if self._failures >= _MAX_FAILURES:
                self._paused_until = now + _PAUSE
                # Any other worker of this kind will serve the queue.
                if not any(w.is_ready and w.kind == worker.kind for w in self.workers):
                    claims += self.queues[worker.kind]
                    self.queues[worker.kind].clear()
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
                peers = [worker for worker in self.workers if worker.kind == kind]
                choose = self._choose_shared if kind == "shared" else self._choose_exclusive
                worker, wants_another = choose(peers, len(queue), now)
                if wants_another and self._can_start(peers, now):
                    self.workers.append(Worker(kind, now))
                    self._actions.start(self.workers[-1])
                elif worker is None:
                    break
                else:
                    self._assign(worker, next(iter(queue)), now)

    def _choose_shared(
        self, peers: list[Worker], waiting: int, now: float
    ) -> tuple[Worker | None, bool]:
        """Return the worker for the next claim, if any, and whether to start another worker."""
        active = self._active(peers, now)
        unused = [worker for worker in active if not worker.claims]
        wants_another = len(active) < self.limits.cores and len(unused) < waiting
        # A claim cannot move, so it is worth a short wait for a worker that is starting.
        candidates = [
            worker
            for worker in active
            if (worker.is_ready or now - worker.used_at < _REPLACED)
            and worker.is_responsive
            and not worker.abandoned
        ]
        best = min(
            candidates, key=lambda w: (len(w.calls), len(w.claims), not w.is_ready), default=None
        )
        has_room = best is not None and best.is_ready and len(best.unconfirmed) < _WINDOW
        return best if has_room else None, wants_another

    def _active(self, workers: list[Worker], now: float) -> list[Worker]:
        """Return the oldest shared workers that need no replacement, up to one for each core."""
        return [
            worker
            for worker in workers
            if worker.kind == "shared"
            and (worker.lag or 0) < _REPLACED + _TURN * len(worker.calls)
            and not (self._is_full(worker) or _overdue(worker, now))
        ][: self.limits.cores]

    def _choose_exclusive(
        self, peers: list[Worker], waiting: int, now: float
    ) -> tuple[Worker | None, bool]:
        """Like `_choose_shared`. Only calls that wait for I/O get more workers than cores."""
        computing = sum(w.is_computing and now - w.used_at < _LONG for w in peers if w.claims)
        free_cores = self.limits.cores - computing
        for worker in peers:
            is_idle = worker.is_ready and not (worker.claims or worker.calls)
            if free_cores > 0 and is_idle and worker.is_responsive and not self._is_full(worker):
                return worker, False
        return None, sum(not worker.is_ready for worker in peers) < min(free_cores, waiting)

    def _can_start(self, peers: list[Worker], now: float) -> bool:
        has_memory = sum(worker.memory for worker in self.workers) < self.limits.total / 2
        # One extra worker is always allowed, so that one stuck call cannot stop all others.
        limit = self.limits.cores + (_EXTRA_WORKERS if has_memory else 1)
        return len(peers) < limit and now >= self._paused_until

    def _is_full(self, worker: Worker) -> bool:
        # A worker that is too large after its set-up must still make progress.
        return worker.memory > self.limits.replace and bool(worker.imported)

    def _assign(self, worker: Worker, claim: Claim, now: float) -> None:
        del self.queues[claim.kind][claim]
        claim.worker = worker
        if not claim.is_released:
            worker.claims.add(claim)
        worker.unconfirmed.add(claim)
        worker.used_at = now
        worker.is_computing = True
        for call in claim.waiting:
            self._send(worker, call, now)
        claim.waiting.clear()
        if len(worker.unconfirmed) >= _WINDOW:
            self._ping(worker)

    def _send(self, worker: Worker, call: Call, now: float) -> None:
        call.sent_at = now
        call.claim.use.charge(call, call.target in worker.imported, now)
        worker.calls.add(call)
        self._actions.send(worker, call)

    def _ping(self, worker: Worker) -> None:
        if worker.lag is None and worker.is_ready:
            worker.lag = 0
            self._actions.ping(worker)

    # Supervision.

    def tick(self, now: float) -> None:
        """Apply the rules that depend on time or on memory."""
        # A stall of the node says nothing about a worker, whose pong may be waiting to be read.
        elapsed = min(now - self._ticked_at, 1.5 * TICK)
        self._ticked_at = now
        if sum(worker.memory for worker in self.workers) > self.limits.total:
            largest = max(self.workers, key=lambda worker: worker.memory)
            self._stop(largest, "memory", kill=bool(largest.calls))
        active = self._active(self.workers, now)
        for worker in [*self.workers]:
            if worker.lag is not None:
                worker.lag += elapsed
                worker.silence += elapsed
            self._ping(worker)
            self._charge(worker, now)
            if reason := self._reason_to_kill(worker, now):
                self._stop(worker, reason, kill=True)
            elif worker not in active and (reason := self._reason_to_stop(worker, now)):
                self._stop(worker, reason, kill=not worker.is_responsive)
        self._place(now)

    def _charge(self, worker: Worker, now: float) -> None:
        """Let the timeout of each attempt run only as fast as its share of the worker's GIL."""
        sharers = len({call.claim for call in worker.calls})
        is_contended = worker.is_contended or (worker.lag or 0) > _CONTENDED
        for call in worker.calls - worker.abandoned:
            rate = 1 / sharers if is_contended else 1
            call.claim.use.charge(call, rate if call.target in worker.imported else 0, now)
            call.claim.use.is_obstructed = sharers > 1 and not worker.is_responsive

    def _reason_to_kill(self, worker: Worker, now: float) -> str:
        if worker.memory > self.limits.kill and worker.imported:
            return "memory"
        starts = [call.sent_at for call in worker.calls if call.target not in worker.imported]
        if now - min(starts, default=now if worker.is_ready else worker.used_at) > _START_TIMEOUT:
            return "start_timeout"
        claims = {call.claim for call in worker.calls}
        # A single attempt may hold the GIL for as long as its timeout allows.
        if len(claims) == 1:
            return ""
        timeouts = (c.claim.use.timeout for c in worker.calls if c.target in worker.imported)
        patience = max(_MIN_PATIENCE, min([_MAX_PATIENCE, *timeouts])) + _TURN * len(worker.calls)
        return "unresponsive" if worker.silence > patience else ""

    def _reason_to_stop(self, worker: Worker, now: float) -> str:
        if len(worker.calls) > len(worker.abandoned) or not worker.is_ready:
            return ""
        if any(c.is_cleaning_up and now - c.abandoned_at < _CLEANUP for c in worker.abandoned):
            return ""
        if any(call.claim.is_released for call in _overdue(worker, now)):
            return "" if worker.claims and now - worker.used_at < _BETWEEN_CALLS else "overdue"
        if worker.claims or worker.calls:
            return ""
        return "memory" if self._is_full(worker) else "idle" if now - worker.used_at > _IDLE else ""

    def _stop(self, worker: Worker, reason: str, *, kill: bool) -> None:
        self.workers.remove(worker)
        self._actions.stop(worker, reason, kill=kill)


def _overdue(worker: Worker, now: float) -> list[Call]:
    return [call for call in worker.abandoned if now - call.abandoned_at > _GRACE]
