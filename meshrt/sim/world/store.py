"""The I/O of the store: a request queue of `sqlite` takes the place of the child process."""

import os
import sqlite3
from math import inf
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, Final, cast

import trio

from meshrt.sim import outages, patches
from meshrt.sim.events import commit_events
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.world import files, trio_loop
from meshrt.sim.world.sqlite import SQLITE3, Connection, RequestQueue
from meshrt.sim.world.threads import delay

if TYPE_CHECKING:
    from meshrt.durable.store.sqlite.database import Database, Reply
    from meshrt.durable.store.sqlite.store import Request, SqliteProcessStore

_STORE_OUTAGE: Final = sqlite3.SQLITE_BUSY, outages.ERROR


# For each store's file, the due time of its first message. A write of messages empties this.
_first_due_times: Final[dict[str, float]] = {}

_databases: Final[dict[Incarnation, Database]] = {}


def connection_of(incarnation: Incarnation) -> Connection | None:
    """Return a member's connection to the file of its store, or None if it has none."""
    database = _databases.get(incarnation)
    return cast("Connection | None", database and database.connection)


def first_due_time() -> float:
    """Return the time in milliseconds at which this machine's store has a due message, or -inf."""
    connection = connection_of(sim.running)
    if connection is None or connection.file is None:
        return -inf
    if connection.file not in _first_due_times:
        from meshrt.durable.store.sqlite.inspection import first_due

        try:
            due = first_due(connection)
        except sqlite3.Error:
            return -inf
        _first_due_times[connection.file] = inf if due is None else due
    return _first_due_times[connection.file]


@patches.each_copy("meshrt.durable.store.sqlite.database")
def _patch_store_database(module: Any) -> None:
    patches.replace(module, "sqlite3", SQLITE3)
    # Each transaction checks that the file has not been replaced.
    patches.replace(module, "os", SimpleNamespace(**{**vars(os), "stat": files.identity}))
    module.Database.lock_timeout = patches.replace(module, "_LOCK_TIMEOUT", 0)

    def store_time() -> int:
        # The store stands for a database server, whose clock `Sim.skew` does not move.
        machine = sim.running.machine
        return int((sim.wall_time(machine) - (machine.skew if machine else 0)) * 1000)

    def connect(*arguments: Any, **options: Any) -> Any:
        connection = real_connect(*arguments, **options)
        # The store has set its pragmas and attaches no file, so the callbacks would only cost time.
        connection.set_authorizer(None)
        return connection

    patches.replace(module, "_system_time", store_time)
    real_connect = patches.replace(module, "connect", connect)


@patches.each_copy("meshrt.durable.store.sqlite.store")
def _patch_store(module: Any) -> None:
    from meshrt.durable.store.sqlite.inspection import uses_messages

    queues: dict[object, RequestQueue] = {}

    def lock_timeout(reply: Reply | None) -> float:
        is_locked = isinstance(reply, tuple) and reply[0] == sqlite3.SQLITE_BUSY
        return float(module.Database.lock_timeout) if is_locked and reply != _STORE_OUTAGE else 0

    async def exchange(store: SqliteProcessStore, request: Request) -> Any:
        writes, steps, _ = request
        database = _databases[sim.running] = store._database
        if database not in queues:
            queues[database] = RequestQueue(
                lock_timeout, lambda: cast(Connection, database.connection)
            )
        sim.running.machine.uses_database = sim.running.machine.is_external
        reply_event, results = trio.Event(), []
        name, on_commit = sim.running.name, commit_events.take_commit() if writes else None

        def call() -> Reply:
            if outages.fails_request(name):
                return _STORE_OUTAGE
            if writes and uses_messages(steps):
                _first_due_times.clear()
            reply = database.run(*request)
            # The first step of a write is its guard, which returns no row for an evicted member.
            if isinstance(reply, list) and on_commit and reply[0]:
                queues[database].after_run = on_commit
            return reply

        def deliver_result(result: Any) -> None:
            results.append(result)
            reply_event.set()

        # Like the child process, the queue runs the request even if the caller is cancelled.
        queues[database].submit(call, deliver_result, in_place=True)
        if results:
            trio_loop.note_wait()
        else:
            await reply_event.wait()
        return _STORE_OUTAGE if outages.fails_request(name) else results[0].unwrap()

    patches.replace(module.SqliteProcessStore, "_exchange", exchange)


@patches.each_copy("meshrt.durable.store.sqlite.store")
def _shorten_polls(module: Any) -> None:
    from meshrt.durable.store.sqlite.inspection import is_poll

    async def transact(store: SqliteProcessStore, request: Request, allowance: float) -> Any:
        _, steps, _ = request
        # After a timeout, the queue may still have an earlier request.
        if not is_poll(steps) or outages.ACTIVE or store._timeout_factors:
            return await real(store, request, allowance)
        reply = store._database.run(*request)
        if isinstance(reply, tuple) and reply[0] == sqlite3.SQLITE_BUSY:
            return await real(store, request, allowance)
        await trio_loop.sleep_until(sim.now + delay(sim.running))
        return reply

    real = patches.replace(module.SqliteProcessStore, "_transact", transact)
