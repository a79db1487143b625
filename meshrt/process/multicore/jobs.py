"""`Job.async` for portable functions, which run in a worker when that is faster.

Offloading is transparent. A job is still a local process, which waits for its worker. Killing the
job stops the worker, and a panic in the worker is reported locally.
"""

from collections.abc import Callable, Generator
from time import thread_time
from typing import Any, Final

from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.multicore.cost_model import (
    MIN_SECONDS,
    SHORT_SECONDS,
    CostEstimate,
    cost_estimate_of,
)
from meshrt.process.multicore.driver import Cores, can_use_workers, program_cores
from meshrt.process.multicore.pool import Batch, new_key
from meshrt.process.multicore.portable_functions import is_portable
from meshrt.system.crash.report import WorkerPanic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.multicore.serialization import NotPortable, decode, encode

# The interval at which a job that has not started checks the cost estimate, in milliseconds.
_POLL_MS: Final = 5


def start(owner: Process, function: Callable[..., Any]) -> Process:
    """Start a job for `owner` that calls `function`, and return its pid."""
    if not is_portable(function) or cost_estimate_of(function).should_skip_model():
        return job.start(owner, function)
    if not can_use_workers():
        return job.start(owner, function)
    cores = program_cores()
    cores.jobs += 1
    process = job.start(owner, _RUN_JOB, cores, function)
    process.at_exit(cores.on_job_exit)
    return process


@preemptible_in_callback
def _run(me: Process, cores: Cores, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Run a job with a portable function, either in a worker or locally."""
    estimate = cost_estimate_of(function)
    if estimate.should_skip_model():
        # Measurements since the job was started show that it is short.
        return (yield from call(me, function))
    # A job cannot move once it has started, so wait until the cost is known. One time slice of the
    # running job says little, especially on a busy machine.
    while estimate.is_growing and not cores.has_burst and not _should_offload(cores, estimate):
        yield from me.sleep(_POLL_MS)
    is_offloaded = _should_offload(cores, estimate) and not cores.wants_probe()
    if is_offloaded:
        outcome = yield from _run_in_worker(me, cores, estimate, function)
        if outcome is not None:
            if len(outcome) == 1:
                return outcome[0]
            raise WorkerPanic(*outcome)
    estimate.started_at = started_at = thread_time()
    estimate.timed = me
    try:
        return (yield from call(me, function))
    finally:
        seconds = thread_time() - started_at
        estimate.note(seconds)
        estimate.started_at = estimate.timed = None
        if seconds > MIN_SECONDS:
            cores.missed += seconds
        if is_offloaded:
            cores.done_here()


_RUN_JOB: Final = Suspending(_run)


def _should_offload(cores: Cores, estimate: CostEstimate) -> bool:
    """Return whether it pays to offload a single job."""
    return estimate.seconds > MIN_SECONDS and estimate.should_offload(cores, cores.jobs)


class _Reply:
    """The pending reply to a batch that a process waits for."""

    __slots__ = ("estimate", "has_arrived", "value", "waiter")

    def __init__(self, waiter: Process, estimate: CostEstimate) -> None:
        self.waiter = waiter
        self.estimate = estimate
        self.value: Any = None
        self.has_arrived = False

    def deliver(self, reply: Any) -> None:
        """Store a worker's reply or a request to run locally, and resume the waiting process."""
        self.value = reply
        self.has_arrived = True
        if self.is_outcome:
            # Update the estimate now, because thousands of jobs may run before the waiting process.
            self.estimate.record_remote_cost(reply[0], self.estimate.sending)
        self.waiter.resume(self, None)

    @property
    def is_outcome(self) -> bool:
        """Whether a worker has completed the call."""
        return self.value is not None and self.value[1] is not None


def _run_in_worker(
    me: Process, cores: Cores, estimate: CostEstimate, function: Callable[..., Any]
) -> Generator[Any, Any, tuple[Any, ...] | None]:
    """Run `function` in a worker and return the outcome.

    Returns None if it must run locally instead. The caller must then call `done_here` afterwards.
    """
    started_at = thread_time()
    reply = _Reply(me, estimate)
    try:
        payloads = encode(function), encode([()])
        batch = Batch(
            new_key(), *payloads, reply.deliver, is_short=estimate.seconds < SHORT_SECONDS
        )
    except NotPortable:
        estimate.is_local_only = True
        cores.pool.local_batches += 1
        return None
    sending = thread_time() - started_at
    scheduler.operations += 1
    try:
        cores.submit(batch)
        while not reply.has_arrived:
            me.awaiting = reply
            yield
    except ExitSignal:
        if not reply.has_arrived:
            cores.withdraw(batch)
        elif not reply.is_outcome:
            cores.done_here()
        raise
    finally:
        scheduler.operations -= 1
    if not reply.is_outcome:
        estimate.is_local_only |= reply.value is not None
        return None
    seconds, outcomes = reply.value
    started_at = thread_time()
    outcome: tuple[Any, ...] = decode(outcomes)[0]
    estimate.record_remote_cost(seconds, sending + thread_time() - started_at)
    return outcome
