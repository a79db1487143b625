"""The probes of the bank, and the report `stalls`."""

import json
import time

from meshrt.durable.entities import runtime
from tests.entities.bank import probes as bank
from tests.entities.bank.probes import flag as flag
from tests.entities.bank.probes import install as install
from tests.entities.bank.probes import record as record
from tests.entities.bank.probes import set_flag as set_flag
from tests.entities.bank.probes import start_call as start_call

_ticked_at = time.thread_time()
_pause = _silence = 0.0


def tick() -> None:
    """Record that a process has run. CPU time does not depend on the load of the machine."""
    global _ticked_at, _pause, _silence
    now = time.thread_time()
    _pause, _ticked_at = max(_pause, now - _ticked_at), now
    if (driver := runtime.running_driver()) and driver.writer.committed_at > 0:
        _silence = max(_silence, time.monotonic() - driver.writer.committed_at)


def report(name: str) -> str:
    """Return a report of the bank, or `large_state.Stalls` since the last one."""
    global _pause, _silence
    if name != "stalls":
        return bank.report(name)
    tick()
    stalls, _pause, _silence = [_pause, _silence], 0.0, 0.0
    return json.dumps(stalls)
