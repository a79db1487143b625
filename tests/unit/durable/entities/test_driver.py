"""The driver, with entities that are defined in Python and an in-memory store."""

import time
from collections.abc import Callable
from typing import Any

import pytest
import trio

from meshrt.cluster.terms.stored import UnreadableState, encode_term
from meshrt.durable.entities import definition, runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.turn import Turn, defer_effect
from meshrt.durable.store.checksums import MISMATCH
from meshrt.durable.store.interface import StoreUnavailable, encode_key
from meshrt.process.api import Process, spawn
from meshrt.process.behaviours import job
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.process import NULL_PID
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.program.startup import run
from meshrt.std import entity
from meshrt.values import Ok, Panic, call_error
from meshrt.values.failure import NO_PROCESS
from tests.unit.durable.entities.driving import Steps, failure_of, increment, result_of


def test_killed_caller_leaves_no_open_call(counter: EntityType) -> None:
    def wait(me: Process, count: int) -> Steps:
        main.send(me)
        yield from me.receive()
        return count + 1, None

    def body(me: Process) -> Steps:
        nonlocal main
        main = me
        caller = spawn(slow, 1)
        handler = yield from me.receive()
        caller.interrupt(KILLED)
        handler.send(None)
        return (yield from add(me, 1)), runtime.current_driver().host.caller.calls

    main: Any = None
    slow, add = counter.call("wait", wait, suspends=True), counter.call("add", increment)
    assert result_of(body) == (2, {})


def test_calls_to_an_in_process_store_do_not_starve_other_tasks(counter: EntityType) -> None:
    async def set_event() -> None:
        event.set()

    def body(me: Process) -> Steps:
        for count in range(20):
            yield from add(me, 1)
            if count == 10:
                scheduler.nursery.start_soon(set_event)
        return event.is_set()

    event, add = trio.Event(), counter.call("add", increment, inline=True)
    assert result_of(body)


def test_killed_handler_fails_only_its_call(counter: EntityType) -> None:
    def die(me: Process, count: int) -> Steps:
        me.interrupt(KILLED)
        yield from me.receive()

    def body(me: Process) -> Steps:
        failure = yield from failure_of(kill(me, 1))
        return failure.message, (yield from add(me, 1))

    kill, add = counter.call("die", die, suspends=True), counter.call("add", increment)
    assert result_of(body) == ("entity call failed: Counter.die panicked: killed", 1)


def test_handler_calls_out_only_after_its_earlier_turns_are_committed(counter: EntityType) -> None:
    failures = 3
    events = []

    def ask(me: Process, count: int) -> Steps:
        return count, (yield from note(me, 2))

    def change(_me: Process, count: int) -> tuple[int, None]:
        defer_effect(lambda: events.append("committed"))
        return count + 1, None

    def body(me: Process) -> Steps:
        yield from note(me, 2)
        yield from add(me, 1)
        events.clear()
        store = runtime.sandbox().store
        commit = store.commit

        async def unreliable(batch: Any) -> bool:
            nonlocal failures
            if batch.states and failures:
                failures -= 1
                raise StoreUnavailable("no connection")
            return await commit(batch)

        store.commit = unreliable  # type: ignore[method-assign]
        # The new process starts only after this one has made its call.
        second = spawn(call_out, 1)
        second.at_exit(me.send)
        yield from changing(me, 1)
        yield from me.receive()

    note = counter.call("note", lambda _me, n: (n, events.append("called")), inline=True)
    add, changing = counter.call("add", increment), counter.call("change", change, inline=True)
    call_out = counter.call("ask", ask, suspends=True)
    result_of(body)
    assert events == ["committed", "called"]


def test_rolled_back_handler_calls_no_other_entity(counter: EntityType) -> None:
    rolled_back, calling = trio.Event(), trio.Event()

    def ask(me: Process, count: object) -> Steps:
        if count is print:
            yield from me.trio(rolled_back.wait)
            calling.set()
            yield from add(me, 2)
        return count, None

    def held(operation: Any) -> Any:
        async def wait_for_handler(*arguments: Any) -> Any:
            driver = runtime.current_driver()
            if driver.host.owner.abandoned:
                # Any other event kills the handler before it can call.
                (handler,) = driver._processes.values()
                handler.at_exit(lambda _handler: calling.set())
                rolled_back.set()
                await calling.wait()
            return await operation(*arguments)

        return wait_for_handler

    def body(me: Process) -> Steps:
        yield from add(me, 1)
        store: Any = runtime.sandbox().store
        store.commit, store.is_current = held(store.commit), held(store.is_current)
        spawn(call_out, 1).at_exit(me.send)
        yield from failure_of(spoil(me, 1))
        yield from me.receive()
        return (yield from add(me, 2))

    spoil = counter.call("spoil", lambda _me, _count: (print, None), inline=True)
    add, call_out = counter.call("add", increment), counter.call("ask", ask, suspends=True)
    assert result_of(body) == 1


def test_unreadable_reply_is_unknown(counter: EntityType, monkeypatch: pytest.MonkeyPatch) -> None:
    def unreadable(_data: bytes) -> None:
        raise UnreadableState("unknown type Main.New")

    def body(me: Process) -> Steps:
        yield from add(me, 1, id="x")
        return (yield from failure_of(add(me, 1, id="x")))

    add = counter.call("add", increment)
    monkeypatch.setattr(definition, "decode_term", unreadable)
    failure = result_of(body)
    assert isinstance(failure.error, call_error.NoReply)
    assert failure.message.endswith("cannot read the reply: unknown type Main.New")


def damage(me: Process, sql: str) -> Steps:
    """Stop the runtime, so that it forgets its entities, and change the store."""
    runtime.current_driver().stop()
    yield from me.trio(runtime.sandbox().store.select, sql)


@pytest.mark.parametrize(
    ("change", "subject"),
    [
        ("states SET state = x'03'", "state"),
        ("states SET state = NULL", "state"),
        ("requests SET reply = x'03'", "reply for the id"),
    ],
)
def test_changed_row_is_refused_for_its_key_only(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch, change: str, subject: str
) -> None:
    # The second driver would wait for a second before it evicts the stopped one.
    monkeypatch.setattr("meshrt.durable.entities.rules.settings.Settings.disconnected_lease", 0.0)

    def body(me: Process) -> Steps:
        yield from add(me, 1, id="x")
        yield from damage(me, f"UPDATE _mesh_store_{change}")
        id_ = "x" if change.startswith("requests") else None
        return (yield from failure_of(add(me, 1, id=id_))).message, (yield from add(me, 2))

    add = counter.call("add", increment)
    message, other = result_of(body)
    assert message.endswith(f"refused: the stored {subject} cannot be read: {MISMATCH}")
    assert other == 1


def test_changed_timer_does_not_run_and_stays_in_the_store(counter: EntityType) -> None:
    def body(me: Process) -> Steps:
        yield from add(me, 1, 5, after=10)
        yield from damage(me, "UPDATE _mesh_store_messages SET arguments = x'9107'")
        with pytest.raises(Panic, match="a stored cast or timer failed"):
            yield from entity.advance(me, 10)
        sql = "SELECT error FROM _mesh_store_messages"
        return (yield from get(me, 1)), (yield from me.trio(runtime.sandbox().store.select, sql))

    add = counter.cast("add", lambda _me, count, amount: count + amount)
    get = counter.call("get", lambda _me, count: (count, count))
    count, [(error,)] = result_of(body)
    assert count == 0
    assert error.startswith("the stored cast cannot be read: its checksum does not match")


@pytest.mark.parametrize("place", ["brief turn", "process", "job"])
def test_cast_that_stops_the_program_counts_as_a_crash(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch, place: str
) -> None:
    def leave(_me: Process, _count: int) -> int:
        raise SystemExit(2)

    def leave_in_job(me: Process, _count: int) -> Steps:
        job.start(me, leave, me, 0)
        yield from me.receive()

    def send(_me: Process, count: int) -> tuple[int, None]:
        stop.in_turn(1)
        return count + 1, None

    def main(me: Process) -> Steps:
        owner = runtime.current_driver().host.owner
        finish = owner.finish

        def record(turn: Turn, now: float) -> None:
            if turn.message is not None:
                outcomes.append((turn.data, turn.crashes))
            finish(turn, now)

        monkeypatch.setattr(owner, "finish", record)
        yield from start(me, 1)
        yield from me.receive()

    outcomes: list[tuple[bytes, int]] = []
    handler = leave_in_job if place == "job" else leave
    stop = counter.cast("stop", handler, inline=place == "brief turn", suspends=place == "job")
    start = counter.call("start", send)
    assert run(main) == 2
    assert outcomes == [(b"the handler stopped the program", 1)]


def outcome_during_shutdown(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch, handler: Callable[..., Steps]
) -> tuple[int, Any]:
    """Return the status and value of a turn that begins while the last process is exiting."""

    def request() -> None:
        # Like a call of another node, this one has no local process.
        fields = protocol.CallFields(counter.name, encode_key(1), "late", "", encode_term(()))
        driver = runtime.current_driver()
        driver.host.call(Call(fields, (), time.monotonic() + 30, NULL_PID), time.monotonic())
        driver.synchronize()

    def last(me: Process) -> Steps:
        me.at_exit(lambda _process: request())
        yield from me.receive()

    def main(me: Process) -> Steps:
        yield from add(me, 1)
        driver = runtime.current_driver()
        finish = driver.host.owner.finish

        def record(turn: Turn, now: float) -> None:
            outcomes.append((turn.status, turn.value))
            finish(turn, now)
            driver.stop()

        monkeypatch.setattr(driver.host.owner, "finish", record)
        spawn(last)

    outcomes: list[tuple[int, Any]] = []
    add = counter.call("add", increment)
    counter.call("late", handler, suspends=True)
    assert run(main) == 0
    return outcomes[0]


def test_turn_that_the_shutdown_kills_is_redirected(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def wait(me: Process, _count: int) -> Steps:
        yield from me.receive()

    monkeypatch.setattr("meshrt.process.lifecycle.TERMINATE_SECONDS", -0.5)
    assert outcome_during_shutdown(counter, monkeypatch, wait) == (protocol.REDIRECTED, None)


def test_turn_can_await_a_job_during_the_shutdown(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def delegate(me: Process, count: int) -> Steps:
        return count, (yield from job.wait(me, job.start(me, lambda: 7)))

    assert outcome_during_shutdown(counter, monkeypatch, delegate) == (protocol.OK, Ok(7))


def test_turn_whose_job_needs_a_stopped_service_is_redirected(
    counter: EntityType, monkeypatch: pytest.MonkeyPatch
) -> None:
    def call_service() -> None:
        raise CallFailed(NO_PROCESS)

    def delegate(me: Process, count: int) -> Steps:
        return count, (yield from job.wait(me, job.start(me, call_service)))

    assert outcome_during_shutdown(counter, monkeypatch, delegate) == (protocol.REDIRECTED, None)


def test_query_is_retried_and_leaves_nothing_behind(counter: EntityType) -> None:
    async def flaky(store: Any) -> Any:
        if failures:
            raise failures.pop()
        return await store.select("SELECT 7")

    async def unavailable(_store: Any) -> None:
        main.send("attempted")
        raise StoreUnavailable("the row is locked")

    def wait_for_stop(me: Process) -> Steps:
        with pytest.raises(StoreUnavailable, match="has stopped"):
            yield from runtime.current_driver().query(me, unavailable, 600)
        main.send("stopped")

    def body(me: Process) -> Steps:
        nonlocal main
        main, driver = me, runtime.current_driver()
        with pytest.raises(KeyError):
            yield from driver.query(me, flaky, 600)
        assert (yield from driver.query(me, flaky, 600)) == [(7,)]
        caller = spawn(driver.query, unavailable, 600)
        yield from me.receive()
        caller.interrupt(KILLED)
        yield from me.trio(driver.until, lambda: not driver.writer.queries)
        with pytest.raises(StoreUnavailable):
            yield from driver.query(me, unavailable, 0)
        assert not driver.writer.queries
        spawn(wait_for_stop)
        yield from me.trio(driver.until, lambda: driver.writer.queries)
        driver.stop()
        while (yield from me.receive()) != "stopped":
            pass

    main: Any = None
    failures = [StoreUnavailable("the connection was lost"), KeyError("a bug")]
    result_of(body)
