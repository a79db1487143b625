"""Idempotency keys: nested steps, derived keys, and the time for which they are remembered."""

import re
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

import pytest

from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import TailCall
from meshrt.process.behaviours import job
from meshrt.process.behaviours.step_key import StepKey
from meshrt.process.core.process import current
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.python import current_step
from meshrt.values import Ok, Panic
from tests.unit.durable.workflows.program import (
    GO,
    HOUR,
    NOT_FOUND,
    WEEK,
    Program,
    RunHandle,
    attempt,
    pause,
    receive,
    signal,
    start,
)

await_job = Suspending(job.wait)


def directly(function: Callable[[], Any]) -> Any:
    return function()


def in_job(function: Callable[[], Any]) -> Any:
    return await_job(job.start(current(), function))


def ignoring_panics(function: Callable[[], Any]) -> None:
    with suppress(Panic):
        function()


@pytest.mark.parametrize("call", [directly, in_job, ignoring_panics])
def test_nested_step_that_reads_its_key_blocks_the_run_at_once(program: Program, call: Any) -> None:
    pay = program.step("pay", api.idempotency_key)
    order = program.step("order", lambda: [call(pay), pause(1), program.effects.append("paid")][-1])
    run = program.run(lambda: attempt(order))
    assert run.state == "blocked" and program.effects == ["order", "pay"]
    assert run.record.error.startswith("the step `pay` has no idempotency key")


def test_nested_step_outside_of_a_run_has_no_key(program: Program) -> None:
    order = program.step("order", program.step("pay", partial(api.idempotency_key, "a")))
    with pytest.raises(Panic, match="`pay` has no idempotency key"):
        program.call(order)


def test_job_keeps_its_key_while_its_owner_is_in_a_nested_step(program: Program) -> None:
    wait = program.step("wait", partial(pause, 5))
    order = program.step(
        "order", lambda: await_job([job.start(current(), api.idempotency_key), wait()][0])
    )
    assert program.run(order).result == Ok(Ok(order.keys[0]))


def test_job_that_outlives_a_nested_step_does_not_get_the_outer_key(program: Program) -> None:
    pay = program.step("pay", lambda: job.start(current(), api.idempotency_key))
    assert program.run(program.step("order", lambda: await_job(pay()))).state == "blocked"


def test_derived_keys_are_stable_distinct_and_short() -> None:
    assert StepKey("k").read("abc") == "k-ungWv48Bz-pBQUDeXa4iI7"
    names = [None, "", "1", "?", "\ud800", "é\r\n", "x" * 999, "x" * 1000]
    keys = {StepKey(f"{'f' * 32}-{n}").read(name) for n in (1, 11, 10**8 - 1) for name in names}
    assert len(keys) == 24 and all(re.fullmatch(r"[a-zA-Z0-9_-]{,64}", key) for key in keys)


def test_run_is_kept_while_the_step_that_started_it_can_run_again(program: Program) -> None:
    child = program.workflow(program.step("ship"), name="child")
    notify = program.step("notify", failures=1)
    run = program.run(program.step("order", lambda: (start("a", child), notify()), retries=0))
    program.advance(3 * WEEK)
    run.resume()
    assert run.state == "completed" and program.effects.count("ship") == 1
    program.advance(WEEK)
    assert program.handle(child).result == NOT_FOUND


def block_after(program: Program, effect: Callable[[str], Any]) -> RunHandle:
    """Return a run whose step has called `effect` with its key, and has been blocked for weeks."""
    notify = program.step("notify", failures=1)
    pay = program.step("pay", lambda: [effect(api.idempotency_key()), notify()][-1], retries=0)
    run = program.run(pay)
    program.advance(3 * WEEK)
    assert run.state == "blocked"
    return run


def ids_after_a_purge(program: Program) -> int:
    program.restart()
    program.wait(1000)
    return len(program.sql("SELECT 1 FROM _mesh_store_requests"))


def test_entity_remembers_ids_while_their_step_can_run_again(program: Program) -> None:
    add = program.counter()
    other = program.run(lambda: (receive(), receive()), name="other")

    def effects(key: str) -> None:
        add(id=key)
        add(id=api.idempotency_key("a"))
        in_job(partial(add, id=key[::-1]))
        spawn(lambda _me: add(id=f"{'a' * 32}-{key}7"))
        signal(other.run, GO, 1, key.upper())

    run = block_after(program, effects)
    assert ids_after_a_purge(program) == 5
    program.advance(WEEK)
    run.resume()
    assert (run.state, other.state, program.effects.count("add")) == ("completed", "waiting", 4)


@pytest.mark.parametrize(
    ("action", "rest"),
    [
        (RunHandle.resume, lambda: None),
        (RunHandle.resume, receive),
        (RunHandle.resume, lambda: TailCall(("again",))),
        (RunHandle.cancel, receive),
        (RunHandle.force_cancel, receive),
    ],
    ids=["completion", "next operation", "tail call", "cancellation", "forced cancellation"],
)
def test_id_expires_after_its_step(program: Program, action: Any, rest: Any) -> None:
    add = program.counter()
    run = block_after(program, lambda key: add(id=key))
    pay = program.step("pay")
    program.workflow(lambda *again: receive() if again else [pay(), rest()][-1])
    assert ids_after_a_purge(program) == 1
    action(run)
    program.advance(25 * HOUR)
    assert ids_after_a_purge(program) == 0


def test_one_key_for_different_calls_of_an_entity_is_refused_with_advice(program: Program) -> None:
    add = program.counter()
    run = block_after(program, lambda key: (add(0, id=key), add(1, id=key), add(0, "x", id=key)))
    assert program.effects.count("add") == 2 and "idempotency_key(name)" in run.record.error


def test_python_code_that_retries_an_effect_reads_the_same_key(program: Program) -> None:
    def charge() -> None:
        for _ in range(2):
            program.effects.append(current_step().idempotency_key())

    assert program.run(program.step("pay", charge, retries=0)).state == "completed"
    first, second = (effect for effect in program.effects if effect != "pay")
    assert first == second
