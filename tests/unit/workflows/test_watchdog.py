"""Steps whose node cannot prove that it is still a member."""

from __future__ import annotations

from math import inf

import pytest

from meshrt.entities import runtime
from meshrt.process import Process
from meshrt.values import Ok
from meshrt.workflows import api
from meshrt.workflows.definition import define_step, define_workflow
from tests.unit.entities.driving import Steps, result_of

pytestmark = pytest.mark.usefixtures("empty_program")


def test_step_is_stopped_logged_and_repeated_when_the_lease_expires(
    capfd: pytest.CaptureFixture[str],
) -> None:
    keys: list[str] = []

    def work(me: Process) -> Steps:
        keys.append(api.idempotency_key())
        if len(keys) == 1:
            driver = runtime.current_driver()
            driver.writer.confirmed_at = -inf
            for listener in driver.after_step:
                listener()
            yield from me.receive()
        return len(keys)

    def body(me: Process) -> Steps:
        step = define_step("Main.work", work, "()", "Int", retries=0)
        run = yield from api.start(me, "a", define_workflow("Main.flow", step, "()", "Int"))
        return (yield from api.await_run(me, run, 10_000))

    assert (result_of(body), len(set(keys))) == (Ok(2), 1)
    assert "`work` in the run `a` of flow was stopped and will run again" in capfd.readouterr().err
