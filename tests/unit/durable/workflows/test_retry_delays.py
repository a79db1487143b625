"""The option `delay:` of `Workflow.retry`."""

from functools import partial

import pytest

from meshrt.durable.workflows.operations import api
from tests.unit.durable.workflows.program import HOUR, Program

LIMITED = partial(api.retry, "status 429", HOUR)


def test_delay_replaces_the_backoff_and_uses_a_retry(program: Program) -> None:
    run = program.run(program.step("fetch", LIMITED, retries=1))
    program.advance(HOUR - 1)
    assert (run.state, program.effects) == ("retrying", ["fetch"])
    program.advance(1)
    assert (run.state, program.effects) == ("blocked", ["fetch", "fetch"])


def test_delayed_step_holds_no_permit(program: Program) -> None:
    flow = program.workflow(program.step("fetch", LIMITED, concurrency=1))
    assert [program.start(flow, id_, id_).state for id_ in "ab"] == ["retrying"] * 2


def test_delay_holds_in_an_outage_and_uses_no_retry(program: Program) -> None:
    fetch = program.step("fetch", LIMITED, is_slow=True, retries=0)
    run = program.run(fetch)
    program.disconnect_store()
    program.wait(8000)
    fetch.finish()
    program.reconnect_store()
    assert (run.state, run.record.attempts, program.effects) == ("retrying", 1, ["fetch"])


@pytest.mark.parametrize("delay", [-1, 10**12 + 1])
def test_invalid_delay_is_an_error(program: Program, delay: int) -> None:
    run = program.run(program.step("fetch", partial(api.retry, "busy", delay), retries=0))
    assert f"`delay` must be from 0 to {10**12}, but it is {delay}" in run.record.error
