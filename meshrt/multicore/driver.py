"""The workers of a program: started when there is work for them, and asked by a Trio task each.

A worker that ends, because it was killed or the memory did not suffice, takes nothing with it: its
piece is done here. One that computes what nobody wants any more is killed, and another one takes
its place.
"""

from __future__ import annotations

import os
import sys
from collections import deque
from time import monotonic
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.multicore.pool import Batch, Pool
from meshrt.multicore.protocol import WorkerExited
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler

if TYPE_CHECKING:
    from meshrt.multicore.fork_server import ForkServer, Worker

# How long a worker may go on with what nobody wants, in seconds.
_GRACE: Final = 0.02

# Seconds without work after which a worker ends.
_IDLE: Final = 60.0

# After so many workers in a row that ended by themselves, before they had done anything, there are
# no more.
_MOST_FAILURES: Final = 3

# Jobs at a time.
_MANY: Final = 300


class Cores:
    """The workers of one run of a program, `count` at most. `jobs` counts those of the program that
    travel and have not ended; `missed` are the seconds for which this process has computed what
    workers could have."""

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
        self._timer: Any = None
        self._asked: dict[Batch, trio.CancelScope] = {}

    def job_ended(self, _job: object) -> None:
        """One of `jobs` has."""
        self.jobs -= 1
        if not self.jobs:
            self._is_probed = False

    def wants_probe(self) -> bool:
        """Whether a job is the first of very many, and should run here to show how long they take
        this time. Until a worker could tell, each of them would have been sent, or have got a task
        to wait in."""
        if self._is_probed or self.jobs < _MANY:
            return False
        self._is_probed = True
        return True

    def submit(self, batch: Batch) -> None:
        """Have a piece done; `piece.deliver` may be called before this returns."""
        self.pool.submit(batch, monotonic())
        if self._idle:
            self._idle.unpark()
        else:
            self._hire()
        self.look()

    def withdraw(self, batch: Batch) -> None:
        """Nobody wants the piece any more."""
        if not self.pool.withdraw(batch) and batch in self._asked:
            self._asked[batch].deadline = trio.current_time() + _GRACE

    def done_here(self) -> None:
        """What `deliver(None)` has asked for is done."""
        self.pool.done_here()
        self.look()

    def look(self) -> None:
        """Let this process do what is to be done here."""
        now = monotonic()
        while (batch := self.pool.take_here(now)) is not None:
            batch.deliver(None)
        if self._timer is not None:
            scheduler.timers.cancel(self._timer)
            self._timer = None
        due = self.pool.next_look()
        if due is not None:
            self._timer = scheduler.timers.start(due, lambda _timer: self.look())
            scheduler.wake()

    # Workers.

    def _hire(self) -> None:
        """Have workers."""
        if not self._serving and self.count:
            self._serving = self.pool.starting = True
            self.nursery.start_soon(self._serve, name="workers")

    async def _serve(self) -> None:
        """The task of all workers, until they have had nothing to do for long."""
        # Most programs have no work for workers.
        from meshrt.multicore.fork_server import ForkServer

        fork_server = None
        try:
            fork_server = ForkServer()
            await fork_server.load()
            self.pool.starting = False
            async with trio.open_nursery() as nursery:
                for _ in range(self.count):
                    nursery.start_soon(self._employ, fork_server, nursery, name="worker")
        except (WorkerExited, OSError):
            self._fail()
        finally:
            self._serving = self.pool.starting = False
            if fork_server is not None:
                fork_server.end()
        if self.pool.waiting:
            self._hire()
            scheduler.hooks.in_turn(self.look)

    def _fail(self) -> None:
        """Do without workers if they fail again and again."""
        self._failures += 1
        if self._failures >= _MOST_FAILURES:
            self.count = 0

    async def _employ(self, fork_server: ForkServer, nursery: trio.Nursery) -> None:
        """The task of one worker, which comes into being when there is a piece for it, and of those
        that take its place."""
        self.pool.workers += 1
        try:
            while self.count and (batch := await self._next()) is not None:
                try:
                    worker = fork_server.divide()
                except WorkerExited:
                    self._fail()
                    self._do_here(batch)
                    break
                try:
                    await self._supply(worker, batch)
                except WorkerExited as loss:
                    if not loss.wanted:
                        self._fail()
                finally:
                    worker.end()
        finally:
            self.pool.workers -= 1
        nursery.cancel_scope.cancel()

    async def _supply(self, worker: Worker, first: Batch) -> None:
        """Give it one piece after the other, until there has been none for long. Raises
        `WorkerExited`.

        `asked` are those that it has, one or two: it does the first."""
        asked = deque([first])
        try:
            await worker.ask(first)
            while True:
                if not asked:
                    batch = await self._next()
                    if batch is None:
                        return
                    asked.append(batch)
                    await worker.ask(batch)
                await self._ask_ahead(worker, asked)
                reply = await self._reply(worker, asked[0])
                batch = asked.popleft()
                self.pool.heard(monotonic())
                self._failures = 0
                try:
                    # First, or it would have to wait for what is made of the reply.
                    await self._ask_ahead(worker, asked)
                finally:
                    if not batch.abandoned:
                        self._deliver(batch, reply)
        finally:
            if asked:
                batch = asked.popleft()
                self.pool.restore_skipped(asked)
                if not batch.abandoned:
                    self._do_here(batch)

    async def _ask_ahead(self, worker: Worker, asked: deque[Batch]) -> None:
        """Send the next piece, if there is one for this worker. It gets a second one when the first
        is soon done and there are enough for all: it need not wait then when this process is
        busy."""
        if not asked or (len(asked) == 1 and asked[0].brief and self.pool.has_plenty):
            batch = self.pool.take(monotonic())
            if batch is not None:
                asked.append(batch)
                await worker.ask(batch)

    async def _next(self) -> Batch | None:
        """The next piece for a worker that is free; None if nobody has had one for long."""
        while (batch := self.pool.take(monotonic())) is None:
            with trio.move_on_after(_IDLE) as scope:
                await self._idle.park()
            if scope.cancelled_caught and not self._asked:
                return None
        return batch

    async def _reply(self, worker: Worker, batch: Batch) -> Any:
        """What a worker replies to a piece. Raises `WorkerExited`, also when nobody wants the piece
        any more."""
        with trio.CancelScope() as scope:
            self._asked[batch] = scope
            if batch.abandoned:
                scope.deadline = trio.current_time() + _GRACE
            try:
                return await worker.reply()
            finally:
                del self._asked[batch]
        raise WorkerExited(wanted=True)

    def _deliver(self, batch: Batch, reply: Any) -> None:
        if reply[1] is None:
            self._do_here(batch, reply)
        else:
            scheduler.hooks.in_turn(batch.deliver, reply)

    def _do_here(self, batch: Batch, reply: object = None) -> None:
        self.pool.here += 1
        scheduler.hooks.in_turn(batch.deliver, reply)


_cores: RunLocal[Cores] = RunLocal()


def program_cores() -> Cores:
    """The workers of the program that runs."""
    if _cores.value is None:
        _cores.value = Cores(available())
    return _cores.value


def available() -> int:
    """How many workers this machine has cores for; 0 where there is to be none."""
    wanted = os.environ.get("MESH_CORES", "")
    if wanted.isdecimal():
        count = int(wanted)
    elif hasattr(os, "sched_getaffinity"):
        count = min(len(os.sched_getaffinity(0)), _quota())
    else:
        count = os.cpu_count() or 1
    return count if count > 1 and os.name == "posix" else 0


def _quota() -> int:
    """How many cores the control group of this process may use, as containers are limited."""
    try:
        with open("/sys/fs/cgroup/cpu.max") as file:
            quota, period = file.read().split()
        return max(1, round(int(quota) / int(period)))
    except (OSError, ValueError):
        return sys.maxsize
