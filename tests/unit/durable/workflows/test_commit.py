"""`Workflow.commit`: the point of no return of a run."""

from typing import Any

import pytest

from meshrt.cluster.wire import statuses
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.workflows.admin import runs
from meshrt.durable.workflows.admin.requests import COMMITTED, objection
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import TailCall
from meshrt.durable.workflows.rules.requests import CancelRun
from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Ok, Some
from tests.unit.durable.workflows.operating import addresses, in_trio, problems
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    Program,
    await_run,
    cancel,
    panic,
    receive,
    start,
    status,
)

commit = Suspending(api.commit)
try_cancel = Suspending(api.try_cancel)

REFUSAL = "was not cancelled, because it has passed `Workflow.commit()`"


def test_earlier_cancellation_wins(program: Program) -> None:
    hold = program.step("hold", is_slow=True)
    run = program.run(hold, program.undo(), commit, program.step("post"))
    assert program.do(try_cancel, run.run)
    hold.finish()
    assert (run.result, program.effects) == (CANCELLED, ["hold", "undo"])
    assert run.journal == ["step hold returned", "commit cancelled", "step undo returned"]
    assert program.do(try_cancel, run.run)


def test_later_cancellation_is_refused_and_interrupts_nothing(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    post = program.step("post", is_slow=True, interruptible=True)
    run = program.run(program.undo(), commit, post, receive)
    assert not program.do(try_cancel, run.run)
    post.finish()
    program.restart()
    run.cancel()
    run.signal(1)
    assert (run.result, program.effects) == (Ok(Some(1)), ["post"])
    assert REFUSAL in capfd.readouterr().err


def test_commit_holds_if_its_verdict_is_lost(program: Program) -> None:
    replies = []
    flow = program.workflow(program.undo(), commit, program.step("post"))
    program.after("begin", lambda _call: replies.append(try_cancel(api.handle("a", flow))))
    program.fail("begin", statuses.UNKNOWN, is_applied=True)
    run = program.start(flow)
    program.wait(1000)
    assert (run.result, replies, program.effects) == (Ok(None), [False], ["post"])


def test_completed_run_is_too_late_to_cancel(program: Program) -> None:
    assert not program.do(try_cancel, program.run(lambda: 1).run)


def test_error_runs_only_the_later_compensations_also_after_a_replay(program: Program) -> None:
    run = program.run(program.undo("early"), commit, program.undo("late"), receive, lambda: Err(1))
    run.signal()
    assert (run.result, program.effects) == (Ok(Err(1)), ["late"])


def test_commit_outlasts_a_tail_call(program: Program) -> None:
    def body(is_first: bool = True) -> Any:
        return commit() or TailCall((False,)) if is_first else receive()

    run = program.run(body)
    assert (program.do(try_cancel, run.run), run.state) == (False, "waiting")


def test_compensation_cannot_commit(program: Program) -> None:
    run = program.run(lambda: api.on_failure(commit), lambda: Err(1))
    assert "a compensation cannot call `Workflow.commit`" in run.record.error


def test_blocked_run_is_abandoned_only_by_force(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    run = program.run(program.undo(), commit, panic)
    assert "cancel --force flow a`" in capfd.readouterr().err
    run.cancel()
    assert run.state == "blocked"
    (stored,) = program.call(in_trio, runs.find_runs, program.store, addresses(run))
    assert [objection(CancelRun(force), stored) for force in (False, True)] == [COMMITTED, ""]
    run.force_cancel()
    assert (run.result, program.effects) == (CANCELLED, [])


def test_cancelled_parent_compensates_after_its_committed_child(program: Program) -> None:
    part = program.workflow(commit, receive, program.step("post"), name="part")
    parent = program.run(program.undo(), lambda: await_run(start("b", part), HOUR))
    parent.cancel()
    assert program.sql("SELECT id FROM _mesh_store_messages WHERE handler = 'cancel'") == []
    error = program.call(status, parent.run)._0.error
    assert "its child `b` of part" in error
    assert "`meshc workflows cancel --force`" in error
    program.handle(part, "b").signal()
    assert (parent.result, program.effects) == (CANCELLED, ["post", "undo"])


def test_committed_child_does_not_await_its_cancelled_parent(program: Program) -> None:
    flow = program.workflow(lambda: start("b", part), receive)
    part = program.workflow(commit, lambda: await_run(api.handle("a", flow), 2**62), name="part")
    parent = program.start(flow)
    parent.cancel()
    assert (parent.result, program.handle(part, "b").result) == (CANCELLED, Ok(CANCELLED))


def test_body_receives_the_refusal(program: Program) -> None:
    other = program.start(program.workflow(commit, receive, name="other"))
    assert program.run(lambda: try_cancel(other.run)).result == Ok(False)


def test_stored_cancellation_is_logged_and_not_retried(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    desks = EntityType("Main.Desk", lambda _me, _key: 0, key_type="Int", state_type="Int")
    stop = desks.call("stop", lambda _me, state, run: (state, cancel(run)))
    run = program.run(commit, receive)
    program.do(Suspending(stop), 0, run.run)
    assert (run.state, program.sql("SELECT id FROM _mesh_store_messages")) == ("waiting", [])
    assert REFUSAL in capfd.readouterr().err


def test_build_without_the_commit_cannot_replay_the_run(program: Program) -> None:
    run = program.run(commit, receive)
    program.workflow(receive)
    assert "operation 1 of the journal is `commit`" in problems(program)[0]
    run.signal()
    assert run.state == "blocked"
