"""The counters that a node of `bench sharding` reads from its runtime."""

from meshrt.cluster.remote.sharding_interface import SHARDING
from meshrt.cluster.sharding.driver import Driver
from meshrt.process.core.process import PROCESSES


def process_count() -> int:
    """Return the number of processes. `Process.list` would delay the move that it observes."""
    return len(PROCESSES)


def key_count() -> int:
    """Return the number of keys on this node. A key that has moved may not have a process yet."""
    return driver.key_count if isinstance(driver := SHARDING.value, Driver) else 0
