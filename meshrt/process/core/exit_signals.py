"""How others hear that a process has ended: those linked with it, and those that monitor it.

To tell one on another node takes up to 0.1 ms, so a process that very many know tells them little
by little, in the background, while others go on.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from time import monotonic
from typing import TYPE_CHECKING, Final

from meshrt.process.core.scheduler import Posted, scheduler

if TYPE_CHECKING:
    from meshrt.process.core.monitors import Monitors
    from meshrt.process.core.pid import Pid
    from meshrt.process.core.reason import Reason

# How many hear of it between two looks at the clock, and for how many seconds others may have to
# wait for that.
_SIGNALS: Final = 50
_PATIENCE: Final = 0.005


def send_exit_signals(
    ended: Pid, reason: Reason, links: Iterable[Pid], monitors: Monitors | None
) -> None:
    """Tell all whom it concerns that `ended` has ended with `reason`. Nobody changes `links` and
    `monitors` any more."""
    _go_on(_signals(ended, reason, links, monitors))


def _signals(
    ended: Pid, reason: Reason, links: Iterable[Pid], monitors: Monitors | None
) -> Iterator[None]:
    """Tell one after the other; a pause is possible at each `yield`."""
    told = 0
    for pid in links:
        pid.exit(ended, reason, linked=True)
        told += 1
        if told % _SIGNALS == 0:
            yield
    if monitors is None:
        return
    for ref, target in monitors.targets.items():
        target.demonitor(ref, ended)
        told += 1
        if told % _SIGNALS == 0:
            yield
    for watcher, ref in monitors.watchers:
        watcher.down(ref, ended, reason)
        told += 1
        if told % _SIGNALS == 0:
            yield


def _go_on(signals: Iterator[None]) -> None:
    """Send signals; what takes too long, in the background."""
    until = monotonic() + _PATIENCE
    for _ in signals:
        if monotonic() > until and not scheduler.ending:
            scheduler.background[Posted(lambda: _go_on(signals))] = None
            return
