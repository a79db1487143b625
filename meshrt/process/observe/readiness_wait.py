"""Waits for readiness, which report what they wait for."""

from typing import Final

import trio

from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.health import Readiness
from meshrt.system import log
from meshrt.system.service_manager import ServiceManager

QUIET_SECONDS: Final = 5.0
"""The time before the first report of a wait, and the shortest time between two reports."""

REPEAT_SECONDS: Final = 60.0
"""The time after which a report is repeated, although it has not changed."""

# The seconds between two evaluations. The results of the checks are cached for longer.
_INTERVAL: Final = 0.1


class ReadinessWait:
    """The rate limit for the reports of one wait, which begins at `now`. Times are in seconds."""

    def __init__(self, now: float) -> None:
        self._text = ""
        self._reported_at = now

    def should_report(self, text: str, now: float) -> bool:
        """Return whether the caller should report `text` now, and if so, count it as reported."""
        if now < self._reported_at + (REPEAT_SECONDS if text == self._text else QUIET_SECONDS):
            return False
        self._text = text
        self._reported_at = now
        return True


def report_to(manager: ServiceManager) -> None:
    """Tell `manager` when the program is ready and when it stops. Call this under Trio."""

    async def report_stop() -> None:
        manager.stopping()

    scheduler.before_shutdown(report_stop)
    scheduler.nursery.start_soon(_report_start, manager, name="service manager")


async def _report_start(manager: ServiceManager) -> None:
    wait = ReadinessWait(trio.current_time())
    # The manager has the deadline of this wait, which is `TimeoutStartSec` in systemd.
    while not scheduler.draining:
        readiness = Readiness()
        await readiness.wait()
        health = readiness.health()
        if health.status == "ready":
            manager.ready()
            return
        text = f"waiting until the program is ready: {health.obstacle}"
        if wait.should_report(text, trio.current_time()):
            log.report("info", "mesh.runtime", text, prefix=log.PREFIX)
            manager.status(text)
        await trio.sleep(_INTERVAL)
