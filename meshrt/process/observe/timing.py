"""The switch for metrics that have a running cost, and the measurement of the scheduler.

While timing is on, a timer measures the scheduler's lag and utilization, and HTTP servers measure
their requests. The timer does not keep the program alive.
"""

from collections.abc import Callable
from math import inf
from time import monotonic, thread_time
from typing import Final

from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.runtime_metrics import LAG, UTILIZATION
from meshrt.system.run_mode import RUN_MODE

# The interval between two measurements of the lag, in seconds.
_PROBE_INTERVAL: Final = 0.1

# The period over which the utilization is averaged, in seconds.
_UTILIZATION_WINDOW: Final = 1.0

# The monotonic time at which timing stops, or None while it is off.
_deadline: Final[RunLocal[float]] = RunLocal()

_listeners: Final[list[Callable[[bool], object]]] = per_run([])


def enable_timing(seconds: float = inf) -> None:
    """Turn timing on for at least `seconds`, by default until the run ends."""
    before = _deadline.value
    _deadline.value = max(before or -inf, monotonic() + seconds)
    if before is None:
        _notify(True)
        # The dispatcher may not have started yet, and start-up time is not lag.
        scheduler.post(lambda: _schedule_probe(monotonic(), thread_time()))


def follow_timing(listener: Callable[[bool], object]) -> None:
    """Call `listener(is_on)` now, and whenever timing is turned on or off in this run."""
    _listeners.append(listener)
    listener(_deadline.value is not None)


def _notify(is_on: bool) -> None:
    for listener in _listeners:
        listener(is_on)


def _schedule_probe(since: float, cpu_time: float) -> None:
    """Start the timer. The arguments are the clocks at the start of the utilization window."""
    if RUN_MODE.is_simulated:
        # The probe would wake each machine ten times in a virtual second.
        return
    due = monotonic() + _PROBE_INTERVAL
    # The probe waits in the run queue, as a process does after `Timer.sleep`.
    scheduler.timers.start(due, lambda _: scheduler.post(lambda: _probe(due, since, cpu_time)))


def _probe(due: float, since: float, cpu_time: float) -> None:
    now = monotonic()
    LAG.observe((), now - due)
    if now - since >= _UTILIZATION_WINDOW:
        before, cpu_time = cpu_time, thread_time()
        UTILIZATION.set((), (cpu_time - before) / (now - since))
        since = now
    if now < (_deadline.value or -inf):
        _schedule_probe(since, cpu_time)
    else:
        _deadline.value = None
        UTILIZATION.clear()
        _notify(False)
