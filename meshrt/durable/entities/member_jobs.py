"""Jobs that outlast stalls and outages, until another member may take them over.

`rules.standing` has the rules. The jobs of `lease_driver` stop earlier.
"""

import time
from typing import Any, Final, NamedTuple

from meshrt.durable.entities.driver import Driver
from meshrt.durable.entities.lease_driver import LOST, is_certain
from meshrt.durable.entities.runtime import current_driver
from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer

_EVICTED: Final = "was evicted from the store"
_CUT_OFF: Final = "could reach neither the store nor all of its peers"


class Loss(NamedTuple):
    """The event at which a member has killed its jobs.

    Attributes:
        cause: A sentence without its subject, which is the node.
        committed_at, at: The monotonic times of the member's last commit, and of the event.
        is_stall: Whether the node itself did not run, which a job may have caused.
    """

    cause: str
    committed_at: float
    at: float
    is_stall: bool


LOSSES: Final[dict[int, Loss]] = per_run({})
"""The last loss of each member id that this program has had."""


class _Jobs:
    """The running jobs of the member that `driver` has now."""

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.member = driver.membership.me.id
        self._standing = driver.host.standing
        self._processes: dict[Process, None] = {}
        self._check()

    def add(self, process: Process) -> None:
        self._processes[process] = None
        process.at_exit(self._processes.pop)

    def _check(self, _timer: Timer | None = None) -> None:
        driver = self.driver
        now = time.monotonic()
        committed_at = driver.writer.confirmed_at
        due = committed_at + driver.settings.disconnected_lease
        if driver.membership.me.id != self.member:
            return
        if driver.store_conflict:
            self.kill("uses another store than its peers")
        if now >= due:
            # This continues without jobs, because their results may be uncommitted.
            due = now + driver.settings.heartbeat
            driver.host.inquire(now)
            driver.synchronize()
            self._standing.count_inquiry(committed_at, now)
            if now < (deadline := self._standing.deadline(committed_at)):
                due = min(due, deadline)
            else:
                self.kill(_EVICTED if self._standing.is_evicted(committed_at) else _CUT_OFF)
        scheduler.timers.start(due, self._check)

    def kill(self, cause: str) -> None:
        now = time.monotonic()
        committed_at = self.driver.writer.committed_at
        if is_stall := self._standing.has_stalled(committed_at, now):
            cause = f"stalled for {now - committed_at:.0f} s, and {cause}"
        LOSSES[self.member] = Loss(cause, committed_at, now, is_stall)
        for process in self._processes:
            process.interrupt(LOST)


_jobs: Final[RunLocal[_Jobs]] = RunLocal()


def _on_fenced() -> None:
    jobs = _jobs.value
    if jobs is not None and jobs.driver.membership.me.id != jobs.member:
        _jobs.value = None
        jobs.kill("has stopped" if jobs.driver.is_stopped else _EVICTED)


def start_until_evicted(me: Process, member: int, *call: Any) -> Process | None:
    """Start a job of `me` with a function and its arguments, or return None if that is unsafe.

    `member` is the id that this program must still have in the store. Unless the node stalls, the
    job exits with `LOST` within 4/5 of a lease after a peer has seen that member's eviction.
    `LOSSES` then has the cause. A drain does not kill the job.
    """
    if not is_certain(member):
        return None
    if _jobs.value is None:
        _jobs.value = _Jobs(current_driver())
        if _on_fenced not in (listeners := _jobs.value.driver.host.on_fenced):
            listeners.append(_on_fenced)
    process = job.start(me, *call)
    _jobs.value.add(process)
    return process
