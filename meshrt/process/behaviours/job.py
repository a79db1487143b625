"""Jobs: functions that run in their own process while the owner can await the result.

A job stores its outcome in a slot instead of sending it, so a result cannot be confused with a
message. If a job crashes, its owner gets an `Err` and no other process is affected. When the owner
exits, its jobs are killed.
"""

from collections import deque
from collections.abc import Callable, Generator, Iterable, Iterator
from itertools import islice
from time import monotonic
from typing import Any, Final

from meshrt.process.core.instrument import INSTRUMENTS
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import begin_work, end_work, is_quiescent, when_quiescent
from meshrt.process.core.reason import KILLED, PROGRAM_END, ExitSignal, Reason
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.system_messages import exit_message
from meshrt.values import Err, Ok
from meshrt.values.collections.list import List
from meshrt.values.preemption_marks import preemptible_in_callback

MAX_CONCURRENT: Final = 1000
"""The jobs of one `Job.map` that run at once.

Limit (processes, jobs): The next item starts when the job of the earliest outstanding item has
finished.
"""

_OWNER: Final = 0

STEPS: Final[dict[Process, Any]] = per_run({})
"""The `running_step.RUNNING_STEPS`. A job keeps the entry that its owner had at its start."""

NEEDS_IDS: Final[set[Process]] = per_run(set())
"""The processes that need an `id:` to change an entity, because their work can be repeated."""


def require_ids(process: Process) -> None:
    """Add a process and its future jobs to `NEEDS_IDS`."""
    NEEDS_IDS.add(process)
    process.at_exit(NEEDS_IDS.discard)


class Job(Pid):
    """The role of a process that runs a job.

    It implements `Pid` so that it can monitor the owner. `outcome` is None until the job finishes.
    """

    __slots__ = ("outcome", "owner", "process")

    outcome: Any
    process: Process | None

    def __init__(self, owner: Process) -> None:
        self.owner = owner
        self.outcome = None
        self.process = None

    def __str__(self) -> str:
        return str(self.process)

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """Convert a trapped exit signal to a message."""
        return exit_message(sender, reason)

    def down(self, ref: int, target: Pid, reason: Reason) -> None:
        if self.process is not None:
            self.process.interrupt(KILLED)

    def on_exit(self, process: Process) -> None:
        """Record the outcome when the job's process exits, and wake the owner if it is waiting."""
        reason = process.exit_reason
        assert reason is not None
        self.process = None
        if STEPS:
            STEPS.pop(process, None)
        if self.outcome is None:
            self.outcome = Err(reason.text)
        self.owner.demonitor(_OWNER, self)
        self.owner.resume(self, None)
        if is_quiescent(process):
            end_work(self.owner)
        else:
            when_quiescent(process, lambda _process: end_work(self.owner))


def start(owner: Process, function: Callable[..., Any], *arguments: Any) -> Process:
    """Start a job that calls a function value on behalf of `owner`, and return its pid."""
    for instrument in INSTRUMENTS:
        function, arguments = instrument.job_started(owner, (function, arguments))
    job = Job(owner)
    process = job.process = spawn(_run, job, function, arguments)
    if scheduler.exiting:
        # An owner that still runs, such as a terminate clause, needs the result.
        process.pending_exit = owner.pending_exit
    process.role = job
    if owner in STEPS:
        STEPS[process] = STEPS[owner]
    if owner in NEEDS_IDS:
        require_ids(process)
    process.at_exit(job.on_exit)
    begin_work(owner)
    owner.monitor(_OWNER, job)
    return process


def detach_jobs(owner: Process) -> None:
    """Let the running jobs of `owner` continue after it has exited."""
    for watcher in owner.watchers:
        if isinstance(watcher, Job):
            owner.demonitor(_OWNER, watcher)


def owners(process: Process | None) -> Iterator[Process]:
    """Yield the process that started the running `process` as a job, then its owner, and so on.

    Yields nothing if `process` is not a job. An owner may have just exited, in which case its jobs
    are about to be killed and the remaining owners may be missing.
    """
    while isinstance(job := getattr(process, "role", None), Job):
        process = job.owner
        yield process


@preemptible_in_callback
def _run(
    me: Process, job: Job, function: Callable[..., Any], arguments: tuple[Any, ...]
) -> Generator[Any, Any]:
    if function.__class__ is Suspending:
        result = yield from function.generator(me, *arguments)
    else:
        result = function(*arguments)
    job.outcome = Ok(result)


def wait(me: Process, pid: Pid, ms: int | None = None) -> Generator[Any, Any, Any]:
    """Wait for the job `pid` and return `Ok(value)` or `Err(reason)`.

    The outcome can be retrieved only once. Returns `Err("timeout")` after `ms` milliseconds, unless
    `ms` is None. If the program's shutdown has stopped the job, `me` stops too, unless it has a
    terminate clause.
    """
    job = pid.role if isinstance(pid, Process) else None
    if not isinstance(job, Job):
        return Err("noproc")
    if job.owner is not me:
        return Err("not owner")
    if job.outcome is None:
        timer = None
        if ms is not None:
            due = monotonic() + max(ms, 0) / 1000
            timer = scheduler.timers.start(due, lambda _timer: me.resume(job, None), awaited=True)
        me.awaiting = job
        try:
            yield
        finally:
            if timer is not None:
                scheduler.timers.cancel(timer)
        if job.outcome is None:
            return Err("timeout")
    assert isinstance(pid, Process)
    pid.role = None
    if pid.exit_reason is PROGRAM_END and me.on_terminate is None:
        # The shutdown is not a failure of the job, so the owner must not act on an `Err`.
        raise ExitSignal(PROGRAM_END)
    return job.outcome


def map_jobs(
    me: Process, items: Iterable[Any], function: Callable[..., Any]
) -> Generator[Any, Any, List]:
    """Run a job for each item, `MAX_CONCURRENT` at a time, and return the outcomes in order."""
    left = iter(items)
    running = deque(start(me, function, item) for item in islice(left, MAX_CONCURRENT))
    outcomes: list[Any] = []
    while running:
        outcomes.append((yield from wait(me, running.popleft())))
        running.extend(start(me, function, item) for item in islice(left, 1))
    return List.adopt(outcomes)
