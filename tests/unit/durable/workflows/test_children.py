"""Parents and their children."""

from functools import partial
from typing import Any

import pytest

from meshrt.cluster.wire import statuses
from meshrt.durable.workflows.admin import runs
from meshrt.durable.workflows.admin.requests import ChildrenFirst
from meshrt.durable.workflows.operations import api, streams
from meshrt.durable.workflows.registry import TailCall
from meshrt.durable.workflows.rules.requests import ResumeRun
from meshrt.values import Err, Ok
from meshrt.values.structs.workflows import Run, Stream
from tests.unit.durable.workflows.operating import addresses, in_trio, problems, send
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    WEEK,
    Program,
    RunHandle,
    attempt,
    await_run,
    cancel,
    panic,
    receive,
    start,
    status,
)

ROOT = Run("Main.flow", "a", "()")


@pytest.mark.parametrize("lost_reply", ["", "note", "cancel_children", "await_child"])
def test_cancelled_parent_compensates_after_its_descendants(
    program: Program, lost_reply: str
) -> None:
    pay = program.step("pay", is_slow=True)
    leaf = program.workflow(pay, program.undo("leaf"), receive, name="leaf")
    child = program.workflow(
        program.undo("child"), partial(start, "c", leaf), receive, name="child"
    )
    run = program.run(program.undo("root"), partial(start, "b", child), receive)
    program.fail(lost_reply, statuses.UNAVAILABLE, is_applied=True)
    run.cancel()
    program.wait(300)
    assert (run.state, program.call(status, run.run)._0.operation) == ("waiting", "await child b")
    assert problems(program) == []
    pay.finish()
    assert (run.result, program.effects) == (CANCELLED, ["pay", "leaf", "child", "root"])
    assert program.call(status, run.run)._0.operation == ""


def test_cancelled_parent_stops_its_children_if_its_last_step_returns_an_error(
    program: Program,
) -> None:
    pay = program.step("pay", lambda: Err(1), is_slow=True)
    child = program.workflow(program.undo("child"), receive, name="child")
    run = program.run(program.undo("root"), partial(start, "a", child), pay)
    run.cancel()
    pay.finish()
    assert (run.result, program.effects) == (Ok(Err(1)), ["pay", "child", "root"])


def test_wait_for_children_of_all_rounds_needs_no_process_and_one_replay(program: Program) -> None:
    child = program.workflow(partial(api.on_failure, receive), receive, name="child")
    ids = [f"{number:02}" for number in range(20)]

    def body(is_first: bool = True) -> Any:
        program.effects.append("body")
        for id_ in ids[:2] if is_first else ids[2:]:
            start(id_, child)
        return TailCall((False,)) if is_first else receive()

    run = program.run(body)
    run.cancel()
    program.effects.clear()
    for id_ in reversed(ids):
        assert (run.state, program.processes) == ("waiting", [])
        program.handle(child, id_).signal()
    assert (run.result, program.effects) == (CANCELLED, ["body"])


@pytest.mark.parametrize("way_out", ["resume", "force child", "delete", "force parent"])
def test_parent_waits_idly_for_a_blocked_child(program: Program, way_out: str) -> None:
    flow = program.workflow(program.undo("child", failures=1, retries=0), receive, name="child")
    run = program.run(program.undo("root"), partial(start, "a", flow), receive)
    child = program.handle(flow)
    run.cancel()
    program.restart()
    program.advance(HOUR)
    assert (run.state, program.requests.count("await_child")) == ("waiting", 1)
    if way_out == "delete":
        child.request("expire", child.record.uid)
    actions = {"resume": child.resume, "force child": child.force_cancel, "delete": run.cancel}
    actions.get(way_out, run.force_cancel)()
    assert (run.result, "root" in program.effects) == (CANCELLED, way_out != "force parent")


@pytest.mark.parametrize("has_failed", [False, True])
def test_compensation_that_awaits_an_ancestor_does_not_deadlock(
    program: Program, has_failed: bool
) -> None:
    results: list[Any] = []
    undo = partial(api.on_failure, lambda: results.append(await_run(ROOT, HOUR)))
    leaf = program.workflow(undo, partial(Err, 1) if has_failed else receive, name="leaf")
    child = program.workflow(undo, partial(start, "a", leaf), receive, name="child")
    run = program.run(partial(start, "a", child), receive)
    run.cancel()
    assert (run.result, results) == (CANCELLED, [CANCELLED] * 2)


def test_child_can_cancel_and_await_its_parent(program: Program) -> None:
    parts = receive, partial(cancel, ROOT), partial(await_run, ROOT, HOUR)
    child = program.workflow(program.undo("child"), *parts, name="child")
    run = program.run(program.undo("root"), partial(start, "a", child), receive)
    program.handle(child).signal()
    assert (run.result, program.effects) == (CANCELLED, ["child", "root"])


@pytest.mark.parametrize("has_other", [False, True])
def test_compensation_after_an_error_waits_for_the_cancelled_children(
    program: Program, has_other: bool, capfd: pytest.CaptureFixture[str]
) -> None:
    undo = program.step("child", is_slow=True)
    child = program.workflow(partial(api.on_failure, undo), receive, name="child")

    def fan_out() -> Any:
        for id_ in "ab":
            api.on_failure(partial(cancel, start(id_, child)))
        if has_other:
            start("other", child)
        return Err(1)

    run = program.run(program.undo("root", failures=1), fan_out)
    for _ in "ab":
        assert (program.effects, problems(program)) == (["child", "child"], [])
        undo.finish()
    program.advance(1000)
    assert run.result == Ok(Err(1))
    assert capfd.readouterr().err.count("compensates while its child") == has_other


@pytest.mark.parametrize("earlier", ["finished", "running", "other arguments"])
@pytest.mark.parametrize("is_fixed", [False, True])
def test_reused_child_id_blocks_until_it_is_fixed_or_cancelled(
    program: Program, earlier: str, is_fixed: bool
) -> None:
    bill = program.step("bill")
    child = program.workflow(lambda _: (bill(), earlier == "running" and receive()), name="child")
    undo = program.undo()
    ids = ["a", "a"]

    def body(day: int = 0) -> Any:
        undo()
        attempt(lambda: start(ids[day], child, day if earlier == "other arguments" else 0))
        return None if day else TailCall((1,))

    run = program.run(body)
    run.resume()
    assert run.state == "blocked"
    assert "Give each child its own id" in run.record.error
    if is_fixed:
        ids[1] = "b"
        assert problems(program) == []
        run.resume()
        assert (run.result, program.effects) == (Ok(None), ["bill", "bill"])
    else:
        run.cancel()
        assert (run.result, program.effects) == (CANCELLED, ["bill", "undo"])


def test_child_of_an_earlier_run_with_the_same_id_blocks_until_it_expires(program: Program) -> None:
    child = program.workflow(program.step("bill"), receive, name="child")
    flow = program.workflow(partial(start, "a", child))
    assert program.start(flow).state == program.start(flow, "b").state == "completed"
    program.advance(WEEK)
    run = program.start(flow)
    assert "an earlier run with this id" in run.record.error
    program.handle(child).signal()
    program.advance(WEEK)
    run.resume()
    assert (run.state, program.effects) == ("completed", ["bill", "bill"])


def blocked_chain(program: Program) -> list[RunHandle]:
    """Return a blocked run, its child and its grandchild, which will need a signal."""
    pay = program.step("pay", failures=1, retries=0)

    def body(depth: int) -> None:
        if depth == 2:
            pay()
            receive()
        elif await_run(start(str(depth + 1), flow, depth + 1), HOUR) != Ok(None):
            panic()

    flow = program.workflow(body)
    assert program.start(flow, "0", 0).state == "blocked"
    return [program.handle(flow, id_) for id_ in "012"]


def test_children_are_resumed_first(program: Program) -> None:
    chain = addresses(*blocked_chain(program))
    order = ChildrenFirst()
    for run in program.call(in_trio, runs.find_runs, program.store, chain):
        order.add(run)
    assert order.sorted() == chain[::-1]


def test_parent_keeps_waiting_for_a_child_whose_resumption_is_stored(program: Program) -> None:
    child = program.run(program.step("pay", failures=1, retries=0), name="child")
    with program.holding_casts():
        send(program, ResumeRun(), child)
        run = program.run(partial(await_run, child.run, HOUR))
    program.wait(3000)
    assert run.result == Ok(Ok(None))


@pytest.mark.parametrize("is_stream", [False, True])
def test_caller_keeps_waiting_for_a_run_whose_resumption_is_stored(
    program: Program, is_stream: bool
) -> None:
    run = program.run(program.step("pay", failures=1, retries=0))
    read = partial(streams.read, run.run, Stream("log", "Int"), 0, HOUR)
    wait = (lambda: Ok([*read()] or None)) if is_stream else partial(await_run, run.run, HOUR)
    with program.holding_casts():
        send(program, ResumeRun(), run)
        results = program.in_background(wait)
    program.wait(3000)
    assert results == [Ok(None)]


def test_await_does_not_time_out_while_its_run_is_blocked(program: Program) -> None:
    chain = blocked_chain(program)
    program.advance(WEEK)
    send(program, ResumeRun(), *chain)
    program.wait(3000)
    chain[-1].signal()
    assert chain[0].result == Ok(None)


@pytest.mark.parametrize("waits", [False, True])
def test_body_cannot_start_one_child_twice(program: Program, waits: bool) -> None:
    child = program.workflow(program.step("bill"), name="child")
    ids = ["a", "a"]
    run = program.run(lambda: [(start(id_, child), waits and receive(0)) for id_ in ids])
    program.wait(300)
    assert run.state == "blocked" and "has already started the child `a`" in run.record.error
    ids[1] = "b"
    run.resume()
    program.wait(300)
    assert (run.state, program.effects) == ("completed", ["bill", "bill"])


def test_run_cannot_start_itself(program: Program) -> None:
    flow = program.workflow(lambda: start("a", flow))
    run = program.start(flow)
    assert "would be this run itself" in run.record.error
    run.cancel()
    assert run.result == CANCELLED
