"""The rules that the driver enforces: nested calls, time limits, preemption and readiness."""

from collections.abc import Callable
from math import inf
from pathlib import Path
from typing import Any

import pytest

from meshrt.durable.entities import driver as drivers
from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.turn import RUNNING
from meshrt.durable.store.interface import NEVER
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.process.api import Process, Suspending, spawn
from meshrt.process.behaviours import job
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.scheduler import PREEMPTED, scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.observe import health
from meshrt.process.scheduling import preemption
from meshrt.std import entity
from meshrt.values import Ok, Panic, Some, call_error
from tests.support.blocked_call import BlockedCall
from tests.unit.durable.entities.driving import Steps, failure_of, increment, result_of


def failed_attempt(me: Process, ms: int) -> Steps:
    """Advance the clock, and return the error of the stored message that then fails."""
    with pytest.raises(Panic) as caught:
        yield from entity.advance(me, ms)
    return caught.value.message


# Calls from handlers.


@pytest.mark.parametrize("job_depth", [0, 1, 2])
@pytest.mark.parametrize("kind", ["read", "write", "write with id", "idempotent write"])
def test_handler_needs_an_id_to_change_another_entity(
    counter: EntityType, job_depth: int, kind: str
) -> None:
    def nested(me: Process, depth: int) -> Steps:
        if depth:
            return (yield from job.wait(me, job.start(me, Suspending(nested), depth - 1)))._0
        try:
            client = get if kind == "read" else add
            return (yield from client(me, 2, id="x" if kind == "write with id" else None))
        except CallFailed as failure:
            return failure.message

    def ask(me: Process, count: int) -> Steps:
        return count, (yield from nested(me, job_depth))

    def body(me: Process) -> Steps:
        return (yield from call_out(me, 1)), (yield from get(me, 2))

    counter.is_idempotent = kind == "idempotent write"
    add, get = counter.call("add", increment), counter.call("get", lambda _me, n: (n, n))
    call_out = counter.call("ask", ask, suspends=True)
    reply, count = result_of(body)
    if kind == "write":
        assert (count, "was sent without an `id:`" in reply) == (0, True)
    else:
        assert reply == count == (kind != "read")


def test_job_outside_of_a_handler_needs_no_id(counter: EntityType) -> None:
    def wait(me: Process, count: int) -> Steps:
        main.send(me)
        return count, (yield from me.receive())

    def body(me: Process) -> Steps:
        nonlocal main
        main = me
        spawn(slow, 1)
        handler = yield from me.receive()
        outcome = yield from job.wait(me, job.start(me, Suspending(add), 2))
        handler.send(None)
        return outcome

    main: Any = None
    add, slow = counter.call("add", increment), counter.call("wait", wait, suspends=True)
    assert result_of(body) == Ok(1)


def test_cast_whose_call_crashes_nodes_is_set_aside(counter: EntityType) -> None:
    def ask(me: Process, count: int) -> Steps:
        client = runtime.current_driver().host.caller

        def crash_owners(call: Any, _now: float) -> None:
            call.has_crashed_owners = True
            client.fail(call, protocol.UNKNOWN, "2 nodes failed")

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(client, "_attempt", crash_owners)
            return (yield from add(me, 2, id="x"))

    def body(me: Process) -> Steps:
        yield from call_out(me, 1, after=1)
        rows, sql = [], f"SELECT crashes, due = {NEVER} FROM _mesh_store_messages"
        for _ in range(2):
            yield from failed_attempt(me, 1000)
            rows += yield from me.trio(runtime.sandbox().store.select, sql)
        return rows

    add, call_out = counter.call("add", increment), counter.cast("ask", ask, suspends=True)
    assert result_of(body) == [(2, False), (4, True)]


# Time limits.


def expire_turn(me: Process) -> None:
    """Make the time limit of the turn that `me` runs pass, after `me` has suspended."""
    driver, turn = runtime.current_driver(), RUNNING[me]
    scheduler.timers.start(0, lambda _timer: driver._time_out(turn))


def test_turn_fails_at_its_time_limit(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    def body(me: Process) -> Steps:
        return (yield from failure_of(hang(me, 1))).error, (yield from add(me, 1))

    monkeypatch.setenv("MESH_TURN_TIMEOUT_MS", "1")
    hang = counter.call("hang", lambda me, _count: me.receive(), suspends=True)
    # A handler that does not suspend finishes before any timer fires.
    add = counter.call("add", increment)
    text = "the turn did not finish within 1 ms (MESH_TURN_TIMEOUT_MS)"
    assert result_of(body) == (call_error.Crashed(text), 1)
    assert f"Counter(1): hang: {text}" in capfd.readouterr().err


def test_cast_is_not_retried_while_the_thread_of_its_last_attempt_runs(counter: EntityType) -> None:
    def work(me: Process, count: int) -> Steps:
        attempts.append(me)
        if len(attempts) == 1:
            yield from call.in_thread(me)
        return count + 1

    def body(me: Process) -> Steps:
        yield from slow(me, 1, after=0)
        yield from call.await_start(me)
        expire_turn(attempts[0])
        errors = []
        for ms in (0, 1000):
            errors.append((yield from failed_attempt(me, ms)))
        call.released.set()
        yield from me.trio(driver_until, lambda driver: not driver._lingering)
        yield from entity.advance(me, 2000)
        return errors, (yield from get(me, 1))

    async def driver_until(condition: Callable[[Any], object]) -> None:
        driver = runtime.current_driver()
        await driver.until(lambda: condition(driver))

    call, attempts = BlockedCall(), list[Process]()
    slow, get = (
        counter.cast("work", work, suspends=True),
        counter.call("get", lambda _me, n: (n, n)),
    )
    (timeout, refusal), count = result_of(body)
    assert "did not finish within 60000 ms" in timeout and "last attempt still runs" in refusal
    assert (len(attempts), count) == (2, 1)


@pytest.mark.parametrize("outlasts_grace", [False, True])
def test_shutdown_abandons_a_turn_only_after_its_grace(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch, outlasts_grace: bool
) -> None:
    def work(me: Process, count: int) -> Steps:
        attempts.append(me)
        if len(attempts) == 1:
            main.send(None)
            yield from me.receive()
        return count + 1

    def body(me: Process) -> Steps:
        nonlocal main
        main = me
        yield from slow(me, 1, after=0)
        yield from me.receive()
        driver = runtime.current_driver()
        spawn(lambda process: process.trio(driver.leave)).at_exit(me.send)
        if not outlasts_grace:
            yield from me.trio(driver.until, lambda: not driver.host.held)
            attempts[0].send(None)
        yield from me.receive()
        yield from entity.advance(me, 0)
        return driver.writer.has_left, (yield from get(me, 1))

    monkeypatch.setattr(drivers, "_TURN_GRACE", 0 if outlasts_grace else 30)
    monkeypatch.setattr(drivers, "_DRAIN_TIMEOUT", 60)
    main: Any = None
    attempts: list[Process] = []
    slow, get = (
        counter.cast("work", work, suspends=True),
        counter.call("get", lambda _me, n: (n, n)),
    )
    assert (result_of(body), len(attempts)) == ((True, 1), 1 + outlasts_grace)


# Preemption.


def test_decoding_of_a_large_state_is_preempted(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def switch_out(process: Process, why: object) -> Any:
        if why is PREEMPTED and process in RUNNING and RUNNING[process].before.stored is not None:
            preempted.append(process)
        return original(process, why)

    def body(me: Process) -> Steps:
        yield from fill(me, 1)
        # The timer of the preemption is real, so a load may finish between two of its ticks.
        for _ in range(200):
            runtime.current_driver().host.owner.cache.passivate(inf)
            assert (yield from size(me, 1)) == len(state)
            if preempted:
                return

    preempted: list[Process] = []
    original, state = Process.switch_out, (tuple(map(Some, range(1000))),) * 5
    monkeypatch.setattr(Process, "switch_out", switch_out)
    monkeypatch.setattr(preemption, "TICK", 0.0002)
    monkeypatch.setattr(preemption, "GRACE", 0.0)
    fill = counter.call("fill", lambda _me, _state: (state, None))
    size = counter.call("size", lambda _me, items: (items, len(items)), inline=True)
    result_of(body)
    assert preempted


# Membership.


def test_isolated_member_is_not_ready(counter: EntityType) -> None:
    def body(me: Process) -> Steps:
        yield from add(me, 1)
        membership, is_ready = (
            runtime.current_driver().host.membership,
            health.BUILT_IN["entity_peers"],
        )
        before = is_ready()
        membership.isolated = frozenset([membership.me.id])
        return before, is_ready()

    add = counter.call("add", increment)
    assert result_of(body) == (True, False)


def test_admitted_member_stays_ready_in_an_outage_unless_it_is_evicted(counter: EntityType) -> None:
    def body(me: Process) -> Steps:
        is_ready = health.BUILT_IN["entity_store"]
        driver = runtime.current_driver()
        results = [is_ready()]
        yield from add(me, 1)
        driver.writer.confirmed_at -= 3600
        results.append(is_ready())
        eviction = protocol.Answer(driver.membership.me.id, driver.clock.now(), is_member=False)
        driver.host.standing.on_answer("peer", eviction)
        return [*results, is_ready()]

    add = counter.call("add", increment)
    assert result_of(body) == [False, True, False]


def test_configured_node_does_not_join_before_it_has_started(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    def body(me: Process) -> Steps:
        driver = runtime.current_driver()
        yield from me.trio(driver.until, lambda: driver.writer.error or driver.writer.life)
        return driver.writer.life, (yield from failure_of(add(me, 1, timeout=0))).message

    monkeypatch.setattr(TEST_MODE, "is_active", False)
    monkeypatch.setattr(runtime, "configured_store", lambda: SqliteStore(f"{tmp_path}/store.db"))
    monkeypatch.setattr(drivers, "is_configured", lambda: True)
    add = counter.call("add", increment)
    life, message = result_of(body)
    assert (life, "is configured as a node, but has not started it" in message) == (0, True)
