"""Probes for the shortcuts of idle members."""

from typing import Any

import trio

_polls: list[int] = []


def watch() -> None:
    """Count the polls of the calling machine from now on."""
    from meshrt.durable.store.tables import SqlStore

    def due_queues(store: SqlStore, now: int) -> Any:
        _polls.append(now)
        return real(store, now)

    real, SqlStore.due_queues = SqlStore.due_queues, due_queues


def polls() -> int:
    """Return the number of polls so far."""
    return len(_polls)


def waits_past_runnable_task() -> bool:
    """Return whether a wait in place would delay a task that can run."""
    from meshrt.sim.kernel import sim
    from meshrt.sim.world.trio_loop import wait_in_place

    trio.lowlevel.spawn_system_task(trio.lowlevel.checkpoint)
    return wait_in_place(sim.now)
