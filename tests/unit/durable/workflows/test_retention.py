"""The expiry of finished runs, and the messages that arrive after it."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.wire import statuses
from meshrt.durable.workflows.registry import TailCall
from meshrt.durable.workflows.rules import lifecycle
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.values import Ok, Some
from tests.unit.durable.workflows.program import (
    GO,
    HOUR,
    NOT_FOUND,
    WEEK,
    Program,
    await_run,
    panic,
    receive,
    signal,
    sleep,
    start,
)


def test_finished_run_expires_with_all_its_rows(program: Program) -> None:
    run = program.run(program.step("pay"), partial(sleep, 1))
    run.signal()
    program.advance(1)
    program.advance(WEEK - 1)
    assert run.result == Ok(None)
    program.advance(1)
    assert run.result == NOT_FOUND
    for table in "journal", "runs", "messages":
        assert not program.sql(f"SELECT 1 FROM _mesh_store_{table}")


def test_late_expiry_spares_a_new_run_with_the_same_id(program: Program) -> None:
    flow = program.workflow(lambda: 7)
    old = program.start(flow).record.uid
    program.advance(WEEK)
    run = program.start(flow)
    run.request("expire", old)
    assert run.result == Ok(7)


def test_late_messages_to_an_expired_run_are_ignored(program: Program) -> None:
    run = program.handle(program.workflow(receive))
    for message in [
        ("wake",),
        ("check_expiry",),
        ("notify",),
        ("notify_page", 1),
        ("forget_crashes",),
        ("await_cancellation",),
        ("expire", "uid"),
        ("cancel", False, "parent"),
        ("lose", 1, False),
        ("claim", 1, "peer", 1),
    ]:
        assert not run.request(*message)
    assert (run.result, program.crashes) == (NOT_FOUND, [])


def test_executor_of_a_deleted_run_stops(program: Program) -> None:
    pay = program.step("pay", is_slow=True)
    run = program.run(pay, program.step("ship"))
    run.request("expire", run.record.uid)
    pay.finish()
    assert (program.effects, program.processes) == (["pay"], [])


def test_child_is_kept_until_its_parent_makes_a_tail_call(program: Program) -> None:
    child = program.workflow(lambda: 7, name="child")

    def body(round_: int = 1) -> Any:
        start(str(round_), child)
        return TailCall((2,)) if round_ == 1 else receive()

    run = program.run(body)
    program.advance(WEEK)
    assert [program.handle(child, id_).result for id_ in "12"] == [NOT_FOUND, Ok(7)]
    program.advance(HOUR)
    run.signal()
    program.advance(WEEK - HOUR)
    assert (run.state, program.handle(child, "2").result) == ("completed", NOT_FOUND)


@pytest.mark.parametrize("is_reused", [False, True])
def test_child_expires_after_its_parent(program: Program, is_reused: bool) -> None:
    child = program.workflow(receive, name="child")
    program.run(partial(start, "a", child))
    program.advance(WEEK)
    if is_reused:
        program.run(receive)
    program.handle(child).signal()
    program.advance(WEEK)
    assert program.handle(child).result == NOT_FOUND


@pytest.mark.parametrize(("last", "state"), [(int, "completed"), (panic, "blocked")])
def test_run_of_clustered_work_hands_over_its_outcome_and_is_deleted(
    program: Program, last: Callable[[], Any], state: str
) -> None:
    run = program.run(receive, last, on_settled=lambda record: program.effects.append(record.state))
    run.signal()
    assert (program.effects, run.result) == ([state], NOT_FOUND)


def test_id_of_a_signal_does_not_apply_to_a_later_run(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_RETENTION_MS", "1000")
    flow = program.workflow(lambda: (receive(), receive()))
    for value in 1, 1, 2:
        run = program.start(flow)
        for _ in range(2):
            program.do(signal, run.run, GO, value, "once")
        run.signal(9)
        assert run.result == Ok((Some(value), Some(9)))
        program.advance(1000)
        program.do(signal, run.run, GO, value, "once")


@pytest.mark.parametrize("is_step", [False, True])
def test_repeated_operation_does_not_signal_a_later_run(
    program: Program, is_step: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_RETENTION_MS", "100")
    target = program.workflow(receive, name="target")
    send = partial(signal, program.start(target).run, GO, 1, "once")
    program.fail("signal", statuses.UNAVAILABLE, is_applied=True)
    sender = program.run(program.step("send", send) if is_step else send)
    program.advance(100)
    later = program.start(target)
    program.advance(1000)
    assert (sender.state, later.state) == ("completed", "waiting")


def test_waiting_run_uses_no_memory(program: Program) -> None:
    program.run(receive)
    program.wait(300)
    assert (program.processes, len(program.driver.host.owner.entities)) == ([], 0)


def test_signal_deletes_the_timer_of_its_wait(program: Program) -> None:
    program.run(partial(receive, HOUR), receive).signal()
    assert not program.sql("SELECT 1 FROM _mesh_store_messages")


PAGES = "SELECT position FROM _mesh_store_journal WHERE stream LIKE '%/watchers' ORDER BY 1"


@pytest.fixture
def small_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lifecycle, "_MAX_NAMES_SIZE", 10)


@pytest.mark.usefixtures("small_pages")
def test_late_request_for_pages_spares_the_watchers_of_a_resumed_run(program: Program) -> None:
    run = program.run(receive, program.step("pay", failures=1, retries=0), receive)
    watcher = program.workflow(partial(await_run, run.run, HOUR), name="watcher")
    program.start(watcher, "a")
    run.signal()
    run.request("notify_page", 2)
    run.resume()
    program.start(watcher, "b")
    run.request("notify_page", 1)
    assert program.sql(PAGES) == [1]


@pytest.mark.usefixtures("small_pages")
@pytest.mark.parametrize("pages", [1, 2])
def test_missing_page_is_not_replaced_by_the_next_one(program: Program, pages: int) -> None:
    run = program.run(receive)
    for id_ in range(pages):
        run.request("subscribe", (run.address.type, str(id_)))
    program.sql("DELETE FROM _mesh_store_journal WHERE stream LIKE '%/watchers' AND position = 0")
    with pytest.raises(CallFailed, match="it is missing"):
        run.request("notify_page", pages)
