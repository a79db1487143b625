"""Cron schedules: the entity type that starts their runs, and each node's requests to it.

Each node whose build has a schedule calls the schedule's entity once it has joined, and then at
each slot. The turn applies `rules.schedule` by its owner's clock, starts the run with a stored
cast, and replies with the delay until the next slot.

No timer is stored, so a schedule is in effect exactly while a running build has it. A stored timer
would stay due forever after a build without workflows was deployed. During a rolling upgrade, its
owner could not tell a schedule that was removed from one that was just added.
"""

from collections.abc import Generator
from contextlib import suppress
from functools import partial
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.cluster.clients.client.current import may_become_client
from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.interface.runtime import (
    ON_START,
    CallFailed,
    Driver,
    EntityType,
    current_driver,
    is_registered,
)
from meshrt.durable.entities.interface.turns import Refusal, current_turn, defer_effect
from meshrt.durable.workflows import client
from meshrt.durable.workflows.deployment.admission import UNSCHEDULED_AT
from meshrt.durable.workflows.registry import WORKFLOWS, Workflow
from meshrt.durable.workflows.rules import schedule
from meshrt.durable.workflows.rules.positional import Term
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Address, short_name, source_name
from meshrt.durable.workflows.rules.requests import StartRun
from meshrt.durable.workflows.rules.schedule import Fire, Schedule
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import ON_FINISH, scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.core.timers import Timer
from meshrt.system import log
from meshrt.system.loading.loader import untested_modules
from meshrt.system.run_mode import RUN_MODE
from meshrt.values.calendar.cron import CronError, next_slot
from meshrt.values.calendar.iso8601 import format_instant

# The first and the longest pause before a failed request is repeated, in milliseconds.
_FIRST_PAUSE: Final = 100
_MAX_PAUSE: Final = 5000


def _fire(_me: Process, state: Term, term: Term) -> tuple[Term, int]:
    request = Fire.from_term(term)
    stored = Schedule.from_term(state) if state else None
    turn = current_turn("Workflow")
    now = current_driver().clock.wall()
    try:
        times = now - request.age, now
        # A later run shows that a node with the schedule has outlasted the build without it.
        is_new = stored is not None and stored.covered <= UNSCHEDULED_AT.get(str(turn.key), 0)
        decision = schedule.decide(stored, request.cron, request.zone, *times, is_new=is_new)
        upcoming = next_slot(request.cron, request.zone, now)
    except CronError as error:
        raise Refusal(f"its schedule is invalid: {error}") from None
    if decision.next_slot > upcoming:
        defer_effect(partial(_warn_of_clock, str(turn.key), decision.next_slot))
    if (slot := decision.slot) is not None:
        address = Address(f"{TYPE_PREFIX}{turn.key}", format_instant(slot))
        start = StartRun(request.parameters, request.result_type, encode_term((slot,)))
        client.cast(turn, address, start)
    return state if decision.state == stored else decision.state.to_term(), decision.next_slot - now


def _warn_of_clock(name: str, slot: int) -> None:
    current_driver().warn(
        f"the schedule of {short_name(name)} starts no run before {format_instant(slot)}, because "
        "a clock has already passed the earlier times. Check the clocks of the nodes, and start "
        "any run that you need with `Workflow.start`"
    )


class _Alarm:
    """This node's requests for one scheduled workflow.

    Attributes:
        due: The wall-clock time of the next request, or `inf` while one is open.
    """

    def __init__(self, driver: Driver, workflow: Workflow) -> None:
        self._driver = driver
        self._workflow = workflow
        self._since = self._sent_at = driver.clock.wall()
        self.due: float = self._since
        self._pause = _FIRST_PAUSE
        self._timer: Timer | None = None
        # The timer is punctual, but misses a step of the wall clock.
        driver.after_step.append(self._ring_if_due)
        driver.idle_checks.append(self._is_idle)
        title = f"schedule of `{source_name(workflow.name)}`"
        driver.due_times.append((title, lambda: self.due if self._is_enabled else inf))

    @property
    def _is_enabled(self) -> bool:
        # An open request would keep a program alive that cannot reach the store.
        is_ready = self._driver.is_open and not self._driver.store_error
        # The REPL can replace a workflow.
        return is_ready and WORKFLOWS[self._workflow.type] is self._workflow

    def _is_idle(self) -> bool:
        return not self._is_enabled or self._driver.clock.wall() < self.due < inf

    def _ring_if_due(self, _timer: Timer | None = None) -> None:
        now = self._driver.clock.wall()
        if now < self._sent_at and self.due < inf:
            # The clock was set back, so `due` may be far ahead.
            self._since = min(self._since, now)
            self.due = now
        if now >= self.due and self._is_enabled:
            self.due = inf
            spawn(self._request)

    def _request(self, me: Process) -> Generator[Any, Any]:
        driver = self._driver
        workflow = self._workflow
        sent_at = driver.clock.wall()
        delay = self._pause
        self._sent_at = sent_at
        self._pause = min(2 * self._pause, _MAX_PAUSE)
        age = max(sent_at - self._since, 0)
        request = Fire(workflow.parameters, workflow.result_type, workflow.cron, workflow.zone, age)
        try:
            address = Address(schedule.TYPE, workflow.name)
            delay = yield from client.send(me, driver, address, request)
            self._pause = _FIRST_PAUSE
            # The owner's clock may be wrong, and another node may be the owner by the next slot.
            with suppress(CronError):
                delay = min(delay, next_slot(workflow.cron, workflow.zone, sent_at) - sent_at)
        except CallFailed as failure:
            if not client.is_transient(failure, driver):
                name = short_name(workflow.name)
                driver.warn(f"cannot start the scheduled workflow {name}: {failure.text}")
        finally:
            # This is early by the time that the request took to its turn. An early request only
            # returns the remaining delay.
            self._set_due(sent_at + delay)

    def _set_due(self, due: int) -> None:
        self.due = due
        if self._timer is not None:
            scheduler.timers.cancel(self._timer)
        seconds = (due - self._driver.clock.wall() + 1) / 1000
        self._timer = scheduler.timers.start(monotonic() + seconds, self._ring_if_due)
        self._driver.notify()


# The current driver, and the workflows for which it has an alarm.
_alarms: Final[RunLocal[tuple[Driver, list[Workflow]]]] = RunLocal()


def _scheduled_workflows() -> list[Workflow]:
    if not RUN_MODE.runs_schedules:
        return []
    # A test that advances its clock must not run the real steps of unrelated modules.
    ignored = untested_modules() if TEST_MODE.is_active else ()
    return [
        workflow
        for workflow in WORKFLOWS.values()
        if workflow.cron and workflow.function.__module__ not in ignored
    ]


def _set_alarms() -> None:
    driver = current_driver()
    previous, workflows = _alarms.value or (None, [])
    if previous is not driver:
        workflows = []
        _alarms.value = driver, workflows
    for workflow in _scheduled_workflows():
        if workflow not in workflows:
            workflows.append(workflow)
            _Alarm(driver, workflow)


def _warn_of_exit() -> None:
    node = CURRENT_NODE.value
    is_node = node is not None and node.cluster.is_started
    names = ", ".join(source_name(workflow.name) for workflow in _scheduled_workflows())
    is_exempt = is_node or TEST_MODE.is_active or may_become_client()
    if names and RUN_MODE.is_standalone and not is_exempt:
        text = (
            f"workflows: the schedules of {names} will not run, because `main` has returned and "
            "the program exits. To keep it running, start a node or a server in `main`, or wait "
            "there with `Timer.sleep` in a loop"
        )
        log.write("warning", text, logger="mesh.workflows")


def host() -> None:
    """Make this program host schedules, unless it already does."""
    if not is_registered(schedule.TYPE):
        schedules = EntityType(
            schedule.TYPE, lambda _me, _key: (), key_type="String", state_type="WorkflowSchedule"
        )
        schedules.call(Fire.TAG, _fire)


ON_START.append(_set_alarms)
ON_FINISH.append(_warn_of_exit)
