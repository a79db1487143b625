"""The worker driver, which starts workers on demand and serves each from a Trio task.

If a worker dies, for example because it is killed or runs out of memory, its batch runs locally, so
no work is lost. A worker that is computing a cancelled batch is killed and replaced.
"""

import sys
from collections import deque
from math import inf
from time import monotonic
from typing import Any, Final

import trio

from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.multicore.pool import Batch, Pool
from meshrt.process.multicore.protocol import WorkerExited
from meshrt.system.cores import usable_cores
from meshrt.system.descriptors import is_exhausted
from meshrt.system.os_processes import WORKER_LISTS
from meshrt.system.wall_clock import wall_clock
lazy from meshrt.process.multicore.fork_server import ForkServer, Worker

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = (
    "meshrt.process.multicore.fork_server",
    "meshrt.process.multicore.serialization",
)

# The time for which a worker may continue with a cancelled batch, in seconds.
_GRACE: Final = 0.02

# The idle timeout after which workers exit, in seconds.
_IDLE: Final = 60.0

_MAX_FAILURES: Final = 3
"""The OS processes for CPU-bound jobs that fail in a row without completing any work.

Limit (processes, failures): All later jobs run in the main OS process.
"""

# The delay before workers are started again after a lack of file descriptors, in seconds.
_RETRY: Final = 1.0

# The number of concurrent jobs that counts as a burst.
_BURST: Final = 300


class Cores:
    """The workers of one program run.

    Attributes:
        count: The maximum number of workers.
        jobs: The number of portable jobs that have not finished.
        missed: The local CPU time spent on work that workers could have done, in seconds.
    """

    def __init__(self, count: int) -> None:
        self.count = count
        self.jobs = 0
        self.missed = 0.0
        self.pool = Pool()
        self.nursery = scheduler.nursery
        self._is_probed = False
        self._serving = False
        self._idle = trio.lowlevel.ParkingLot()
        self._failures = 0
        self._retry_at = -inf
        self._timer: Any = None
        self._cancel_scopes: dict[Batch, trio.CancelScope] = {}

    def on_job_exit(self, _job: object) -> None:
        """Record that a portable job has finished."""
        self.jobs -= 1
        if not self.jobs:
            self._is_probed = False

    @property
    def has_burst(self) -> bool:
        """Whether hundreds of jobs are unfinished."""
        return self.jobs >= _BURST

    def wants_probe(self) -> bool:
        """Return whether this job should run locally to measure the cost of a burst.

        This is true once per burst. Without the measurement, every job would be serialized or given
        a waiting task before the first worker could reply.
        """
        if self._is_probed or not self.has_burst:
            return False
        self._is_probed = True
        return True

    def submit(self, batch: Batch) -> None:
        """Queue a batch. `batch.deliver` may be called before this returns."""
        self.pool.submit(batch, monotonic())
        if self._idle:
            self._idle.unpark()
        else:
            self._start_workers()
        self.run_due_batches()

    def withdraw(self, batch: Batch) -> None:
        """Cancel a batch. If a worker is running it, that worker is killed after a grace period."""
        if not self.pool.withdraw(batch) and batch in self._cancel_scopes:
            self._cancel_scopes[batch].deadline = trio.current_time() + _GRACE

    def done_here(self) -> None:
        """Record the completion of a batch that `deliver` returned for local execution."""
        self.pool.done_here()
        self.run_due_batches()

    def run_due_batches(self) -> None:
        """Start the batches that are due to run locally, and schedule the next check."""
        now = monotonic()
        while (batch := self.pool.take_here(now)) is not None:
            batch.deliver(None)
        if self._timer is not None:
            scheduler.timers.cancel(self._timer)
            self._timer = None
        due = self.pool.next_check()
        if due is not None:
            self._timer = scheduler.timers.start(due, lambda _timer: self.run_due_batches())
            scheduler.wake()

    # Workers.

    def _start_workers(self) -> None:
        """Start the task that runs the workers, unless it is running or workers are disabled."""
        if not self._serving and self.count:
            self._serving = self.pool.starting = True
            self.nursery.start_soon(self._serve, name="workers")

    async def _serve(self) -> None:
        """Run the fork server and the worker tasks until the idle timeout expires."""
        fork_server = None
        try:
            if self._retry_at > trio.current_time():
                await trio.sleep_until(self._retry_at)
            fork_server = ForkServer()
            WORKER_LISTS.append(fork_server.describe_workers)
            await fork_server.load()
            self.pool.starting = False
            async with trio.open_nursery() as nursery:
                for _ in range(self.count):
                    nursery.start_soon(self._run_worker, fork_server, nursery, name="worker")
        except (WorkerExited, OSError) as error:
            self._fail(error)
        finally:
            self._serving = self.pool.starting = False
            if fork_server is not None:
                WORKER_LISTS.remove(fork_server.describe_workers)
                fork_server.end()
        if self.pool.waiting:
            self._start_workers()
            scheduler.hooks.in_turn(self.run_due_batches)

    def _fail(self, error: Exception) -> None:
        """Count a worker failure, and disable offloading after repeated failures.

        A lack of file descriptors is temporary, so it only delays the next start.
        """
        if is_exhausted(error):
            self._retry_at = trio.current_time() + _RETRY
            return
        self._failures += 1
        if self._failures >= _MAX_FAILURES:
            self.count = 0

    async def _run_worker(self, fork_server: ForkServer, nursery: trio.Nursery) -> None:
        """Serve one worker slot: fork a worker when a batch arrives, and replace it if it exits."""
        self.pool.workers += 1
        try:
            while self.count and (batch := await self._next()) is not None:
                try:
                    worker = Worker(fork_server.fork())
                except (WorkerExited, OSError) as error:
                    # A worker's sockets cannot be created without free file descriptors.
                    self._fail(error)
                    self._do_here(batch)
                    break
                try:
                    await self._supply(worker, batch)
                except WorkerExited as loss:
                    if not loss.is_intentional:
                        self._fail(loss)
                finally:
                    worker.connection.close()
        finally:
            self.pool.workers -= 1
        nursery.cancel_scope.cancel()

    async def _supply(self, worker: Worker, first: Batch) -> None:
        """Send batches to a worker until the idle timeout expires. Raises `WorkerExited`.

        `in_flight` holds the one or two batches that the worker has. It is running the first.
        """
        in_flight = deque([first])
        try:
            await worker.send_batch(first)
            while True:
                if not in_flight:
                    batch = await self._next()
                    if batch is None:
                        return
                    in_flight.append(batch)
                    await worker.send_batch(batch)
                await self._send_ahead(worker, in_flight)
                reply = await self._reply(worker, in_flight[0])
                batch = in_flight.popleft()
                self.pool.record_completion(monotonic())
                self._failures = 0
                try:
                    # Refill the worker first, so that it is not idle while the reply is decoded.
                    await self._send_ahead(worker, in_flight)
                finally:
                    if not batch.abandoned:
                        self._deliver(batch, reply)
                    batch.clear()
                    del reply
        finally:
            if in_flight:
                batch = in_flight.popleft()
                self.pool.restore_skipped(in_flight)
                if not batch.abandoned:
                    self._do_here(batch)

    async def _send_ahead(self, worker: Worker, in_flight: deque[Batch]) -> None:
        """Send the next batch, if this worker should get one.

        A second batch is pipelined if the first is short and the queue has enough for all workers.
        The worker then stays busy even when this OS process is slow to respond.
        """
        if not in_flight or (
            len(in_flight) == 1 and in_flight[0].is_short and self.pool.has_plenty
        ):
            batch = self.pool.take(monotonic())
            if batch is not None:
                in_flight.append(batch)
                await worker.send_batch(batch)

    async def _next(self) -> Batch | None:
        """Wait for the next batch. Return None if all workers have reached the idle timeout."""
        while (batch := self.pool.take(monotonic())) is None:
            with trio.move_on_after(_IDLE) as scope:
                await self._idle.park()
            if scope.cancelled_caught and not self._cancel_scopes:
                return None
        return batch

    async def _reply(self, worker: Worker, batch: Batch) -> Any:
        """Return a worker's reply to `batch`.

        Raises `WorkerExited` if the worker dies, or if the batch is cancelled and its grace period
        expires.
        """
        with trio.CancelScope() as scope:
            self._cancel_scopes[batch] = scope
            if batch.abandoned:
                scope.deadline = trio.current_time() + _GRACE
            try:
                return await worker.connection.receive()
            finally:
                del self._cancel_scopes[batch]
        raise WorkerExited(is_intentional=True)

    def _deliver(self, batch: Batch, reply: Any) -> None:
        if reply[1] is None:
            self._do_here(batch, reply)
        else:
            scheduler.hooks.in_turn(batch.deliver, reply)

    def _do_here(self, batch: Batch, reply: object = None) -> None:
        self.pool.local_batches += 1
        scheduler.hooks.in_turn(batch.deliver, reply)


_cores: RunLocal[Cores] = RunLocal()


def program_cores() -> Cores:
    """Return the workers of the running program, creating the object on first use."""
    if _cores.value is None:
        _cores.value = Cores(available())
    return _cores.value


def can_use_workers() -> bool:
    """Return whether the program has workers, and they see the same time as this OS process."""
    return bool(program_cores().count) and not wall_clock.is_stopped


def available() -> int:
    """Return the number of workers to use on this machine, or 0 to disable offloading."""
    count = usable_cores()
    return count if count > 1 and sys.platform != "win32" else 0
