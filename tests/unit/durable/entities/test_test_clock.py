"""The clock of a test, and `Entity.advance`."""

from collections.abc import Callable
from itertools import count
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.durable.entities import runtime, testing
from meshrt.durable.entities.definition import EntityType
from meshrt.process.api import Process, spawn
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.multicore import driver as multicore
from meshrt.std import datetime, entity, service
from meshrt.system import wall_clock
from meshrt.system.log import formats
from meshrt.values import Panic
from tests.unit.durable.entities.driving import Steps, result_of

DAY = 86_400_000


@pytest.fixture(autouse=True)
def running_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make the clock of the operating system advance by a second with each reading."""
    monkeypatch.setattr(wall_clock, "time", SimpleNamespace(time=count(1_700_000_000).__next__))


def ticker(counter: EntityType, times: list[int]) -> Callable[..., Steps]:
    """Return the cast `tick(me, key, period)`, which records the time and then repeats."""

    def record(_me: Process, state: int, period: int) -> int:
        times.append(datetime.utc_now())
        tick.in_turn(service.key(), period, after=period)
        return state

    tick: Any = counter.cast("tick", record, inline=True)
    return tick


def test_each_timer_sees_its_own_due_time(counter: EntityType) -> None:
    def body(me: Process) -> Steps:
        start = datetime.utc_now()
        yield from tick(me, 1, DAY, after=DAY)
        yield from tick(me, 2, 2 * DAY, after=5)
        yield from entity.advance(me, 3 * DAY + 7)
        assert formats._now() == datetime.to_iso8601(datetime.utc_now())
        return [time - start for time in (*times, datetime.utc_now())]

    times: list[int] = []
    tick = ticker(counter, times)
    assert result_of(body) == [5, DAY, 2 * DAY, 2 * DAY + 5, 3 * DAY, 3 * DAY + 7]


def test_clock_is_stopped_only_from_the_first_use_to_the_end_of_the_test(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def observe() -> tuple[bool, bool]:
        return datetime.utc_now() < datetime.utc_now(), multicore.can_use_workers()

    def body(me: Process) -> Steps:
        before = observe()
        yield from entity.advance(me, 0)
        during = observe()
        ENTITIES.runtime.reset_test()
        after = observe()
        yield from entity.advance(me, 0)
        return before, during, after

    monkeypatch.setattr(multicore, "available", lambda: 2)
    assert result_of(body) == ((True, True), (False, False), (True, True))
    assert datetime.utc_now() < datetime.utc_now()


def test_clock_waits_for_the_idle_checks_at_each_stop(counter: EntityType) -> None:
    def work(me: Process) -> Steps:
        yield from me.sleep(1)
        times.append(datetime.utc_now())
        workers.remove(me)
        runtime.current_driver().notify()

    def start_work(_me: Process, state: int) -> int:
        workers.append(spawn(work))
        return state

    def body(me: Process) -> Steps:
        runtime.current_driver().idle_checks.append(lambda: not workers)
        start = datetime.utc_now()
        for delay in (10, 20):
            yield from begin(me, 1, after=delay)
        yield from entity.advance(me, 30)
        return [time - start for time in times]

    times: list[int] = []
    workers: list[Process] = []
    begin = counter.cast("begin", start_work)
    assert result_of(body) == [10, 20]


@pytest.mark.parametrize("period", [0, 1])
def test_advance_gives_up_on_a_short_period(
    counter: EntityType, period: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    def body(me: Process) -> Steps:
        yield from tick(me, 1, period)
        with pytest.raises(Panic, match=r"gave up after 5 rounds .* was Counter\.tick\."):
            yield from entity.advance(me, DAY)
        ENTITIES.runtime.reset_test()

    monkeypatch.setattr(testing, "MAX_ROUNDS", 5)
    tick = ticker(counter, [])
    result_of(body)
