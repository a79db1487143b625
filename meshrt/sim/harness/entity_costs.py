"""Savings in the entity runtime, whose idle members would otherwise dominate the cost of a run.

No function of the simulator dominates a profile. Most of the time goes to the real runtime, and
with entities or leases to the requests of idle members. These savings reduce that share, while the
intervals of heartbeats and all timeouts remain those of production:

* A type has fewer shards. A handover takes as many steps as in production.
* A member skips a poll for messages if the store has none that is due within a heartbeat.
* A heartbeat and a read of the members bypass the request queue of `world.sqlite`, except during an
  outage. The read follows the heartbeat at once, so an idle machine wakes up once for both.
* A task that waits while its loop has no other work suspends the incarnation directly
  (`trio_loop.wait_in_place`), which saves several iterations of Trio's loop.

Every read of the members still runs, because leases, handovers and workflows do their timed work
after it.
"""

from math import inf
from typing import TYPE_CHECKING, Final

from meshrt.sim import patches
from meshrt.sim.kernel import sim
from meshrt.sim.world import store, trio_loop

if TYPE_CHECKING:
    from meshrt.durable.entities.driver import Driver

# The number of shards is divided by this. That leaves 32 for an entity type and 8 for a workflow.
_SHARD_DIVISOR: Final = 8


class _Shortcuts:
    """The `Shortcuts` of one member."""

    def __init__(self, driver: Driver) -> None:
        self._driver = driver

    def skip_poll(self) -> bool:
        driver = self._driver
        scanner = driver.host.inbox.scanner
        if not scanner.is_idle or driver.writer.error:
            return False
        # The writer asks again within a heartbeat, so it polls for a new message in time.
        heartbeat = driver.host.settings.heartbeat
        first = store.first_due_time()
        if first < inf and first <= driver.clock.wall() + heartbeat * 1000:
            return False
        if scanner.poll_at <= sim.now:
            scanner.begin_poll(sim.now, heartbeat)
            scanner.on_polled((), sim.now, lambda _name: False)
        return True

    def wait(self, seconds: float) -> float | None:
        due = sim.now + seconds
        return None if trio_loop.wait_in_place(due) else max(due - sim.now, 0)


@patches.each_copy("meshrt.durable.entities.runtime")
def _take_shortcuts(_module: object) -> None:
    from meshrt.durable.entities.runtime import ON_START, running_driver

    def on_start() -> None:
        if driver := running_driver():
            driver.writer.shortcuts = _Shortcuts(driver)

    ON_START.append(on_start)


@patches.each_copy("meshrt.durable.store.shards")
def _use_fewer_shards(_module: object) -> None:
    from meshrt.durable.store.shards import SHARDING

    SHARDING.count //= _SHARD_DIVISOR
    # A handover must take as many steps as in production, so that a fault can interrupt it.
    SHARDING.handover //= _SHARD_DIVISOR


@patches.each_copy("meshrt.durable.store.tables")
def _evaluate_annotations(module: object) -> None:
    from meshrt.durable.store.tables import field_types

    # Each machine would otherwise do this in each run.
    for value in [*vars(module).values()]:
        if isinstance(value, type) and issubclass(value, tuple):
            field_types(value)
