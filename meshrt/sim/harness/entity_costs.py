"""Savings in the entity runtime, whose idle members would otherwise dominate the cost of a run.

The intervals of heartbeats and all timeouts are those of production.
"""

from __future__ import annotations

import sqlite3
from collections.abc import Sequence
from math import inf
from typing import Any, Final

from meshrt.sim import outages, patches
from meshrt.sim.kernel import sim
from meshrt.sim.world import trio_loop
from meshrt.sim.world.threads import delay

# The number of shards is divided by this. That leaves 32 for an entity type and 8 for a workflow.
_SHARD_DIVISOR: Final = 8

_MESSAGES: Final = "_mesh_store_messages"

# For each store's file, the due time of its first message. A write of messages empties this.
_first_due_times: Final[dict[str, float]] = {}


@patches.each_copy("meshrt.entities.rules.placement")
def _use_fewer_shards(module: Any) -> None:
    module.SHARDS //= _SHARD_DIVISOR


@patches.each_copy("meshrt.entities.rules.host")
def _keep_handover_steps(module: Any) -> None:
    # A handover must take as many steps as in production, so that a fault can interrupt it.
    module._HANDOVER_SHARDS //= _SHARD_DIVISOR


@patches.each_copy("meshrt.store.tables")
def _evaluate_annotations(module: Any) -> None:
    # Each machine would otherwise do this in each run.
    for value in [*vars(module).values()]:
        if isinstance(value, type) and issubclass(value, tuple):
            module.field_types(value)


@patches.each_copy("meshrt.entities.driver")
def _rest_in_place(module: Any) -> None:
    async def rest(driver: Any, seconds: float) -> None:
        due = sim.now + seconds
        if not trio_loop.wait_in_place(due):
            await real(driver, max(due - sim.now, 0))

    real = patches.replace(module.Driver, "_rest", rest)


@patches.each_copy("meshrt.entities.writer")
def _view_after_heartbeat(module: Any) -> None:
    async def commit(writer: Any) -> None:
        is_heartbeat = sim.now >= writer.confirmed_at + writer._host.settings.heartbeat
        await real(writer)
        # An idle machine then wakes up once for both, which saves a switch between isolates.
        if is_heartbeat:
            writer._viewed_at = -inf

    real = patches.replace(module.Writer, "_commit", commit)


@patches.each_copy("meshrt.store.sqlite.store")
def _shorten_polls(module: Any) -> None:
    # A heartbeat has only the statement that starts every commit.
    templates = module.tables.FENCE, module.tables.MEMBERS
    polls = [module.number_parameters(t.format(guard="true", now=module._NOW)) for t in templates]

    async def transact(store: Any, request: Any, allowance: float) -> Any:
        steps = request[1]
        # After a timeout, the queue may still have an earlier request.
        if len(steps) > 1 or steps[0][0] not in polls or outages.ACTIVE or store._timeout_factors:
            return await real(store, request, allowance)
        reply = store._database.run(*request)
        if isinstance(reply, tuple) and reply[0] == sqlite3.SQLITE_BUSY:
            return await real(store, request, allowance)
        await trio_loop.sleep_until(sim.now + delay(sim.running))
        return reply

    real = patches.replace(module.SqliteProcessStore, "_transact", transact)


@patches.each_copy("meshrt.store.sqlite.database")
def _watch_messages(module: Any) -> None:
    def run(database: Any, writes: bool, steps: Sequence[Any], *arguments: Any) -> Any:
        if writes and any(_MESSAGES in sql for sql, _ in steps):
            _first_due_times.clear()
        return real(database, writes, steps, *arguments)

    real = patches.replace(module.Database, "run", run)


def _first_due_time(connection: Any) -> float:
    """Return the time in milliseconds at which a store first has a due message, or -inf."""
    if connection is None or connection.file is None:
        return -inf
    if connection.file not in _first_due_times:
        try:
            (due,) = connection.execute(f"SELECT min(due) FROM {_MESSAGES}").fetchone()
        except sqlite3.Error:
            return -inf
        _first_due_times[connection.file] = inf if due is None else due
    return _first_due_times[connection.file]


@patches.each_copy("meshrt.entities.writer")
def _skip_empty_polls(module: Any) -> None:
    def scan_due(writer: Any) -> float:
        due: float = real(writer)
        scanner, heartbeat = writer._host.inbox.scanner, writer._host.settings.heartbeat
        if due == inf or not scanner.is_idle or writer.error:
            return due
        # The writer asks again within a heartbeat, so it polls for a new message in time.
        first = _first_due_time(writer._store._database.connection)
        if first < inf and first <= writer._clock.wall() + heartbeat * 1000:
            return due
        if due <= sim.now:
            scanner.begin_poll(sim.now, heartbeat)
            scanner.on_polled((), sim.now)
        return inf

    real = patches.replace(module.Writer, "_scan_due", scan_due)
