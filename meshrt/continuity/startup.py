"""Startup work: `@cluster` functions without parameters, which run once per cluster lifetime.

A node that was started from the environment submits them when `main` returns or a server begins to
listen. It first waits for one discovery interval. Nodes that start together need that time to find
each other, or each of them would run the work.
"""

from __future__ import annotations

import os
from collections.abc import Generator
from typing import Any, Final

from meshrt.continuity.driver import ContinuityDriver
from meshrt.continuity.state_machine import ALWAYS
from meshrt.node.api import program_node
from meshrt.node.bootstrap import discovery_interval
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.values import Atom

_LISTENING: Final = Atom("listening")

# The timeout for receiving the records of connected nodes, and the polling interval, in
# milliseconds.
_SYNC_TIMEOUT, _PAUSE = 5000, 20


def await_main(driver: ContinuityDriver) -> None:
    """Schedule the startup work, if the program declares any."""
    if any(not arity for arity, _ in DECLARED.works.values()):
        process = spawn(_begin, driver)
        DECLARED.begin = lambda: process.send(_LISTENING)


def _begin(me: Process, driver: ContinuityDriver) -> Generator[Any, Any, None]:
    """Wait until `main` exits or a server listens, and then submit the startup work."""
    if scheduler.main is not None:
        me.watch(scheduler.main)
    if not me.mailbox:
        me.waiting = True
        yield
    yield from me.sleep(round(discovery_interval(os.environ) * 1000))
    for _ in range(_SYNC_TIMEOUT // _PAUSE):
        if driver.is_synced:
            break
        yield from me.sleep(_PAUSE)
    for name, (arity, count) in DECLARED.works.items():
        if not arity:
            asked = driver.work_state.submit(ALWAYS + name, "", name, "", count)
            if (yield from driver.outcome(me, asked)) is None:
                program_node().report(f"{name} was not started: the submission timed out")
