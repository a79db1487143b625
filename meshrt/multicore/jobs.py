"""`Job.async` for portable functions, which run in a worker when that is faster.

Offloading is transparent. A job is still a local process, which waits for its worker. Killing the
job stops the worker, and a panic in the worker is reported locally.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from time import thread_time
from typing import Any, Final

from meshrt.crash.report import WorkerPanic
from meshrt.multicore.cost_model import BRIEF, MIN_SECONDS, CostEstimate, cost_estimate_of
from meshrt.multicore.driver import Cores, program_cores
from meshrt.multicore.pool import Batch, new_key
from meshrt.multicore.portable_functions import is_portable
from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback

# The interval at which a job that has not started checks the cost estimate, in milliseconds.
_POLL_MS: Final = 5


def start(owner: Process, function: Callable[..., Any]) -> Process:
    """Start a job for `owner` that calls `function`, and return its pid."""
    if not is_portable(function) or cost_estimate_of(function).is_brief():
        return job.start(owner, function)
    cores = program_cores()
    if not cores.count:
        return job.start(owner, function)
    cores.jobs += 1
    process = job.start(owner, _ONE, cores, function)
    process.at_exit(cores.job_ended)
    return process


@preemptible_in_callback
def _run(me: Process, cores: Cores, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Run a job with a portable function, either in a worker or locally."""
    estimate = cost_estimate_of(function)
    if estimate.is_brief():
        # Measurements since the job was started show that it is short.
        return (yield from call(me, function))
    # A job cannot move once it has started, so wait until the cost is known. One time slice of the
    # running job says little, especially on a busy machine.
    while estimate.is_growing and not cores.has_burst and not _pays(cores, estimate):
        yield from me.sleep(_POLL_MS)
    is_offloaded = _pays(cores, estimate) and not cores.wants_probe()
    if is_offloaded:
        outcome = yield from _ask(me, cores, estimate, function)
        if outcome is not None:
            if len(outcome) == 1:
                return outcome[0]
            raise WorkerPanic(*outcome)
    estimate.began = started_at = thread_time()
    estimate.timed = me
    try:
        return (yield from call(me, function))
    finally:
        seconds = thread_time() - started_at
        estimate.note(seconds)
        estimate.began = estimate.timed = None
        if seconds > MIN_SECONDS:
            cores.missed += seconds
        if is_offloaded:
            cores.done_here()


_ONE: Final = Suspending(_run)


def _pays(cores: Cores, estimate: CostEstimate) -> bool:
    """Return whether it pays to offload a single job."""
    return estimate.seconds > MIN_SECONDS and estimate.should_offload(cores, cores.jobs)


class _Reply:
    """The pending reply to a batch that a process waits for."""

    __slots__ = ("has_come", "known", "value", "waiter")

    def __init__(self, waiter: Process, estimate: CostEstimate) -> None:
        self.waiter = waiter
        self.known = estimate
        self.value: Any = None
        self.has_come = False

    def deliver(self, reply: Any) -> None:
        """Store a worker's reply or a request to run locally, and resume the waiting process."""
        self.value = reply
        self.has_come = True
        if self.is_outcome:
            # Update the estimate now, because thousands of jobs may run before the waiting process.
            self.known.learn(reply[0], self.known.sending)
        self.waiter.answer(self, None)

    @property
    def is_outcome(self) -> bool:
        """Whether a worker has completed the call."""
        return self.value is not None and self.value[1] is not None


def _ask(
    me: Process, cores: Cores, estimate: CostEstimate, function: Callable[..., Any]
) -> Generator[Any, Any, tuple[Any, ...] | None]:
    """Run `function` in a worker and return the outcome.

    Returns None if it must run locally instead. The caller must then call `done_here` afterwards.
    """
    from meshrt.multicore.serialization import NotPortable, decode, encode

    started_at = thread_time()
    reply = _Reply(me, estimate)
    try:
        payloads = encode(function), encode([()])
        batch = Batch(new_key(), *payloads, reply.deliver, is_short=estimate.seconds < BRIEF)
    except NotPortable:
        estimate.stays = True
        cores.pool.here += 1
        return None
    sending = thread_time() - started_at
    scheduler.operations += 1
    try:
        cores.submit(batch)
        while not reply.has_come:
            me.awaiting = reply
            yield
    except ExitSignal:
        if not reply.has_come:
            cores.withdraw(batch)
        elif not reply.is_outcome:
            cores.done_here()
        raise
    finally:
        scheduler.operations -= 1
    if not reply.is_outcome:
        estimate.stays |= reply.value is not None
        return None
    seconds, outcomes = reply.value
    started_at = thread_time()
    outcome: tuple[Any, ...] = decode(outcomes)[0]
    estimate.learn(seconds, sending + thread_time() - started_at)
    return outcome
