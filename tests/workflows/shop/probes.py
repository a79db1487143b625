"""Instrumentation that runs inside a node."""

import os
import signal

from meshrt.durable.entities.runtime import current_driver


def die() -> None:
    """Kill the OS process, as the kernel does when it runs out of memory."""
    os.kill(os.getpid(), signal.SIGKILL)


def report(name: str) -> str:
    """Return the member id, which is 0 before the join, or the pid of the SQLite `child`."""
    driver = current_driver()
    return str(driver._store.child.pid if name == "child" else driver.host.membership.me.id)
