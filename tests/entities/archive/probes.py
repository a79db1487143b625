"""The probes of the bank, and the report `pause`."""

import time
from itertools import pairwise

from tests.entities.bank import probes as bank
from tests.entities.bank.probes import flag as flag
from tests.entities.bank.probes import install as install
from tests.entities.bank.probes import record as record
from tests.entities.bank.probes import set_flag as set_flag
from tests.entities.bank.probes import start_call as start_call

_ticks = [time.thread_time()]


def tick() -> None:
    """Record that a process has run. CPU time does not depend on the load of the machine."""
    _ticks.append(time.thread_time())


def report(name: str) -> str:
    """Return a report of the bank, or the longest gap between ticks since the last `pause`."""
    if name != "pause":
        return bank.report(name)
    tick()
    longest = max(later - earlier for earlier, later in pairwise(_ticks))
    del _ticks[:-1]
    return str(longest)
