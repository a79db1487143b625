"""Runs in situations that have caused defects in other workflow systems."""

from typing import Any

import pytest

from meshrt.cluster.terms.stored import decode_term, encode_term, serialize
from meshrt.durable.entities import runtime
from meshrt.durable.workflows import client
from meshrt.durable.workflows.definition import TailCall, define_step, define_workflow
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules import lifecycle
from meshrt.durable.workflows.rules.record import Address
from meshrt.durable.workflows.rules.requests import Lose, ResumeRun
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process.api import Process
from meshrt.process.core.suspending import Suspending
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.std import entity
from meshrt.system.wall_clock import wall_clock
from meshrt.values import Err, Ok, Panic, Some, workflow_error
from meshrt.values.structs.workflows import Run, Signal
from tests.unit.durable.entities.driving import Steps, result_of

pytestmark = pytest.mark.usefixtures("empty_program")

HOUR = 3_600_000
PAGES = "SELECT 1 FROM _mesh_store_journal WHERE stream LIKE '%/watchers'"


def outcome_of(me: Process, workflow: Workflow, id: str = "a") -> Steps:
    return (yield from api.await_run(me, (yield from api.start(me, id, workflow)), 10_000))


def test_await_that_recovers_after_its_timeout_returns_the_result() -> None:
    passes: list[Any] = []
    child = define_workflow("Main.child", lambda _me: 7, "()", "Int")

    def body(me: Process) -> Steps:
        passes.append((yield from api.await_run(me, api.handle("a", child), 1000)))
        if len(passes) == 1:
            driver = runtime.current_driver()
            wall_clock.advance_to(wall_clock.now() + 2000)
            member = driver.host.membership.me.id
            yield from client.send(me, driver, Address(parent.type, "a"), Lose(member, False))

    def main(me: Process) -> Steps:
        yield from outcome_of(me, child)
        yield from outcome_of(me, parent)

    parent = define_workflow("Main.parent", body, "()", "()")
    result_of(main)
    assert passes == [Ok(7), Ok(7)]


def test_program_waits_for_its_shards_after_a_long_admission(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    define_workflow("Main.flow", lambda _me: 7, "()", "Int")

    def main(me: Process) -> Steps:
        driver, dispatcher = runtime.current_driver(), current_dispatcher()
        yield from me.trio(driver.until, driver.admission.is_complete)
        with monkeypatch.context() as patch:
            patch.setattr(TEST_MODE, "is_active", False)
            patch.setattr(driver, "started_at", driver.started_at - 3600)
            patch.setattr(driver.host, "held", {})
            return dispatcher.is_busy()

    assert result_of(main)


def test_error_with_a_lone_surrogate_is_recorded() -> None:
    step = define_step("Main.open", lambda _me: api.retry("no \udcff"), "()", "()", retries=0)

    def body(me: Process) -> Steps:
        return (yield from api.attempt(me, Suspending(step)))

    workflow = define_workflow("Main.flow", body, "()", "Result<(), String>")
    assert result_of(lambda me: outcome_of(me, workflow)) == Ok(Err("no \\udcff"))


def test_name_with_a_lone_surrogate_is_rejected() -> None:
    me: Any = None
    with pytest.raises(Panic, match="the id of the run cannot be serialized"):
        api.cancel(me, Run("Main.flow", "\udcff", "()"))
    with pytest.raises(Panic, match="the name of the signal cannot be serialized"):
        api.receive(me, Signal("\udcff", "()"), 0)
    with pytest.raises(Panic, match="the name of the patch cannot be serialized"):
        api.patched(me, "\udcff")


def test_deepest_value_that_is_accepted_can_be_read_from_a_journal() -> None:
    value: Any = 0
    for _ in range(1000):
        value = Some(value)
    with pytest.raises(Panic, match="nested too deeply"):
        while True:
            data = serialize(value, "the signal", 10**6)
            decode_term(encode_term(Some(decode_term(data))))
            value = Some(value)


@pytest.mark.parametrize("operation", ["sleep", "now", "tail call"])
def test_loop_without_steps_shares_its_slot(
    operation: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_SLOTS", "1")
    others: list[None] = []

    def loop(me: Process) -> Steps:
        while not others:
            if operation == "tail call":
                return TailCall(())
            yield from api.sleep(me, 0) if operation == "sleep" else api.now(me)
        return None

    looping = define_workflow("Main.looping", loop, "()", "()")
    other = define_workflow("Main.other", lambda _me: others.append(None), "()", "()")

    def main(me: Process) -> Steps:
        yield from api.start(me, "a", looping)
        outcome = yield from outcome_of(me, other)
        # Otherwise a loop that has kept its slot would never let the program exit.
        others.append(None)
        return outcome

    assert result_of(main) == Ok(None)


def test_any_number_of_runs_that_await_one_run_wake_at_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_RETENTION_MS", "1000")
    woken: list[int] = []
    gate = define_workflow("Main.gate", lambda me: api.sleep(me, HOUR), "()", "()")

    def body(me: Process) -> Steps:
        yield from api.await_run(me, api.handle("a", gate), 24 * HOUR)
        woken.append(wall_clock.now())

    def main(me: Process) -> Steps:
        yield from api.start(me, "a", gate)
        for number in range(11):
            yield from api.start(me, str(number), watcher)
        yield from entity.advance(me, HOUR - 1)
        stored = yield from me.trio(runtime.sandbox().store.select, PAGES)
        assert len(stored) == 3
        yield from entity.restart(me)
        yield from entity.advance(me, 1)
        assert woken == [wall_clock.now()] * 11
        yield from entity.advance(me, HOUR)
        assert not (yield from me.trio(runtime.sandbox().store.select, PAGES))
        return (yield from api.await_run(me, api.handle("a", gate), 0))

    watcher = define_workflow("Main.watcher", body, "()", "()")
    # The record then has room for two watchers.
    monkeypatch.setattr(lifecycle, "_MAX_NAMES_SIZE", 50)
    assert isinstance(result_of(main), Err)


def test_await_stays_in_the_journal_when_a_compensation_panics() -> None:
    panics = [Panic("a bug")]
    child = define_workflow("Main.child", lambda me: api.sleep(me, HOUR), "()", "()")

    def undo() -> None:
        if panics:
            raise panics.pop()

    def body(me: Process) -> Steps:
        api.on_failure(undo)
        return (yield from api.await_run(me, (yield from api.start(me, "a", child)), 1))

    def main(me: Process) -> Steps:
        run = yield from api.start(me, "a", parent)
        yield from entity.advance(me, HOUR)
        assert not panics
        yield from client.send(me, runtime.current_driver(), client.address_of(run), ResumeRun())
        return (yield from api.await_run(me, run, 10_000))

    parent = define_workflow("Main.parent", body, "()", "Result<(), WorkflowError>")
    assert result_of(main) == Ok(Err(workflow_error.Timeout))
