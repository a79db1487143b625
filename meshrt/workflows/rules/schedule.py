"""The choice of the slots of a cron schedule that get a run.

The stored state has the time up to which the slots are *covered*, which never decreases, and the
schedule of the last request. Each request starts at most the latest slot, and only if that is not
covered. Any number of nodes can therefore ask at any time. Times are in milliseconds since 1970.
"""

from __future__ import annotations

from typing import Final, NamedTuple

from meshrt.calendar.cron import latest_slot, next_slot
from meshrt.workflows.rules.record import State

TYPE: Final = "@schedule"
"""The entity type of the schedules. The key is the name of the workflow."""


class Decision(NamedTuple):
    """The result of a request.

    Attributes:
        state: The new state.
        slot: The slot whose run starts, or None.
        next_slot: The time of the next slot that needs a run.
    """

    state: State
    slot: int | None
    next_slot: int


def decide(state: State, cron: str, zone: str, since: int, now: int) -> Decision:
    """Handle the request of a node that has had this schedule since the time `since`.

    `state` is `()` before the first request. Raises `CronError`.
    """
    slot = latest_slot(cron, zone, now)
    if not state:
        covered = since
    elif state[1:] == (cron, zone) or latest_slot(state[1], state[2], slot) == slot:
        covered = state[0]
    else:
        # No run was due at this slot before a build with the new schedule started.
        covered = max(state[0], since)
    is_due, covered = slot > covered, max(slot, covered)
    following = next_slot(cron, zone, max(covered, now))
    return Decision((covered, cron, zone), slot if is_due else None, following)
