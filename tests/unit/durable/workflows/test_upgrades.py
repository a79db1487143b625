"""Runs that continue under another build: mismatches, patches and resumption."""

from collections.abc import Callable
from typing import Any

import pytest

from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.store.interface import NEVER
from meshrt.durable.workflows import client
from meshrt.durable.workflows.definition import TailCall, define_step, define_workflow
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.record import Address
from meshrt.durable.workflows.rules.requests import CancelRun, Request, ResumeRun
from meshrt.process.api import Process
from meshrt.std import entity
from meshrt.std.prelude import println
from meshrt.values import Err, Ok, Panic, workflow_error
from meshrt.values.structs.workflows import Run, Signal
from tests.unit.durable.entities.driving import Steps, result_of

pytestmark = pytest.mark.usefixtures("empty_program")

GO = Signal("go", "()")
RUN = Run("Main.flow", "a", "()")
ADDRESS = Address("@workflow Main.flow", "a")


class Builds:
    """Builds of one workflow. `effects` are the steps that have run, and `broken` steps panic."""

    def __init__(self) -> None:
        self.effects: list[str] = []
        self.broken: set[str] = set()

    def _perform(self, me: Process, word: str) -> Steps:
        name, _, argument = word.partition(":")

        def run_step(_me: Process, _argument: str) -> None:
            if name in self.broken:
                raise Panic("broken")
            self.effects.append(name)

        step = define_step(name, run_step, "(String)", "()", retries=0)
        if name == "wait":
            yield from api.receive(me, GO, 10**9)
        elif name == "patched":
            if (yield from api.patched(me, argument)):
                yield from self._perform(me, argument)
        elif name == "patch":
            yield from api.patched(me, argument)
        elif name == "undo":
            api.on_failure(lambda: self.effects.append("undone"))
        elif name == "print":
            println(argument)
        elif name == "panic":
            raise Panic("a bug")
        else:
            yield from step(me, argument)

    def deploy(self, me: Process, script: str, result_type: str = "()") -> Steps:
        """Restart with a body that performs the words of `script`. Return the workflow."""

        def body(me: Process) -> Steps:
            for word in script.split():
                if word == "again":
                    return TailCall(())
                yield from self._perform(me, word)
            return None

        yield from entity.advance(me, 0)
        yield from entity.restart(me)
        return define_workflow("Main.flow", body, "()", result_type)

    def upgrade(self, me: Process, old: str, new: str, result_type: str = "()") -> Steps:
        """Start a run under one build, and signal it under another. Return its outcome."""
        workflow: Workflow = yield from self.deploy(me, old)
        yield from api.start(me, "a", workflow)
        yield from self.deploy(me, new, result_type)
        yield from api.signal(me, RUN, GO, None)
        return (yield from api.await_run(me, RUN, 10_000))


def operate(me: Process, request: Request[None]) -> Steps:
    """Send an operator's request, and return the outcome of the run."""
    yield from client.send(me, runtime.current_driver(), ADDRESS, request)
    return (yield from api.await_run(me, RUN, 10_000))


def is_blocked(outcome: Any, reason: str) -> bool:
    return isinstance(outcome._0, workflow_error.Blocked) and reason in outcome._0._0


def scenario(body: Callable[[Process, Builds], Steps]) -> list[str]:
    builds = Builds()
    result_of(lambda me: body(me, builds))
    return builds.effects


@pytest.mark.parametrize(
    ("new", "reason"),
    [
        ("a c b wait", "operation 2 of the journal is `step b`, but this build has `step c` there"),
        ("a b c wait", "operation 3 of the journal is `receive go`, but this build has `step c`"),
        ("b a wait", "operation 1 of the journal is `step a`, but this build has `step b` there"),
        ("a b:other wait", "passes other arguments"),
        ("a", "is `step b`, but this build returns before it"),
        ("a again", "has `tail call` there"),
        ("a panic", "panics before it: a bug"),
    ],
)
def test_mismatch_blocks_a_run_until_a_rollback(new: str, reason: str) -> None:
    def body(me: Process, builds: Builds) -> Steps:
        assert is_blocked((yield from builds.upgrade(me, "a b wait", new)), reason)
        yield from builds.deploy(me, "a b wait d")
        assert (yield from operate(me, ResumeRun())) == Ok(None)

    assert scenario(body) == ["a", "b", "d"]


def test_changed_result_type_blocks_a_run() -> None:
    def body(me: Process, builds: Builds) -> Steps:
        outcome = yield from builds.upgrade(me, "wait", "wait", "Int")
        assert is_blocked(outcome, "the run has the type () -> (), but this build has () -> Int")

    scenario(body)


@pytest.mark.parametrize(
    ("old", "new", "effects"),
    [
        ("a wait b", "patched:c a wait b", "a b"),
        ("a wait b", "a patched:c wait b", "a b"),
        ("a wait b", "a wait patched:c b", "a c b"),
        ("a wait b", "a patch:c wait patched:c b", "a b"),
        ("patched:c a wait b", "patched:c a wait patched:c b", "c a c b"),
    ],
)
def test_patch_is_false_only_for_runs_that_had_passed_it(old: str, new: str, effects: str) -> None:
    def body(me: Process, builds: Builds) -> Steps:
        assert (yield from builds.upgrade(me, old, new)) == Ok(None)

    assert scenario(body) == effects.split()


def test_resumption_repeats_a_failed_step_with_corrected_arguments() -> None:
    def body(me: Process, builds: Builds) -> Steps:
        builds.broken.add("b")
        assert is_blocked((yield from builds.upgrade(me, "a wait b", "a wait b")), "broken")
        builds.broken.clear()
        yield from builds.deploy(me, "a wait b:corrected")
        assert (yield from operate(me, ResumeRun())) == Ok(None)

    assert scenario(body) == ["a", "b"]


def test_step_before_a_panic_is_recorded() -> None:
    def body(me: Process, builds: Builds) -> Steps:
        assert is_blocked((yield from builds.upgrade(me, "wait", "wait a panic")), "a bug")
        yield from builds.deploy(me, "wait a b")
        assert (yield from operate(me, ResumeRun())) == Ok(None)

    assert scenario(body) == ["a", "b"]


def test_run_that_cannot_be_replayed_is_cancelled_only_if_it_has_no_compensation() -> None:
    def without(me: Process, builds: Builds) -> Steps:
        yield from builds.upgrade(me, "a wait", "b wait")
        assert (yield from operate(me, CancelRun())) == Err(workflow_error.Cancelled)

    def with_compensation(me: Process, builds: Builds) -> Steps:
        yield from builds.upgrade(me, "a undo wait", "b wait")
        assert is_blocked((yield from operate(me, CancelRun())), "cannot be compensated")
        assert (yield from operate(me, CancelRun(is_forced=True))) == Err(workflow_error.Cancelled)

    assert scenario(without) == scenario(with_compensation) == ["a"]


def test_replay_prints_nothing(capfd: pytest.CaptureFixture[str]) -> None:
    script = "print:first a print:second wait print:third"
    scenario(lambda me, builds: builds.upgrade(me, script, script))
    assert capfd.readouterr().out.split() == ["first", "second", "third"]


def test_endless_loop_needs_constant_space() -> None:
    def body(me: Process, builds: Builds) -> Steps:
        yield from api.start(me, "a", (yield from builds.deploy(me, "a wait again")))
        for _ in range(10):
            yield from api.signal(me, RUN, GO, None)
        yield from entity.advance(me, 0)
        count = "SELECT count(*) FROM _mesh_store_journal"
        assert (yield from me.trio(runtime.sandbox().store.select, count)) == [(2,)]

    assert scenario(body) == ["a"] * 11


def test_oversized_result_has_no_crash_report(capfd: pytest.CaptureFixture[str]) -> None:
    def body(me: Process) -> Steps:
        workflow = define_workflow("Main.flow", lambda _me: "x" * 17_000_000, "()", "()")
        yield from api.start(me, "a", workflow)
        return (yield from api.await_run(me, RUN, 10_000))

    assert is_blocked(result_of(body), "the result would take")
    assert "<unknown>" not in capfd.readouterr().err


def test_damaged_entry_blocks_its_run() -> None:
    def body(me: Process, builds: Builds) -> Steps:
        yield from api.start(me, "a", (yield from builds.deploy(me, "a wait")))
        yield from entity.advance(me, 0)
        damage = "UPDATE _mesh_store_journal SET checksum = 1 WHERE position = 1 AND {guard}"
        yield from me.trio(runtime.sandbox().store.write, damage)
        yield from api.signal(me, RUN, GO, None)
        assert is_blocked((yield from api.await_run(me, RUN, 10_000)), "checksum")

    assert scenario(body) == ["a"]


def test_timeout_that_the_test_clock_causes_is_explained(capfd: pytest.CaptureFixture[str]) -> None:
    def body(me: Process) -> Steps:
        workflow = define_workflow("Main.flow", lambda me: api.sleep(me, 1), "()", "()")
        yield from api.start(me, "a", workflow)
        yield from entity.advance(me, 0)
        return (yield from api.await_run(me, RUN, 1))

    assert result_of(body) == Err(workflow_error.Timeout)
    assert "waits for 1 ms at `sleep`. In a test, only `Entity.advance`" in capfd.readouterr().err


def test_timeout_during_the_delay_of_a_start_is_explained(
    capfd: pytest.CaptureFixture[str],
) -> None:
    def body(me: Process) -> Steps:
        workflow = define_workflow("Main.flow", lambda me: api.sleep(me, 1), "()", "()")
        yield from api.start(me, "a", workflow, delay=1)
        return (yield from api.await_run(me, RUN, 1))

    assert result_of(body) == Err(workflow_error.Timeout)
    assert "waits for 1 ms at `delay:`. In a test" in capfd.readouterr().err


def test_failed_requests_of_a_handler_do_not_affect_a_later_run() -> None:
    def request(me: Process, state: int) -> Steps:
        yield from api.start(me, "a", workflow, 2)
        yield from api.cancel(me, api.handle("b", workflow))
        return state

    def body(me: Process) -> Steps:
        yield from api.start(me, "a", workflow, 1)
        yield from send(me, 0)
        with pytest.raises(Panic, match=r"other arguments.*does not exist"):
            yield from entity.advance(me, 30 * 86_400_000)
        count = f"SELECT count(*) FROM _mesh_store_messages WHERE due = {NEVER}"
        return (yield from me.trio(runtime.sandbox().store.select, count))

    starts: list[int] = []
    workflow = define_workflow("Main.flow", lambda _me, n: starts.append(n), "(Int)", "()")
    shop = EntityType("Main.Shop", lambda _me, _key: 0, key_type="Int", state_type="Int")
    send = shop.cast("request", request, suspends=True)
    assert (result_of(body), starts) == ([(2,)], [1])
