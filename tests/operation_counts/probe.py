"""Counters for the Mesh programs in this directory. Each measurement prints a line of JSON.

A *call* is a call of a Python or C function, or the resumption of a generator, from or to Mesh's
own code. Calls within libraries do not count, and neither do comprehensions, because both differ
between versions of Python.

A *statement* is one that the node sends to the database, and a *commit* is a request that writes.
The statements with which SQLite's child process begins and ends a transaction do not count. On
PostgreSQL a commit is one statement, and its *writes* are the parts that change a table.

`isolate` removes the causes by which the load of the machine could change a count. It cannot be
undone, so only the measured programs import this module.
"""

import fcntl
import gc
import json
import os
import re
import secrets
import signal
import sys
import time
from collections import Counter
from types import FrameType
from typing import Any

import trio

from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.sqlite.store import SqliteProcessStore
from meshrt.process.sockets import busy_polling

_COMPREHENSIONS = {"<listcomp>", "<dictcomp>", "<setcomp>"}
_WRITE = re.compile(r"\b(?:INSERT INTO|UPDATE|DELETE FROM) _mesh")

_run_sqlite = SqliteProcessStore._transact
_run_postgres = PostgresStore._run

_functions: Counter[str] = Counter()
_statements: Counter[str] = Counter()
_totals: Counter[str] = Counter()


class _OneNodeAtATime(trio.abc.Instrument):
    """A lock on the working directory, which a node releases only while it has nothing to do.

    A fast reply would otherwise arrive before its receiver waits, and save the calls of that wait.
    """

    def __init__(self) -> None:
        self._directory = os.open(".", os.O_RDONLY)
        fcntl.flock(self._directory, fcntl.LOCK_EX)

    def before_io_wait(self, timeout: float) -> None:
        if timeout > 0:
            fcntl.flock(self._directory, fcntl.LOCK_UN)

    def after_io_wait(self, timeout: float) -> None:
        fcntl.flock(self._directory, fcntl.LOCK_EX)


def fix_creation() -> None:
    """Give the next node a fixed creation number. The decoder is slower if it has the byte 0xCF."""
    secrets.randbits = lambda _bits: 0x12345678


def isolate() -> None:
    """Stop all timers, busy polling, preemption and garbage collection, and let nodes alternate."""
    _stop_clock("monotonic")
    _stop_clock("time")
    trio_now = trio.current_time()
    type(trio.lowlevel.current_clock()).current_time = lambda _clock: trio_now
    busy_polling.LONGEST = 0.0
    signal.signal(signal.SIGALRM, signal.SIG_IGN)
    gc.disable()
    trio.lowlevel.add_instrument(_OneNodeAtATime())
    SqliteProcessStore._transact = _count_sqlite
    PostgresStore._run = _count_postgres


def _stop_clock(name: str) -> None:
    """Make a function of `time` constant, also in the modules that have imported it by name."""
    clock = getattr(time, name)
    # A busy poll that has begun must see its deadline pass, or it would never end.
    now = clock() + busy_polling.LONGEST

    def read_clock() -> float:
        return now

    runtime = [module for key, module in sys.modules.items() if key.startswith("meshrt")]
    for module in (time, *runtime):
        if vars(module).get(name) is clock:
            setattr(module, name, read_clock)


def start() -> None:
    """Start to count."""
    for counter in (_functions, _statements, _totals):
        counter.clear()
    sys.setprofile(_on_event)


def stop(name: str, operations: int) -> None:
    """Stop counting, and print the counts for one of the `operations` since `start`."""
    sys.setprofile(None)
    _totals.update(calls=_functions.total(), statements=_statements.total())
    result = {
        title: {key: count / operations for key, count in counter.most_common()}
        for title, counter in [("totals", _totals), ("functions", _functions), ("sql", _statements)]
    }
    os.write(1, f"{json.dumps({name: result})}\n".encode())


def _is_mesh(frame: FrameType | None) -> bool:
    names = {} if frame is None else frame.f_globals
    return "__mesh__" in names or names.get("__name__", "").startswith("meshrt")


def _on_event(frame: FrameType, event: str, function: Any) -> None:
    code = frame.f_code
    if event == "c_call" and _is_mesh(frame):
        _functions[function.__qualname__] += 1
    elif (
        event == "call"
        and code.co_name not in _COMPREHENSIONS
        and (_is_mesh(frame) or _is_mesh(frame.f_back))
    ):
        _functions[f"{frame.f_globals.get('__name__')}.{code.co_qualname}"] += 1


def _count_sqlite(store: SqliteProcessStore, request: Any, allowance: float) -> Any:
    is_commit, steps, _ = request
    _totals["commits"] += is_commit
    for sql, executions in steps:
        _statements[sql] += len(executions)
    return _run_sqlite(store, request, allowance)


def _count_postgres(store: PostgresStore, sql: str, *arguments: Any, **options: Any) -> Any:
    # A commit is always one statement, so only the number of its parts shows further work.
    writes = len(_WRITE.findall(sql))
    _totals.update(commits=bool(writes), writes=writes)
    _statements[sql] += 1
    return _run_postgres(store, sql, *arguments, **options)
