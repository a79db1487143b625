"""`Workflow.attempt_number`: each execution of a step has a greater number than the one before."""

from collections.abc import Callable

import pytest

from meshrt.durable.workflows.operations import api
from meshrt.values import Ok, Panic
from tests.unit.durable.workflows.program import Program


@pytest.mark.parametrize("interrupt", [Program.restart, Program.evict])
def test_interrupted_attempt_counts(program: Program, interrupt: Callable[[Program], None]) -> None:
    pay = program.step("pay", api.attempt_number, is_slow=True, retries=0)
    run = program.run(pay)
    interrupt(program)
    program.wait(1000)
    pay.finish()
    assert run.result == Ok(2)


def test_number_keeps_growing_after_a_resumption(program: Program) -> None:
    run = program.run(program.step("pay", api.attempt_number, failures=2, retries=0))
    run.resume()
    run.resume()
    assert run.result == Ok(3)


def test_failure_without_a_reason_counts_during_an_outage(program: Program) -> None:
    numbers: list[int] = []

    def fail() -> None:
        numbers.append(api.attempt_number())
        api.retry("")

    pay = program.step("pay", fail, is_slow=True)
    program.run(pay)
    program.disconnect_store()
    program.wait(30_000)
    pay.finish()
    program.reconnect_store()
    pay.finish()
    assert numbers == [1, 2]


def test_each_call_counts_from_one_and_a_nested_step_has_the_outer_number(program: Program) -> None:
    inner = program.step("inner", api.attempt_number)
    outer = program.step("outer", inner, failures=1, retries=0)
    run = program.run(lambda: (outer(), inner()))
    run.resume()
    assert run.result == Ok((2, 1))


def test_number_is_one_outside_of_a_workflow_and_needs_a_step(program: Program) -> None:
    program.restart()
    assert program.call(program.step("pay", api.attempt_number)) == 1
    with pytest.raises(Panic, match="can be used only in a step"):
        program.call(api.attempt_number)
