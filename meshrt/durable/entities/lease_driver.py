"""The driver of leases, which runs each body for as long as its lease is certain.

Killing a body does not stop a call that it has made in a thread. A body therefore counts as running
until it is quiescent (`meshrt.process.core.quiescence`).
"""

import time
from collections.abc import Callable, Generator, Iterator
from functools import partial
from heapq import nsmallest
from typing import Any, Final

from meshrt.durable.entities.driver import Driver
from meshrt.durable.entities.rules.instrument import INSTRUMENTS, EntityInstrument
from meshrt.durable.entities.rules.leases import Leases, LeaseStatus
from meshrt.durable.entities.rules.turn import encode_name
from meshrt.durable.entities.runtime import current_driver
from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import await_quiescence, is_quiescent, when_quiescent
from meshrt.process.core.reason import Reason
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.process.core.trio_call import quiescence_of
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.runtime_metrics import LEASE_WAITERS, LEASES_HELD, Sample, collector
from meshrt.system import log
from meshrt.values import Err, Variant
from meshrt.values.panic import Panic

LOST: Final = Reason("killed", "lost")
"""The exit reason of a job that was killed by a drain, or because the membership was in doubt."""

# The time after the exit of a body at which its unfinished work is logged, in seconds.
_LOG_DELAY: Final = 1.0


class _Contender:
    """One call of `hold` by `process`.

    Attributes:
        since: The monotonic time of the call, and later that of the grant.
        body: The process that runs under the lease, once it has started.
    """

    def __init__(self, process: Process) -> None:
        self.process = process
        self.since = time.monotonic()
        self.body: Process | None = None


class _Watchdog:
    """The leases of `driver`, and the processes that may run only while its membership is certain.

    Attributes:
        bodies: Those processes until they are quiescent, each with the name of its lease or None.
        spared: The bodies that a drain does not kill.
    """

    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.leases = Leases[_Contender](driver.host)
        self.bodies: dict[Process, str | None] = {}
        self.spared: set[Process] = set()
        self._timer: Timer | None = None
        driver.host.on_snapshot.append(self._grant)
        driver.host.on_failure.append(self._refuse)
        driver.host.on_fenced.append(self._check)
        driver.after_step.append(self._check)
        driver.before_drain.append(self._drain)

    def _may_run(self, *, is_spared: bool = False) -> bool:
        driver = self.driver
        is_confirmed = time.monotonic() < self.leases.expiry(driver.writer.confirmed_at)
        is_stopping = driver.is_draining and not is_spared
        return is_confirmed and not (is_stopping or driver.host.store_conflict)

    def is_certain(self, member: int, *, is_spared: bool) -> bool:
        """Return whether a job may start for `member`."""
        return member == self.driver.membership.me.id and self._may_run(is_spared=is_spared)

    def _grant(self) -> None:
        host = self.driver.host
        if host.store_conflict:
            self._refuse(host.store_conflict)
        for contender, token in self.leases.advance(time.monotonic(), self._may_run()):
            contender.since = time.monotonic()
            contender.process.resume(contender, (host.membership.me.id, token))

    def _refuse(self, text: str) -> None:
        for contender in self.leases.waiters():
            contender.process.resume(contender, text)

    def start(
        self,
        me: Process,
        member: int,
        name: str | None,
        title: str,
        *call: Any,
        is_spared: bool = False,
    ) -> Process | None:
        """Start a job of `me` with a function and its arguments, unless `member` is in doubt.

        `name` is the name of the lease, and `title` describes the lease or the work in the log.
        """
        if not self.is_certain(member, is_spared=is_spared):
            return None
        body = job.start(me, *call)
        self.bodies[body] = name
        if is_spared:
            self.spared.add(body)
            body.at_exit(self.spared.remove)
        when_quiescent(body, self.bodies.pop)
        body.at_exit(partial(_log_delay, title))
        self._check()
        return body

    def _check(self, timer: Timer | None = None) -> None:
        """Kill the bodies if they must stop. Otherwise check again when they would expire."""
        if timer is not None:
            self._timer = None
        if not self._may_run():
            for body in self.bodies:
                if not self._may_run(is_spared=body in self.spared):
                    body.interrupt(LOST)
        if self.bodies and self._timer is None and self._may_run(is_spared=True):
            due = self.leases.expiry(self.driver.writer.confirmed_at)
            self._timer = scheduler.timers.start(due, self._check)

    async def _drain(self) -> None:
        self._check()
        for body in [process for process in self.bodies if process not in self.spared]:
            await quiescence_of(body)


def _log_delay(title: str, body: Process) -> None:
    """Log a warning if the work of `body`, which has exited, does not finish soon."""
    if is_quiescent(body):
        return

    def warn(_timer: Timer) -> None:
        text = (
            f"entities: the release of {title} is delayed: its process has exited, but a Python "
            "call, file access or SQL statement of that process is still running"
        )
        log.write("warning", text, logger="mesh.entities")

    timer = scheduler.timers.start(time.monotonic() + _LOG_DELAY, warn)
    when_quiescent(body, lambda _body: scheduler.timers.cancel(timer))


_watchdog: Final[RunLocal[_Watchdog]] = RunLocal()

# The bodies of stopped drivers that are not quiescent yet, each with the name of its lease or None.
_orphans: Final[dict[Process, str | None]] = per_run({})


def _current_watchdog() -> _Watchdog:
    driver = current_driver()
    if _watchdog.value is None or _watchdog.value.driver is not driver:
        if _watchdog.value is not None:
            for body, name in _watchdog.value.bodies.items():
                _orphans[body] = name
                when_quiescent(body, _orphans.pop)
        _watchdog.value = _Watchdog(driver)
    return _watchdog.value


def hold(
    me: Process, name: str, function: Callable[..., Any], *, is_spared: bool = False
) -> Generator[Any, Any, Variant]:
    """Implement `Lease.hold`. A drain kills the body unless `is_spared`."""
    encode_name(name, "lease name")
    if not name.isprintable():
        raise Panic("a lease name must contain only printable characters")
    watchdog = _current_watchdog()
    if watchdog.bodies.get(me) == name:
        raise Panic(f"the process already holds the lease `{name}`, and would wait forever")
    while orphans := [
        orphan for orphan in _orphans if _orphans[orphan] == name and not is_quiescent(orphan)
    ]:
        yield from await_quiescence(me, orphans[0])
        watchdog = _current_watchdog()

    def withdraw(_body: object = None) -> None:
        watchdog.leases.withdraw(name, contender)
        watchdog.driver.wake()

    contender = me.awaiting = _Contender(me)
    watchdog.leases.request(name, contender)
    watchdog.driver.wake()
    body = None
    scheduler.operations += 1
    try:
        granted: tuple[int, int] | str = yield
        if isinstance(granted, str):
            return Err(granted)
        member, token = granted
        body = watchdog.start(
            me, member, name, f"the lease `{name}`", function, token, is_spared=is_spared
        )
    finally:
        scheduler.operations -= 1
        if body is None:
            withdraw()
    if body is None:
        return Err(LOST.text)
    for instrument in INSTRUMENTS:
        instrument.lease_acquired(name, token)
        body.at_exit(partial(_report_release, instrument, name, token))
    contender.body = body
    when_quiescent(body, withdraw)
    outcome: Variant = yield from job.wait(me, body)
    return outcome


def _report_release(instrument: EntityInstrument, name: str, token: int, body: Process) -> None:
    instrument.lease_released(name, token, body.exit_reason is LOST)


def is_certain(member: int) -> bool:
    """Return whether this program has the id `member`, and has committed within its lease."""
    return _current_watchdog().is_certain(member, is_spared=True)


def start_while_member(
    me: Process, member: int, title: str, *call: Any, is_spared: bool
) -> Process | None:
    """Start a job of `me` with a function and its arguments, and kill it like the body of a lease.

    `member` is the id that this program must still have in the store. The job has exited one lease
    time after that member's eviction at the latest, unless the node is paused. If one of its
    threads runs for longer, that is logged with `title`. A drain kills the job unless `is_spared`.

    Returns None if the job would be killed at once.
    """
    return _current_watchdog().start(me, member, None, title, *call, is_spared=is_spared)


def _statuses() -> list[LeaseStatus[_Contender]]:
    return [] if _watchdog.value is None else _watchdog.value.leases.statuses()


@collector
def _samples() -> Iterator[Sample]:
    # Lease names often contain an id, so they are not labels.
    if _watchdog.value is not None:
        statuses = _statuses()
        yield LEASES_HELD, (), sum(status.holder is not None for status in statuses)
        yield LEASE_WAITERS, (), sum(len(status.waiters) for status in statuses)


def _list_leases(limit: int) -> dict[str, Any]:
    """Return the `total` number of this node's leases, and up to `limit` of them as `entries`."""
    statuses = _statuses()
    now = time.monotonic()

    def rank(status: LeaseStatus[_Contender]) -> tuple[bool, float]:
        # A lease without a local holder may have none at all, so it must not be left out.
        return status.holder is not None, status.waiters[0].since if status.waiters else now

    def describe(holder: _Contender) -> dict[str, Any]:
        process = holder.body or holder.process
        return {"pid": str(process), "seconds": now - holder.since, "has_exited": not process.alive}

    entries = [
        {
            "name": status.name,
            "token": status.token,
            "owner": status.owner,
            "holder": None if status.holder is None else describe(status.holder),
            "waiters": len(status.waiters),
            "waited_seconds": now - status.waiters[0].since if status.waiters else 0,
        }
        for status in nsmallest(limit, statuses, rank)
    ]
    return {"total": len(statuses), "entries": entries}


PROVIDERS.list_leases = _list_leases
