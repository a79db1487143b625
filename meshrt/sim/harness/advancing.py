"""`Entity.advance` for the machines of a simulation, and the limits on the test's own store.

A node polls its store several times per virtual second, so it would take too long to simulate a
day. Instead, the wall clocks of all machines and of the store jump from one stored timer to the
next. The monotonic clocks do not jump, so no lease expires and no call times out.

Before each jump, the test waits until the running machines are idle, and the store has no due
message and no run that needs an executor. It reads all of that in one event, so it misses no work
in transit.
"""

from collections.abc import Generator, Iterator
from contextlib import contextmanager
from functools import partial
from math import inf
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import patches
from meshrt.sim.code.isolates import IMPORTER, Isolate
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import TEST
from meshrt.sim.world import guard, store
from meshrt.values import Panic
from meshrt.values.calendar.civil import LAST

if TYPE_CHECKING:
    from meshrt.durable.entities.driver import Driver
    from meshrt.process.api import Process

_PATIENCE: Final = 15.0
"""The virtual time for which `Entity.advance` waits for the machines' due work before each jump.

Limit (simulation, seconds): The clocks jump although that work is unfinished.

It must exceed the time of a failover with the default settings.
"""

# The virtual milliseconds between two checks during that wait.
_INTERVAL: Final = 10

_isolates: Final[dict[Incarnation, Isolate]] = {}


@patches.on_start
def _join_cluster(incarnation: Incarnation) -> None:
    from meshrt.process.core.test_mode import TEST_MODE

    TEST_MODE.cluster = _Cluster()
    _isolates[incarnation] = IMPORTER.active


def _wall() -> float:
    """Return the time of the store's clock, in milliseconds."""
    return sim.wall_time(sim.machines[TEST]) * 1000


def _running_machines() -> list[Incarnation]:
    incarnations = [machine.incarnation for machine in sim.machines.values()]
    return [other for other in incarnations if other.alive and not other.paused][1:]


def _runtime(incarnation: Incarnation) -> Any:
    return _isolates[incarnation].modules.get("meshrt.durable.entities.runtime")


def _drivers() -> dict[Incarnation, Driver | None]:
    """Return the drivers of the running machines. It is None for a machine that is starting."""
    drivers: dict[Incarnation, Driver | None] = {}
    for incarnation in _running_machines():
        if incarnation not in _isolates:
            drivers[incarnation] = None
        elif (runtime := _runtime(incarnation)) is not None and runtime.TYPES:
            driver = runtime.running_driver()
            # An external machine opens its store only when it uses an entity.
            if driver is None and incarnation.machine.is_external:
                continue
            drivers[incarnation] = driver if driver and driver.admission.is_complete() else None
    return drivers


@contextmanager
def _clock_of(incarnation: Incarnation) -> Iterator[None]:
    previous, sim.current = sim.current, incarnation
    try:
        yield
    finally:
        sim.current = previous


def _next_work(incarnation: Incarnation, driver: Driver, after: float) -> float:
    """Return the store's time at which a member has work, ignoring the work before `after`."""
    from meshrt.durable.store.sqlite.inspection import work_times
    from meshrt.durable.workflows.rules.record import LANES, RUNNING

    host = driver.host
    with _clock_of(incarnation):
        is_idle = host.inbox.is_idle and all(check() for check in driver.idle_checks)
        times = [due_time() - incarnation.machine.skew * 1000 for _, due_time in driver.due_times]
    # The machines run between two transactions of each other, so the store is consistent now.
    connection = store.connection_of(incarnation)
    if connection is None or not is_idle or host.owner.uncommitted:
        times.append(0)
    if connection is not None:
        # Any machine may own a timer, so it counts as due when it is on the slowest clock.
        skew = min(other.machine.skew for other in _running_machines()) * 1000
        for name in host.types:
            due_times = work_times(connection, name, after + skew, (RUNNING, *LANES))
            times += [due - skew for due in due_times]
    return float(min([due for due in times if due >= after], default=inf))


def _next_stop(after: float) -> float:
    """Return the first time from `after` on at which a machine has work."""
    return min(
        (
            _next_work(incarnation, driver, after) if driver else (inf if after > 0 else 0)
            for incarnation, driver in _drivers().items()
        ),
        default=inf,
    )


def _poll(driver: Driver) -> None:
    driver.host.inbox.scanner.restart()
    driver.wake()


def _advance(me: Process, ms: int) -> Generator[Any, Any]:
    """Move all wall clocks by `ms` milliseconds, and let the machines work at each stop."""
    target = _wall() + ms
    if ms < 0 or target > LAST:
        raise Panic(f"`Entity.advance` cannot move the clock by {ms} ms")
    while True:
        deadline = sim.now + _PATIENCE
        while _next_stop(-inf) <= _wall() and sim.now < deadline:
            yield from me.sleep(_INTERVAL)
        now = _wall()
        if now >= target:
            return
        # A machine rounds its clock down.
        jump = int(min(_next_stop(now), target) - now) + 1
        sim.jumped += jump / 1000
        sim.record("", "clock", f"advance {jump} ms")
        for incarnation, driver in _drivers().items():
            if driver:
                incarnation.post(partial(_poll, driver))
        sim.notify_observers()
        yield from me.sleep(1)


class _Cluster:
    """The `SimulatedCluster` of every machine."""

    def check_access(self, subject: str) -> None:
        # An assertion would otherwise read an empty store, and might pass.
        if sim.running.name == TEST and sim.has_own_machines:
            guard.reject(f"{subject} outside the machines", "Use it through `Sim.on`")

    def check_restart(self) -> None:
        if sim.has_own_machines:
            guard.reject("`Entity.restart`", "Use `Sim.restart`")

    def advance(self, me: Process, ms: int) -> Generator[Any, Any, bool]:
        if not sim.has_own_machines:
            return False
        if sim.running.name != TEST:
            guard.reject("`Entity.advance` on a machine", "Call it in the function of `Sim.run`")
        yield from _advance(me, ms)
        return True
