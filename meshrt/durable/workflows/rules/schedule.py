"""The choice of the slots of a cron schedule that get a run.

The stored state has the time up to which the slots are *covered*, which never decreases, and the
schedule of the last request. Each request starts at most the latest slot, and only if that is not
covered. Any number of nodes can therefore ask at any time. Times are in milliseconds since 1970.

A clock that jumps ahead covers slots that are still to come. The state therefore also ends with the
longest *gaps*, which are the open intervals of covered slots without a run. When the corrected
clock reaches a slot in a gap, that slot gets its run and leaves the gap. No slot gets a second run,
whichever of the two clocks was wrong.
"""

from itertools import takewhile
from math import inf
from typing import Any, Final, NamedTuple, Self

from meshrt.durable.workflows.rules.positional import Positional, Term, decode_parts, encode_parts
from meshrt.durable.workflows.rules.requests import Request
from meshrt.values.calendar.cron import latest_slot, next_slot

TYPE: Final = "@schedule"
"""The entity type of the schedules. The key is the name of the workflow."""

_MAX_GAPS: Final = 16


class Fire(Request[int], tag="fire"):
    """Start the run that is due, if any. The reply is the delay until the next slot.

    The request describes the workflow, because the owner's build may not have it. `age` is the time
    for which the sender has had the schedule.
    """

    parameters: str
    result_type: str
    cron: str
    zone: str
    age: int


class Gap(NamedTuple):
    """An open interval of covered slots without a run."""

    start: int
    end: int


class Schedule(Positional):
    """The stored state. Its gaps are not nested, so the next field must not look like a gap."""

    covered: int
    cron: str
    zone: str
    gaps: tuple[Gap, ...] = ()

    @classmethod
    def from_term(cls, term: Any) -> Self:
        covered, cron, zone, *rest = term
        gaps = decode_parts(Gap, takewhile(_is_gap, rest))
        return cls(covered, cron, zone, gaps, unknown_fields=tuple(rest[len(gaps) :]))

    def to_term(self) -> Term:
        return self.covered, self.cron, self.zone, *encode_parts(self.gaps), *self.unknown_fields


def _is_gap(term: object) -> bool:
    return isinstance(term, tuple) and tuple(map(type, term[:2])) == (int, int)


class Decision(NamedTuple):
    """The result of a request.

    Attributes:
        state: The new state.
        slot: The slot whose run starts, or None.
        next_slot: The time of the next slot that needs a run.
    """

    state: Schedule
    slot: int | None
    next_slot: int


def decide(
    state: Schedule | None, cron: str, zone: str, since: int, now: int, *, is_new: bool = False
) -> Decision:
    """Handle the request of a node that has had this schedule since the time `since`.

    `state` is None before the first request. `is_new` means that the previous build had no
    schedule, so that no slot was missed. Raises `CronError`.
    """
    slot = latest_slot(cron, zone, now)
    before = state.covered if state else 0
    gaps = list(state.gaps) if state else []
    old = (state.cron, state.zone) if state and not is_new else None
    was_scheduled = old and (old == (cron, zone) or latest_slot(*old, slot) == slot)
    # No run was due at any other slot before a build with the new schedule started.
    covered = before if was_scheduled else max(before, since)
    is_due = slot > covered
    covered = max(slot, covered)
    changed = [Gap(before, covered)]
    for gap in gaps:
        if gap.start < slot < gap.end:
            # A downtime can follow the correction of a clock. The gap from 0 precedes the first
            # deployment, and a clock that is only slightly behind sees the last slot of a gap.
            was_missed = was_scheduled and gap.start and next_slot(cron, zone, now) < gap.end
            is_due = since < slot or bool(was_missed)
            gaps.remove(gap)
            changed += [gap._replace(end=slot), gap._replace(start=slot)]
            break
    gaps += [gap for gap in changed if next_slot(cron, zone, gap.start) < gap.end]
    gaps = sorted(gaps, key=lambda gap: gap.start - gap.end)[:_MAX_GAPS]
    following = min(
        candidate
        for start, end in [*gaps, (covered, inf)]
        if now < end and (candidate := next_slot(cron, zone, max(start, now))) < end
    )
    unknown_fields = state.unknown_fields if state else ()
    state = Schedule(covered, cron, zone, tuple(gaps), unknown_fields=unknown_fields)
    return Decision(state, slot if is_due else None, following)
