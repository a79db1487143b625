"""Dead letters: the count and the log of messages that cannot be delivered, as in Akka.

A message to a process that has exited is not a dead letter, because no sender can avoid that race.
"""

import sys
from collections import Counter
from math import inf
from time import monotonic
from typing import Final, Literal

from meshrt.process.core.run_state import RunLocal, per_run
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.system import log

Cause = Literal[
    "null_pid",
    "not_connected",
    "old_incarnation",
    "wrong_service",
    "unknown_service",
    "unhandled",
    "not_a_frame",
]

DEAD_LETTERS: Final[Counter[str]] = per_run(Counter())
"""The number of dropped messages by cause."""

_EXPLANATIONS: Final[dict[Cause, str]] = {
    "null_pid": "this is the null pid, the result of a failed lookup or spawn",
    "not_connected": "its node is not connected",
    "old_incarnation": "its node has restarted. Look up the process again",
    "wrong_service": "the process is not an instance of the service",
    "unknown_service": "this build lacks its sharded service",
    "unhandled": "the service has no `receive` arm for it",
    "not_a_frame": "the process is a socket, which accepts only a `Frame`",
}

_SECONDS_PER_LINE: Final = 10.0
"""The interval between two warnings about dropped messages, for each cause and each source line or
service.

Limit (processes, seconds): The next warning has the count of the messages that were dropped in
between.

The limits are separate, so that a flood from one line does not hide the others.
"""

_logged_at: Final[dict[tuple[str, Cause], float]] = per_run({})
_suppressed: Final[Counter[tuple[str, Cause]]] = per_run(Counter())

_deferred_site: Final[RunLocal[str]] = RunLocal()


def sender_site() -> str:
    """Return `FILE:LINE` of the Mesh or Python code that has called the runtime, or ""."""
    frame = sys._getframe().f_back
    while frame is not None:
        package = str(frame.f_globals.get("__name__")).partition(".")[0]
        if package != "meshrt":
            return "" if package == "trio" else f"{frame.f_code.co_filename}:{frame.f_lineno}"
        frame = frame.f_back
    return ""


def send_from(site: str, pid: Pid, message: object) -> None:
    """Send a message for a timer or another thread, whose `sender_site` was `site`."""
    _deferred_site.value = site
    try:
        pid.send(message)
    finally:
        _deferred_site.value = None


def record_dead_letter(pid: Pid, cause: Cause, site: str = "", service: str = "") -> None:
    """Count a message to `pid` that is dropped, and log it if the rate limit allows.

    `site` is the `sender_site` of a sender that is no longer on the stack. A receiver that drops a
    message does not know the sender, and passes its name as `service` instead.
    """
    DEAD_LETTERS[cause] += 1
    if not service:
        site = site or sender_site() or _deferred_site.value or ""
    key, now = (service or site, cause), monotonic()
    if now - _logged_at.get(key, -inf) < _SECONDS_PER_LINE:
        _suppressed[key] += 1
        return
    _logged_at[key] = now
    origin = f" from {site}" if site else ""
    receiver = f"{service} {pid}" if service else pid
    text = f"dropped a message{origin} to {receiver}: {_EXPLANATIONS[cause]}"
    if count := _suppressed.pop(key, 0):
        text += f" (and {count:,} more since the last warning)"
    log.report("warning", "mesh.dead_letters", text)
