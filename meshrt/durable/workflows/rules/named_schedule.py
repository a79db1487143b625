"""Named schedules, which programs create at run time: their requests, state and transitions.

`schedule` chooses the slots that get a run. Times are in milliseconds since 1970.
"""

from contextlib import suppress
from typing import Final, NamedTuple

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.entities.interface.turns import MAX_NAME
from meshrt.durable.store.shards import SCHEDULES
from meshrt.durable.workflows.rules.positional import Positional, Term
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address
from meshrt.durable.workflows.rules.requests import Request, StartRun
from meshrt.durable.workflows.rules.schedule import Schedule, decide
from meshrt.values.calendar.cron import CronError, check
from meshrt.values.calendar.iso8601 import format_instant

TYPE: Final = SCHEDULES
"""The entity type of the named schedules. The key is the name."""

_MAX_RUN_ID: Final = MAX_NAME
"""The size of a run's id, or of the name of a signal, a stream or a patch.

Limit (workflows, bytes): The caller panics.
"""

_MAX_NAME: Final = _MAX_RUN_ID - len("/2027-01-15T05:00:00.000Z")
"""The name of a schedule.

Limit (queues, bytes): `Workflow.schedule` panics.

The id of a run is the name with a suffix.
"""

_MAX_TEXT: Final = 512
"""The cron expression or the zone of a named schedule.

Limit (queues, characters): `Workflow.schedule` panics.
"""


class SetSchedule(Request[None], tag="schedule"):
    """Create or replace the schedule. `start` is the term of the `StartRun` for each slot."""

    workflow: str
    cron: str
    zone: str
    start: Term


class RemoveSchedule(Request[None], tag="unschedule"):
    """Delete the schedule. Unless `workflow` is "", the schedule must belong to that workflow."""

    workflow: str = ""


class Tick(Request[None], tag="tick"):
    """Start the run that is due, if any, and set the timer again."""


class NamedSchedule(Positional):
    """The stored state.

    Attributes:
        definition: The term of the `SetSchedule` that is in effect.
        since: The time from which its cron expression and zone have been in effect.
        slots: The term of the `Schedule` with the slots that are covered.
        due: The next slot that needs a run.
    """

    definition: Term
    since: int
    slots: Term
    due: int

    @property
    def request(self) -> SetSchedule:
        """The decoded `definition`."""
        return SetSchedule.from_term(self.definition)


class Start(NamedTuple):
    """The start of the run for a slot."""

    run: Address
    request: StartRun


def name_problem(name: str) -> str:
    """Return the reason why a schedule cannot have this name, or ""."""
    try:
        size = len(name.encode())
    except UnicodeEncodeError:
        return "the name of the schedule is not valid Unicode"
    if 0 < size <= _MAX_NAME:
        return ""
    return f"the name of a schedule must have 1 to {_MAX_NAME} bytes, but it has {size}"


def timing_problem(cron: str, zone: str) -> str:
    """Return the reason why a cron expression or its zone is invalid, or ""."""
    if max(len(cron), len(zone)) > _MAX_TEXT:
        return f"a cron expression and a zone can each have at most {_MAX_TEXT} characters"
    try:
        check(cron, zone)
    except CronError as error:
        prefix = f"invalid cron expression `{cron}`: " if error.option == "cron" else ""
        return f"{prefix}{error}"
    return ""


def tick(name: str, state: NamedSchedule, now: int) -> list[Start]:
    """Update `state`, and return the start of the latest slot if it is due. Raises `CronError`."""
    request = state.request
    # A clock that was ahead at the creation has been set back.
    state.since = min(state.since, now)
    slots = Schedule.from_term(state.slots) if state.slots else None
    decision = decide(slots, request.cron, request.zone, state.since, now)
    state.slots = decision.state.to_term()
    state.due = decision.next_slot
    if decision.slot is None:
        return []
    run = Address(TYPE_PREFIX + request.workflow, f"{name}/{format_instant(decision.slot)}")
    return [Start(run, StartRun.from_term(request.start))]


def redefine(
    name: str, state: NamedSchedule, request: SetSchedule, arrival: int, now: int
) -> list[Start]:
    """Put a valid request into effect from `arrival` on. Otherwise this is like `tick`.

    A slot that is due under the old definition is handled first.
    """
    starts = []
    old = state.request
    if state.slots:
        # The timer may be late. The old zone may also have left the database since.
        with suppress(CronError):
            starts = tick(name, state, now)
    if (old.cron, old.zone) != (request.cron, request.zone):
        state.since = arrival
    state.definition = request.to_term()
    return starts + tick(name, state, now)


def decode_state(data: bytes) -> NamedSchedule | None:
    """Return a stored state, or None if it is damaged."""
    with suppress(UnreadableState, TypeError):
        state = NamedSchedule.from_term(decode_term(data))
        StartRun.from_term(state.request.start)
        return state
    return None


def decode_request(data: bytes) -> SetSchedule | None:
    """Return the request in the arguments of a stored `SetSchedule`, or None if it is damaged."""
    with suppress(UnreadableState, TypeError):
        request = SetSchedule.from_term(*decode_term(data))
        StartRun.from_term(request.start)
        return request
    return None
