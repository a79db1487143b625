"""Replays: the identity of operations, and the executors that outlast a wait to avoid a replay."""

from collections.abc import Callable
from functools import partial

import pytest

from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import protocol
from meshrt.durable.workflows.admin.replay import Checker
from meshrt.durable.workflows.definition import define_step, define_workflow
from meshrt.durable.workflows.engine import executor
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import TailCall
from meshrt.durable.workflows.rules import commands
from meshrt.process.api import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.suspending import Suspending
from meshrt.std.prelude import println
from meshrt.values import Err, Ok, Some
from meshrt.values.structs.workflows import Run, Signal
from tests.unit.durable.entities.two_builds import INNER_FIELD, OLD, Build
from tests.unit.durable.entities.two_builds import build as build
from tests.unit.durable.workflows.program import (
    GO,
    HOUR,
    NOT_FOUND,
    Program,
    await_run,
    cancel,
    now,
    patched,
    pause,
    receive,
    signal,
    sleep,
    start,
    status,
)


@pytest.mark.parametrize(
    "change",
    [
        "step type",
        "handler",
        "handler type",
        "key",
        "argument",
        "child id",
        "child argument",
        "child type",
        "signal name",
        "signal value",
        "status",
        "await",
        "await type",
        "cancel",
        "receive name",
        "receive type",
    ],
)
def test_replay_rejects_the_outcome_of_another_operation(program: Program, change: str) -> None:
    add = program.counter()
    child = program.workflow(lambda *_: None, name="child")
    boxes = EntityType("Main.Box", lambda _me, _key: 0, key_type="Int", state_type="Int")

    def call(handler: str, types: str) -> None:
        Suspending(boxes.call(handler, lambda _me, state: (state, None), types))(0)

    operation = {
        "step type": lambda n: Suspending(define_step("Main.pay", bool, "()", str(n)))(),
        "handler": lambda n: call(str(n), ""),
        "handler type": lambda n: call("get", str(n)),
        "key": lambda n: add(n),
        "argument": lambda n: add(0, n),
        "child id": lambda n: start(str(n), child),
        "child argument": lambda n: start("a", child, n),
        "child type": lambda n: start("a", child._replace(result_type=str(n))),
        "signal name": lambda n: signal(start("a", child), Signal(str(n), "Int"), 0),
        "signal value": lambda n: signal(start("a", child), GO, n),
        "status": lambda n: status(api.handle(str(n), child)),
        "await": lambda n: await_run(api.handle(str(n), child), 0),
        "await type": lambda n: await_run(Run("Main.child", "a", str(n)), 0),
        "cancel": lambda n: [start("1", child), cancel(api.handle(str(n), child))],
        "receive name": lambda n: Suspending(api.receive)(Signal(str(n), "Int"), 0),
        "receive type": lambda n: Suspending(api.receive)(Signal("go", str(n)), 0),
    }[change]
    run = program.run(partial(operation, 1), receive)
    program.workflow(partial(operation, 2), receive)
    run.signal()
    assert run.state == "blocked"
    assert "but this build" in run.record.error


def test_replay_keeps_the_recorded_time(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshrt.durable.store.tables.JOURNAL_ROWS", 2)
    run = program.run(lambda: (now(), sleep(HOUR), now(), sleep(1)))
    created = run.record.start.time
    program.advance(HOUR)
    program.advance(1)
    assert run.result == Ok((created, None, created + HOUR, None))


def test_tail_call_decides_a_patch_again(program: Program) -> None:
    run = program.run(receive)
    program.workflow(lambda: "new" if patched("fix") else [receive(), TailCall(())][-1])
    run.signal()
    assert run.result == Ok("new")


@pytest.mark.parametrize("size", [1, 1000])
def test_replay_after_a_tail_call_has_the_new_arguments(program: Program, size: int) -> None:
    run = program.run(lambda text="": (text, receive()) if text else TailCall(("x" * size,)))
    run.signal()
    assert run.result == Ok(("x" * size, Some(0)))


def test_missing_entry_blocks_the_run(program: Program) -> None:
    run = program.run(program.step("pay"), program.step("pay"), receive)
    program.sql("DELETE FROM _mesh_store_journal WHERE position = 1")
    run.signal()
    assert "an entry is missing" in run.result._0._0
    assert program.effects == ["pay", "pay"]


def test_run_with_an_unknown_patch_is_offered_and_then_blocked(program: Program) -> None:
    run = program.run(partial(patched, "fix"), receive)
    program.add_peer(7, program.workflow(receive))
    run.signal()
    assert run.state == "offered"
    program.wait(2000)
    assert run.state == "blocked"


@pytest.mark.parametrize("is_leaving", [False, True])
def test_run_is_not_offered_to_a_member_that_cannot_take_it(
    program: Program, is_leaving: bool
) -> None:
    run = program.run(receive)
    flow = program.workflow(now)
    program.add_peer(7, *[flow] * is_leaving, is_leaving=is_leaving)
    run.signal()
    assert run.state == "blocked"


def long_history(program: Program) -> Callable[[], None]:
    """Return a part of a body that has the effect `pass`, and makes its executor outlast waits."""

    def part() -> None:
        program.effects.append("pass")
        for _ in range(16):
            now()

    return part


def test_long_run_continues_without_a_replay(program: Program) -> None:
    program.fail("add", protocol.UNAVAILABLE)
    program.fail("status", protocol.UNAVAILABLE)
    pay = program.step("pay", failures=1, concurrency=1)
    add = program.counter()
    run = program.run(
        long_history(program), pay, lambda: (add(), status(Run("Main.flow", "b", "()")), receive())
    )
    for _ in range(3):
        program.advance(1000)
    run.signal()
    assert (run.result, program.effects) == (
        Ok((1, NOT_FOUND, Some(0))),
        ["pass", "pay", "pay", "add"],
    )
    assert program.processes == []


def test_executor_exits_during_a_long_wait(program: Program) -> None:
    run = program.run(long_history(program), receive)
    program.wait(1000)
    assert program.processes == []
    run.signal()
    assert (run.result, program.effects) == (Ok(Some(0)), ["pass", "pass"])


def test_number_of_waiting_executors_is_limited(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(executor, "_MAX_LINGERING", 2)
    flow = program.workflow(long_history(program), receive)
    for id_ in "abcd":
        program.start(flow, id_)
    assert len(program.processes) == 2
    program.leave()
    assert program.processes == []


def test_waiting_executor_does_not_continue_a_new_run_with_the_same_id(program: Program) -> None:
    history = long_history(program)
    flow = program.workflow(lambda number: (history(), receive(), number)[-1])
    run = program.start(flow, "a", 1)
    run.request("expire", run.record.uid)
    program.start(flow, "a", 2).signal()
    assert run.result == Ok(2)


@pytest.mark.parametrize("is_new_run", [False, True])
def test_waiting_executor_replays_a_run_that_another_node_has_advanced(
    program: Program, is_new_run: bool
) -> None:
    history = long_history(program)
    flow = program.workflow(lambda number: (history(), sleep(1), number)[-1])
    run = program.start(flow, "a", 1)
    entries = run.entries
    with program.without_slots():
        if is_new_run:
            run.request("expire", run.record.uid)
            program.start(flow, "a", 2)
        else:
            entries = [entries[0]._replace(operation=run.record.operation)]
            run.request("wake")
        run.request("claim", 7, "peer", 1)
        encoded = tuple(entry.encode() for entry in entries)
        progress = commands.Progress(7, 1, run.record.position, encoded)
        run.request("advance", *commands.Advance(progress, commands.Release()).to_term())
    program.advance(1)
    assert (run.result, len(run.entries)) == (Ok(2 if is_new_run else 1), 17)


def test_executor_takes_an_attempt_that_has_overtaken_its_suspension(program: Program) -> None:
    program.after("wait", lambda _call: pause(100))
    run = program.run(long_history(program), receive)
    run.signal()
    program.wait(100)
    assert (run.result, program.effects) == (Ok(Some(0)), ["pass"])


@pytest.mark.parametrize(("signals", "state"), [(0, "waiting"), (1, "blocked")])
def test_killing_an_executor_blocks_its_run_only_during_an_attempt(
    program: Program, signals: int, state: str
) -> None:
    run = program.run(long_history(program), receive, program.step("pay", is_slow=True))
    (body,) = program.processes
    for _ in range(signals):
        run.signal()
    program.do(body.interrupt, KILLED)
    assert (run.state, program.processes) == (state, [])


def test_tail_call_costs_one_request_and_no_replay(program: Program) -> None:
    run = program.run(lambda rounds=2: TailCall((rounds - 1,)) if rounds else 7)
    assert program.requests == ["start", "restart", "restart", "finish"]
    assert run.result == Ok(7)


def test_changed_parameter_type_blocks_a_run(program: Program) -> None:
    run = program.run(receive)
    define_workflow("Main.flow", lambda _me: receive(), "(Int)", "()")
    run.signal()
    assert "but this build has (Int) -> ()" in run.record.error


def test_owner_continues_a_run_that_the_other_host_has_refused(
    program: Program,
) -> None:
    run = program.run(partial(patched, "fix"), receive)
    program.add_peer(7, program.workflow(partial(patched, "fix"), receive))
    with program.without_slots():
        run.signal()
        run.request("claim", 7, "peer", 1)
        advance = commands.Advance(commands.Progress(7, 1, 2), commands.Refuse("a mismatch"))
        run.request("advance", *advance.to_term())
    assert run.result == Ok(Some(0))


def test_check_of_a_build_replays_without_effects(program: Program) -> None:
    async def check() -> list[str]:
        verdicts = Checker(program.store, {}, 60).verdicts()
        return [problem.text async for verdict in verdicts for problem in verdict.problems]

    program.run(now, program.undo(failures=1), program.step("pay"), lambda: Err(1))
    assert program.call(Suspending(Process.trio), check) == []
    program.workflow(now, program.step("ship"))
    (problem,) = program.call(Suspending(Process.trio), check)
    assert "has `step ship` there" in problem
    assert program.effects == ["pay", "undo"]


def test_replay_ignores_a_field_that_this_build_does_not_declare(
    program: Program, build: Build
) -> None:
    carts = [encode_term(build(INNER_FIELD.replace("= 1", f"= {count}"))) for count in (1, 2)]
    build(OLD)
    pay = program.step("pay")
    run = program.run(lambda: pay(decode_term(carts.pop())), receive)
    run.signal()
    assert (run.result, carts) == (Ok(Some(0)), [])


def test_step_prints_after_a_replay(program: Program, capfd: pytest.CaptureFixture[str]) -> None:
    program.run(receive, program.step("greet", lambda: println("hello"))).signal()
    program.join()
    assert capfd.readouterr().out == "hello\n"


def test_waiting_executor_that_is_killed_passes_on_its_next_attempt(program: Program) -> None:
    run = program.run(long_history(program), receive)
    (body,) = program.processes
    program.after("claim", lambda _call: body.interrupt(KILLED))
    run.signal()
    assert run.result == Ok(Some(0))
