"""Exit propagation: notification of links and monitors when a process exits.

Notifying a remote process takes up to 0.1 ms. A process with very many links or monitors therefore
sends its signals in batches from the background queue, so that other processes can run.
"""

from collections.abc import Iterable, Iterator
from time import monotonic
from typing import Final

from meshrt.process.core.scheduler import Posted, scheduler
lazy from meshrt.process.core.monitors import Monitors
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.process.core.reason import Reason

# The number of signals between two clock checks, and the length of one batch in seconds.
_SIGNALS: Final = 50
_TIME_SLICE: Final = 0.005


def send_exit_signals(
    exited_pid: Pid, reason: Reason, links: Iterable[Pid], monitors: Monitors | None
) -> None:
    """Notify `links` and `monitors` that `exited_pid` has exited with `reason`.

    The caller must not modify either collection afterwards.
    """
    _send_batch(_signals(exited_pid, reason, links, monitors))


def _signals(
    exited_pid: Pid, reason: Reason, links: Iterable[Pid], monitors: Monitors | None
) -> Iterator[None]:
    """Send the signals, and yield at each point where sending may pause."""
    sent = 0
    for pid in links:
        pid.exit(exited_pid, reason, linked=True)
        sent += 1
        if sent % _SIGNALS == 0:
            yield
    if monitors is None:
        return
    for ref, target in monitors.targets.items():
        target.demonitor(ref, exited_pid)
        sent += 1
        if sent % _SIGNALS == 0:
            yield
    for watcher, ref in monitors.watchers:
        watcher.down(ref, exited_pid, reason)
        sent += 1
        if sent % _SIGNALS == 0:
            yield


def _send_batch(signals: Iterator[None]) -> None:
    """Send signals for one time slice, and schedule the rest in the background."""
    until = monotonic() + _TIME_SLICE
    for _ in signals:
        if monotonic() > until and not scheduler.exiting:
            scheduler.background[Posted(lambda: _send_batch(signals))] = None
            return
