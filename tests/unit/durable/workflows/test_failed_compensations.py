"""Compensations that return `Err`, and the log of the runs that do."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.sharding.definition import ShardedService, request_key
from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.rules import protocol
from meshrt.durable.workflows.admin.dry_run import DryRun, Lineage
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.durable.workflows.rules.lifecycle import input_entry
from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Ok, workflow_error
from tests.unit.durable.workflows.program import (
    CANCELLED,
    GO,
    HOUR,
    FakeStep,
    Program,
    RunHandle,
    attempt,
    await_run,
    pause,
    receive,
    signal,
    start,
)

FAILED = Ok(Err("not shipped"))


def step_with(program: Program, name: str, *results: Any) -> FakeStep:
    """Define a step that returns each of `results` once."""
    return program.step(name, partial(next, iter(results)))


def fail_with(program: Program, compensation: Callable[[], Any]) -> RunHandle:
    """Start a run that fails, and has the compensations `compensation` and then `release`."""
    register = partial(api.on_failure, compensation)
    return program.run(program.undo("release"), register, lambda: Err("not shipped"))


def dry_run_problem(program: Program, run: RunHandle) -> str:
    """Return the reason why the current definition cannot replay a run, or ""."""
    workflow, record = WORKFLOWS[run.address.type], run.record
    entries = [input_entry(record, encode_term(()), 0), *run.entries]
    dry_run = DryRun(workflow, run.run.id, record, entries, Lineage(workflow, []))
    program.call(Suspending(dry_run.run))
    return dry_run.problem.text if dry_run.problem else ""


def test_error_blocks_the_run_before_the_remaining_compensations(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    run = fail_with(program, step_with(program, "refund", Err("down")))
    assert run.result == Err(workflow_error.Blocked('a compensation returned Err("down")'))
    assert run.journal == ["step refund returned", "compensation failed"]
    run.cancel()
    assert (run.state, program.effects) == ("blocked", ["refund"])
    assert "`meshc workflows cancel --force flow a`" in capfd.readouterr().err
    run.force_cancel()
    assert (run.result, program.effects) == (CANCELLED, ["refund"])


def test_each_resumption_runs_the_failed_step_with_the_same_key(program: Program) -> None:
    refund = step_with(program, "refund", Err("down"), Err("still down"), Ok(None))
    run = fail_with(program, refund)
    program.restart()
    assert (run.state, program.effects) == ("blocked", ["refund"])
    run.resume()
    assert "still down" in run.record.error
    assert dry_run_problem(program, run) == ""
    run.resume()
    assert (run.result, program.effects) == (FAILED, ["refund"] * 3 + ["release"])
    assert len({*refund.keys}) == 1


def test_provider_whose_first_answer_is_lost_refunds_once(program: Program) -> None:
    refunds: set[str] = set()
    answers = [Ok(None), Err("timeout")]

    def post() -> Any:
        refunds.add(api.idempotency_key("refund"))
        return answers.pop()

    run = fail_with(program, program.step("refund", post))
    run.resume()
    assert (run.result, answers, len(refunds)) == (FAILED, [], 1)


def test_equal_calls_of_a_step_keep_their_own_keys(program: Program) -> None:
    refund = step_with(program, "refund", Err("down"), Ok(1), Ok(2))
    results = []

    def compensate() -> Any:
        results[:] = refund(), refund()
        return results[0]

    run = fail_with(program, compensate)
    run.resume()
    assert (run.result, results) == (FAILED, [Ok(2), Ok(1)])
    assert refund.keys[2] == refund.keys[0] != refund.keys[1]


@pytest.mark.parametrize(
    "make_id",
    [api.idempotency_key, lambda _name: api.idempotency_key(), lambda name: name * 512],
    ids=["named key", "plain key", "longest id"],
)
def test_step_repeats_only_its_entity_calls_that_have_failed(
    program: Program, make_id: Callable[[str], str]
) -> None:
    replies = [Ok("first"), Err("closed"), Err("closed"), Ok("second")]
    add = program.counter(lambda _count: replies.pop(0))
    refund = program.step("refund", lambda: [add(n, id=make_id(str(n))) for n in (0, 1)][-1])
    run = fail_with(program, refund)
    for remaining in (2, 1):
        assert (run.state, len(replies)) == ("blocked", remaining)
        program.advance(100 * HOUR)
        program.restart()
        program.wait(1000)
        run.resume()
    assert (run.result, program.effects.count("add")) == (FAILED, 4)


@pytest.mark.parametrize("second", [Ok(None), Err("closed")])
def test_attempts_of_one_try_share_the_reply_of_an_entity(program: Program, second: Any) -> None:
    add = program.counter(lambda count: Err("closed") if count == 1 else second)

    def post() -> Any:
        reply = add(id=api.idempotency_key())
        return pause(HOUR) if len(refund.keys) == 2 else reply

    refund = program.step("refund", post)
    run = fail_with(program, refund)
    run.resume()
    program.evict()
    program.wait(20_000)
    assert (len(refund.keys), program.effects.count("add")) == (3, 2)
    assert run.state == ("blocked" if isinstance(second, Err) else "completed")


def test_step_repeats_only_its_calls_of_keys_that_have_failed(program: Program) -> None:
    replies = [Ok("first"), Err("closed"), Ok("second")]

    def init(_me: object, _key: int) -> Any:
        yield from ()
        return 0

    service = ShardedService("Main.Seat")
    service.shard(init, "Int", "Int", "")
    free = service.call("free", lambda _me, state: (state, replies.pop(0)), "() -> Result")

    def post() -> Any:
        send = Suspending(partial(request_key, id=api.idempotency_key()))
        return [send(free, seat) for seat in (0, 1)][-1]

    run = fail_with(program, program.step("refund", post))
    assert run.state == "blocked"
    run.resume()
    assert (run.result, replies) == (FAILED, [])


def test_cancelled_run_blocks_too(program: Program) -> None:
    refund = step_with(program, "refund", Err("down"), Ok(None))
    run = program.run(program.undo("release"), partial(api.on_failure, refund), receive)
    run.cancel()
    assert (run.state, program.effects) == ("blocked", ["refund"])
    run.resume()
    assert (run.result, program.effects) == (CANCELLED, ["refund", "refund", "release"])


@pytest.mark.parametrize("is_applied", [False, True])
@pytest.mark.parametrize("request_name", ["fail", "begin"])
def test_lost_commit_neither_skips_nor_repeats_the_step(
    program: Program, request_name: str, is_applied: bool
) -> None:
    lose = partial(program.fail, request_name, protocol.UNAVAILABLE, is_applied=is_applied)
    lose()
    run = fail_with(program, step_with(program, "refund", Err("down"), Ok(None)))
    program.wait(300)
    assert (run.state, program.effects) == ("blocked", ["refund"])
    lose()
    run.resume()
    program.wait(300)
    assert (run.result, program.effects) == (FAILED, ["refund", "refund", "release"])


def test_resumption_survives_the_loss_of_its_node(program: Program) -> None:
    refund = step_with(program, "refund", Err("down"), Ok(None))
    run = fail_with(program, refund)
    refund.is_slow = True
    run.resume()
    refund.is_slow = False
    program.evict()
    program.wait(20_000)
    assert (run.result, program.effects) == (FAILED, ["refund"] * 3 + ["release"])
    assert len({*refund.keys}) == 1


def test_steps_before_and_after_the_failed_one_are_not_repeated(program: Program) -> None:
    unlock, audit = program.step("unlock"), program.counter()
    refund = step_with(program, "refund", Err("down"), Ok(None))
    thank = program.step("thank")

    def compensate() -> Any:
        unlock()
        result = refund()
        audit()
        return Err("no refund") if isinstance(result, Err) else thank()

    run = fail_with(program, compensate)
    run.resume()
    assert run.result == FAILED
    assert program.effects == ["unlock", "refund", "add", "refund", "thank", "release"]


def test_failure_that_a_later_step_has_made_up_for_is_not_repeated(program: Program) -> None:
    card, voucher = step_with(program, "card", Err("down")), program.step("voucher")
    restock = step_with(program, "restock", Err("down"), Ok(None))
    run = fail_with(program, lambda: [card(), voucher(), restock()][-1])
    run.resume()
    assert run.result == FAILED
    assert program.effects == ["card", "voucher", "restock", "restock", "release"]


def test_step_whose_error_is_returned_takes_priority_over_a_later_one(program: Program) -> None:
    refund = step_with(program, "refund", Err("down"), Ok(None))
    mail, text = step_with(program, "mail", Err("down")), program.step("text")
    run = fail_with(program, lambda: [refund(), mail(), text()][0])
    run.resume()
    assert run.result == FAILED
    assert program.effects == ["refund", "mail", "text", "refund", "release"]


def test_one_resumption_repeats_all_failures_at_the_end(program: Program) -> None:
    refund = step_with(program, "refund", Ok(1), Err("down"), Err("down"), Ok(2), Ok(3))

    def compensate() -> Any:
        results = [refund(item) for item in (1, 2, 3)]
        return next((result for result in results if isinstance(result, Err)), None)

    run = fail_with(program, compensate)
    run.resume()
    assert (run.result, program.effects[3:]) == (FAILED, ["refund 2", "refund 3", "release"])


def test_step_without_retries_left_is_repeated(program: Program) -> None:
    run = fail_with(program, partial(attempt, program.step("refund", failures=1, retries=0)))
    assert run.state == "blocked"
    run.resume()
    assert (run.result, program.effects) == (FAILED, ["refund", "refund", "release"])


@pytest.mark.parametrize("id_", [None, "refund"])
def test_entity_handles_the_call_again(program: Program, id_: str | None) -> None:
    add = program.counter(lambda count: Err("no") if count < 3 else Ok(None))
    run = fail_with(program, partial(add, id=id_))
    for _ in range(2):
        assert run.state == "blocked"
        run.resume()
    assert (run.result, program.effects) == (FAILED, ["add"] * 3 + ["release"])


@pytest.mark.parametrize("error", ["down", "x" * 20_000], ids=["small", "large"])
@pytest.mark.parametrize("id_", [None, "go"])
def test_child_that_has_failed_starts_over(program: Program, error: str, id_: str | None) -> None:
    refund = step_with(program, "refund", Err(error), Err(error), Ok(None))
    child = program.workflow(receive, refund, name="child")

    def compensate() -> Any:
        handle = start("refund", child)
        signal(handle, GO, 0, id_)
        return await_run(handle, HOUR)._0

    run = fail_with(program, compensate)
    for _ in range(2):
        program.wait(300)
        assert run.state == "blocked"
        assert dry_run_problem(program, run) == ""
        run.resume()
    program.wait(300)
    assert (run.result, program.effects) == (FAILED, ["refund"] * 3 + ["release"])
    assert program.handle(child, "refund").result == Ok(Ok(None))


def test_child_that_was_cancelled_starts_over(program: Program) -> None:
    child = program.workflow(receive, program.step("refund"), name="child")
    run = fail_with(program, lambda: await_run(start("refund", child), HOUR))
    program.handle(child, "refund").cancel()
    program.wait(300)
    run.resume()
    program.handle(child, "refund").signal()
    program.wait(300)
    assert (run.result, program.effects) == (FAILED, ["refund", "release"])


def test_child_that_has_not_finished_is_only_awaited_again(program: Program) -> None:
    child = program.workflow(receive, receive, program.step("refund"), name="child")

    def compensate() -> Any:
        handle = start("refund", child)
        signal(handle, GO, 0)
        return await_run(handle, HOUR)

    run = fail_with(program, compensate)
    program.advance(HOUR)
    assert run.state == "blocked"
    run.resume()
    assert (run.state, program.effects) == ("waiting", [])
    program.handle(child, "refund").signal()
    program.wait(300)
    assert (run.result, program.effects) == (FAILED, ["refund", "release"])


def test_step_whose_value_becomes_an_error_is_repeated_with_its_key(program: Program) -> None:
    refund = step_with(program, "refund", Ok(503), Ok(200))
    run = fail_with(program, lambda: Ok(None) if refund() == Ok(200) else Err("rejected"))
    assert run.state == "blocked"
    run.resume()
    assert (run.result, program.effects) == (FAILED, ["refund", "refund", "release"])
    assert refund.keys[0] == refund.keys[1]


@pytest.mark.parametrize("steps", [[], ["refund"]])
def test_own_error_blocks_until_a_build_corrects_it(program: Program, steps: list[str]) -> None:
    refunds = [step_with(program, name, Ok(None)) for name in steps]
    result: Any = Err("a bug")
    run = fail_with(program, lambda: [*(refund() for refund in refunds), result][-1])
    run.resume()
    assert (run.state, program.effects) == ("blocked", steps)
    result = Ok(None)
    run.resume()
    assert (run.result, program.effects) == (FAILED, [*steps, "release"])


def test_correction_can_handle_an_error_after_several_tries(program: Program) -> None:
    refund, voucher = program.step("refund", lambda: Err("closed")), program.step("voucher")
    is_corrected = False
    run = fail_with(program, lambda: [refund(), voucher()][-1] if is_corrected else refund())
    run.resume()
    is_corrected = True
    assert dry_run_problem(program, run) == ""
    run.resume()
    assert (run.result, program.effects) == (FAILED, ["refund"] * 3 + ["voucher", "release"])


def test_dry_run_refuses_a_build_without_the_failed_step(program: Program) -> None:
    run = fail_with(program, step_with(program, "refund", Err("down")))
    program.workflow(program.undo("release"), program.undo("other"), lambda: Err("not shipped"))
    assert "is `step refund`, but this build has `step other`" in dry_run_problem(program, run)


def test_compensation_that_a_failed_try_has_registered_runs_once(program: Program) -> None:
    refund, note = step_with(program, "refund", Err("down"), Ok(None)), program.undo("note")
    run = fail_with(program, lambda: [note(), refund()][-1])
    run.resume()
    assert (run.result, program.effects) == (FAILED, ["refund", "refund", "note", "release"])


def test_run_that_returns_an_error_is_logged_once_without_secrets(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    program.fail("finish", protocol.UNAVAILABLE, is_applied=True)
    run = program.run(program.undo(failures=1), lambda: Err("postgres://ann:hunter2@db is down"))
    program.advance(1000)
    run.signal()
    program.restart()
    program.run(lambda: Ok(1), name="other")
    lines = [line for line in capfd.readouterr().err.splitlines() if "has failed" in line]
    assert len(lines) == 1
    cause = 'the workflow returned Err("postgres://***@db is down")'
    assert f"the run `a` of flow has failed: {cause}" in lines[0]
