"""`Job.map` and `Job.map_chunks`, which use all cores when that is faster.

The first items run locally, one job each. If enough work remains, it is offloaded to workers. Long
calls are sent individually, and short calls in batches.
"""

from collections.abc import Callable, Generator, Iterable
from functools import partial
from time import monotonic, thread_time
from typing import Any, Final

from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.timers import Timer
from meshrt.process.multicore.cost_model import (
    MIN_SECONDS,
    SHORT_SECONDS,
    cost_estimate_of,
    is_blocked,
)
from meshrt.process.multicore.driver import can_use_workers, program_cores
from meshrt.process.multicore.pool import Batch, new_key
from meshrt.process.multicore.portable_functions import is_portable
from meshrt.system.crash.report import WorkerPanic, report
from meshrt.values import Err, Ok
from meshrt.values.collections.list import List
lazy from meshrt.process.multicore.serialization import NotPortable, decode, encode

# The target duration and the minimum duration of a batch, in seconds.
_BATCH: Final = 0.02
_MIN_BATCH: Final = 0.003

# The maximum local CPU time for serializing one batch, in seconds.
_SENDING: Final = 0.005

# The maximum number of calls in a batch until the serialization cost has been measured.
_FIRST_CALLS: Final = 500

# The number of chunks for `Job.map_chunks`. It is fixed, so that results do not depend on the
# number of cores.
_CHUNKS: Final = 64


def map_jobs(
    me: Process, items: Iterable[Any], function: Callable[..., Any]
) -> Generator[Any, Any, List]:
    """Run one job for each item, and return the results in order."""
    if not (is_portable(function) and can_use_workers()):
        return (yield from job.map_jobs(me, items, function))
    return (yield from _Mapping(me, list(items), function).run())


def map_chunks(me: Process, items: List, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Call `function` on chunks of `items`. Return `Ok(concatenated lists)` or the first `Err`."""
    size = -(-len(items) // _CHUNKS) or 1
    chunks = [items.drop(at).take(size) for at in range(0, len(items), size)]
    joined: list[Any] = []
    for outcome in (yield from map_jobs(me, chunks, function)):
        if isinstance(outcome, Err):
            return outcome
        joined += outcome._0
    return Ok(List.adopt(joined))


class _Mapping:
    """The state of one `Job.map` call.

    Attributes:
        next: The index of the first item that has not been started.
        batches: The batches in flight, in workers or in local fallback jobs, by first index.
        overrun_jobs: The local jobs that exceeded their time slice, with their item indices.
    """

    def __init__(self, me: Process, items: list[Any], function: Callable[..., Any]) -> None:
        self.me = me
        self.items = items
        self.function = function
        self.estimate = cost_estimate_of(function)
        self.cores = program_cores()
        self.outcomes: list[Any] = [None] * len(items)
        self.next = 0
        self.overrun_jobs: list[tuple[int, Process]] = []
        self.batches: dict[int, Batch] = {}
        self.key = new_key()

    def run(self) -> Generator[Any, Any, List]:
        """Process all items and return the results."""
        while self.next < len(self.items):
            if self.should_parallelize():
                yield from self.share()
            else:
                yield from self.do_some()
        for at, pid in self.overrun_jobs:
            self.outcomes[at] = yield from job.wait(self.me, pid)
        return List.adopt(self.outcomes)

    def should_parallelize(self) -> bool:
        """Return whether the remaining items should be offloaded."""
        return self.estimate.should_offload(self.cores, len(self.items) - self.next)

    def do_some(self) -> Generator[Any, Any]:
        """Run at most one batch's worth of items locally, and update the cost estimate.

        The estimate uses only CPU time. On a busy machine, a job may have made no progress when a
        timeout expires, and must not be mistaken for a short one.
        """
        estimate = self.estimate
        size = (
            min(int(_BATCH / estimate.local_seconds), job.MAX_CONCURRENT)
            if estimate.local_seconds
            else 1
        )
        first = self.next
        # The size at most doubles, because the first items may be cheaper than the rest.
        last = self.next = min(first + max(1, min(size, first)), len(self.items))
        started_at = thread_time()
        measured = last - first
        timer: Timer

        def measure() -> float:
            seconds = thread_time() - started_at
            estimate.local_seconds = seconds / measured
            return seconds

        def cut_short(_timer: Timer) -> None:
            """Withdraw the jobs that have not started, because their items may be expensive."""
            nonlocal measured, timer
            if jobs[0].start is not None:
                timer = scheduler.timers.start(monotonic() + _BATCH, cut_short)
            elif not estimate.is_local_only:
                while jobs[-1].start is not None:
                    jobs.pop().interrupt(KILLED)
                if first + len(jobs) < last:
                    self.next = first + len(jobs)
                    measured = sum(pid.alive and not is_blocked(pid) for pid in jobs) or len(jobs)

        jobs = [job.start(self.me, self.function, item) for item in self.items[first:last]]
        due = monotonic() + _BATCH
        timer = scheduler.timers.start(due, cut_short)
        try:
            for at, pid in enumerate(jobs, first):
                while True:
                    outcome = yield from job.wait(self.me, pid, int((due - monotonic()) * 1000))
                    if at >= self.next:
                        # The job was withdrawn.
                        break
                    if pid.role is None:
                        self.outcomes[at] = outcome
                        break
                    if is_blocked(pid) or (measure() >= _BATCH and self.should_parallelize()):
                        # Let the job continue concurrently with the next items.
                        self.overrun_jobs.append((at, pid))
                        break
                    due = monotonic() + _BATCH
        finally:
            scheduler.timers.cancel(timer)
            # The closure refers to itself and to all items.
            cut_short = None  # type: ignore[assignment]
        seconds = measure()
        if seconds > MIN_SECONDS:
            self.cores.missed += seconds

    def share(self) -> Generator[Any, Any]:
        """Submit batches while offloading pays, and wait for all of them."""
        try:
            function = encode(self.function)
        except NotPortable:
            self.estimate.is_local_only = True
            return
        scheduler.operations += 1
        try:
            while True:
                while (
                    len(self.batches) <= 3 * self.cores.count
                    and self.next < len(self.items)
                    and self.should_parallelize()
                ):
                    self.submit(function)
                    # Serializing a batch can be slow, so let other processes run.
                    yield self.me.yield_turn()
                if not self.batches:
                    return
                self.me.awaiting = self
                yield
        finally:
            scheduler.operations -= 1
            for batch in self.batches.values():
                self.cores.withdraw(batch)
            self.batches.clear()

    def submit(self, function: bytes) -> None:
        """Serialize and submit the next batch."""
        first, left = self.next, len(self.items) - self.next
        seconds = self.estimate.seconds
        # Batches shrink towards the end, so that all workers finish at about the same time.
        size = max(left // (2 * self.cores.count or 1), int(_MIN_BATCH / seconds), 1)
        most = int(_SENDING / self.estimate.sending) if self.estimate.sending else _FIRST_CALLS
        last = first + min(size, max(1, int(_BATCH / seconds)), max(1, most), left)
        started_at = thread_time()
        try:
            calls = encode([(item,) for item in self.items[first:last]])
        except NotPortable:
            self.estimate.is_local_only = True
            return
        sending = thread_time() - started_at
        deliver = partial(self.take, first, last, sending)
        is_short = seconds * (last - first) < SHORT_SECONDS
        batch = Batch(self.key, function, calls, deliver, is_short=is_short)
        self.next = last
        self.batches[first] = batch
        self.cores.submit(batch)

    def take(self, first: int, last: int, sending: float, reply: Any) -> None:
        """Handle the reply for the items from `first` up to, but excluding, `last`."""
        if reply is None or reply[1] is None:
            self.estimate.is_local_only |= reply is not None
            self.do_here(first, last)
            return
        seconds, outcomes = reply
        started_at = thread_time()
        self.outcomes[first:last] = [_result(outcome) for outcome in decode(outcomes)]
        calls = last - first
        self.estimate.record_remote_cost(
            seconds / calls, (sending + thread_time() - started_at) / calls
        )
        self.finish(first)

    def do_here(self, first: int, last: int) -> None:
        """Run a batch in local jobs instead of in a worker."""
        process = job.start(self.me, _MAP_LOCALLY, self.items[first:last], self.function)
        group = process.role
        assert isinstance(group, job.Job)

        def on_exit(_process: Process) -> None:
            result = group.outcome
            if isinstance(result, Ok):
                self.outcomes[first:last] = result._0
            else:
                self.outcomes[first:last] = [result] * (last - first)
            self.cores.done_here()
            self.finish(first)

        process.at_exit(on_exit)

    def finish(self, first: int) -> None:
        """Mark a batch as complete and resume the calling process."""
        self.batches.pop(first, None)
        self.me.resume(self, None)


_MAP_LOCALLY: Final = Suspending(job.map_jobs)


def _result(outcome: tuple[Any, ...]) -> Any:
    if len(outcome) == 1:
        return Ok(outcome[0])
    return Err(report(WorkerPanic(*outcome)))
