"""Named schedules: the entity type that starts their runs.

Each schedule is an entity with one stored timer, so it costs nothing until its next slot. The turn
of that timer starts the run with a stored cast, and sets the timer again in the same commit.
"""

from collections.abc import Generator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.durable.entities.interface.runtime import (
    ON_START,
    CallFailed,
    EntityType,
    current_driver,
    is_registered,
)
from meshrt.durable.entities.interface.turns import Refusal, Turn, current_turn, defer_effect
from meshrt.durable.store.interface import StoreError, decode_key
from meshrt.durable.store.queries import message_table
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows import client, hosts
from meshrt.durable.workflows.entity_types import records
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules import named_schedule as rules
from meshrt.durable.workflows.rules.named_schedule import (
    TYPE,
    NamedSchedule,
    RemoveSchedule,
    SetSchedule,
    Start,
    Tick,
)
from meshrt.durable.workflows.rules.positional import Term
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address, short_name
from meshrt.durable.workflows.rules.requests import StartRun
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.timers import Timer
from meshrt.values.calendar.cron import CronError, next_slot

_TIMER: Final = b"tick"

# The shortest wait of a due slot for a host of its workflow, in milliseconds.
_MIN_BACKOFF: Final = 1000
_MAX_BACKOFF: Final = 3_600_000
"""The delay between the attempts to start the run of a named schedule while no node has its
workflow.

Limit (queues, milliseconds): The delay stops growing. The run stays due until a node has the
workflow, or the next time of the schedule replaces it.
"""

# The seconds before the search for timers from the future. The events of a deployment share one.
_SEARCH_DELAY: Final = 30.0

_SEARCH_PAGE: Final = 256


def _set(_me: Process, state: Term, term: Term) -> tuple[Term, None]:
    request = SetSchedule.from_term(term)
    turn = current_turn("Workflow")
    name = str(turn.key)
    if problem := rules.name_problem(name) or rules.timing_problem(request.cron, request.zone):
        raise Refusal(problem, max_attempts=1)
    if turn.is_for_client and (workflow := WORKFLOWS.get(TYPE_PREFIX + request.workflow)):
        start = StartRun.from_term(request.start)
        records.check_values(workflow, start.arguments, (start.parameters, start.result_type))
    now = current_driver().clock.wall()
    arrival = min(turn.message.sent, now) if turn.message else now
    schedule = NamedSchedule.from_term(state) if state else NamedSchedule(term, arrival, (), 0)
    _check_workflow(name, schedule, request.workflow, "Choose another name, or unschedule it first")
    starts = rules.redefine(name, schedule, request, arrival, now)
    _store(turn, starts, schedule.due - now)
    return schedule.to_term(), None


def _remove(_me: Process, state: Term, term: Term) -> tuple[Term, None]:
    if state:
        turn = current_turn("Workflow")
        if workflow := RemoveSchedule.from_term(term).workflow:
            advice = "Unschedule it through that workflow"
            _check_workflow(str(turn.key), NamedSchedule.from_term(state), workflow, advice)
        turn.delete()
    return state, None


def _check_workflow(name: str, schedule: NamedSchedule, workflow: str, advice: str) -> None:
    """Keep two workflows that use the same name, such as that of a tenant, from colliding."""
    if (owner := schedule.request.workflow) != workflow:
        raise Refusal(
            f"the schedule `{name}` belongs to the workflow {short_name(owner)}. {advice}",
            max_attempts=1,
        )


def _tick(_me: Process, state: Term, _term: Term) -> tuple[Term, None]:
    if not state:
        return state, None
    schedule = NamedSchedule.from_term(state)
    request = schedule.request
    turn = current_turn("Workflow")
    driver = current_driver()
    now = driver.clock.wall()
    try:
        if now < schedule.due or hosts.hosts_of(driver, TYPE_PREFIX + request.workflow):
            starts = rules.tick(str(turn.key), schedule, now)
            _store(turn, starts, schedule.due - now)
            return schedule.to_term(), None
        # This counts as downtime. A stored start for each slot would pile up without a limit.
        backoff = min(max(now - schedule.due, _MIN_BACKOFF), _MAX_BACKOFF)
        _store(turn, [], min(backoff, next_slot(request.cron, request.zone, now) - now))
    except CronError as error:
        raise Refusal(f"the schedule is invalid on this node: {error}") from None
    name = short_name(request.workflow)
    text = (
        f"the schedules of {name} start no runs, because no running program has that workflow. "
        f"Deploy it, or remove the schedules that `meshc workflows schedules {name}` lists"
    )
    defer_effect(partial(driver.warn, text))
    return state, None


def _store(turn: Turn, starts: list[Start], delay: int) -> None:
    for start in starts:
        client.cast(turn, start.run, start.request)
    turn.cast(client.message_to(Address(TYPE, str(turn.key)), Tick(), _TIMER), delay)


def host() -> None:
    """Make this program host named schedules, unless it already does."""
    if is_registered(TYPE):
        return
    schedules = EntityType(
        TYPE, lambda _me, _key: (), key_type="String", state_type="NamedSchedule"
    )
    schedules.stays_active = lambda _state: False
    # Only a body sends an `id:`, and its journal compares the request.
    schedules.compared_arguments = lambda _handler, _data: b"\x90"
    schedules.call(SetSchedule.TAG, _set)
    schedules.call(RemoveSchedule.TAG, _remove)
    schedules.call(Tick.TAG, _tick)


class _ClockWatch:
    """The correction of the timers that were set while a clock was ahead.

    Such a timer is due far in the future. The wrong clock has since been set back, or its node has
    restarted or left. After each of these events, a node therefore looks for such timers.
    """

    def __init__(self) -> None:
        self._driver = driver = current_driver()
        self._wall = 0
        self._members: set[int] = set()
        self._is_planned = False
        driver.on_snapshot.append(self._check)

    def _check(self) -> None:
        wall = self._driver.clock.wall()
        members = {*self._driver.membership.members}
        if wall < self._wall or not self._members or self._members - members:
            self._plan()
        self._wall = wall
        self._members = members

    def _plan(self) -> None:
        if not self._is_planned:
            self._is_planned = True
            scheduler.timers.start(monotonic() + _SEARCH_DELAY, self._begin)

    def _begin(self, _timer: Timer) -> None:
        self._is_planned = False
        if is_registered(TYPE) and not (self._driver.is_stopped or self._driver.is_draining):
            spawn(self._search)

    def _search(self, me: Process) -> Generator[Any, Any]:
        driver = self._driver
        keys = [b""]

        async def find(store: SqlStore) -> list[bytes]:
            now = driver.clock.wall()
            return await message_table.timers_set_after(store, TYPE, now, keys[-1], _SEARCH_PAGE)

        try:
            while keys := (yield from driver.query(me, find, client.TIMEOUT)):
                for key in keys:
                    yield from client.send(me, driver, Address(TYPE, str(decode_key(key))), Tick())
        except CallFailed, StoreError:
            self._plan()


ON_START.append(_ClockWatch)
