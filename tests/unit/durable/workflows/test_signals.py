"""The signals that a run never receives."""

import json
from collections.abc import Callable
from functools import partial
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.cluster.terms.size import MAX_VALUE_BYTES
from meshrt.durable.workflows.admin import dashboard
from meshrt.durable.workflows.entity_types import records
from meshrt.durable.workflows.rules import lifecycle
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.values import Ok, Panic
from meshrt.values.structs.workflows import Signal
from tests.unit.durable.workflows.operating import in_trio
from tests.unit.durable.workflows.program import (
    GO,
    WEEK,
    Program,
    RunHandle,
    receive,
    signal,
    sleep,
    try_signal,
)


def shown(program: Program) -> tuple[int, list[str]]:
    query = json.dumps({"workflow": "Main.flow", "id": "a", "values": "show"})
    run = program.call(in_trio, dashboard.reply_to, program.store, "run", query, 100)["run"]
    return run["signal_count"], [row["value"] for row in run["signal_values"]]


@pytest.mark.parametrize("finish", [RunHandle.signal, RunHandle.cancel, RunHandle.force_cancel])
def test_unread_and_late_signals_are_logged_counted_and_shown(
    program: Program,
    finish: Callable[[RunHandle], None],
    capfd: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    counts: list[int] = []
    counter = SimpleNamespace(add=lambda _labels, count: counts.append(count))
    monkeypatch.setattr(records, "WORKFLOW_UNREAD_SIGNALS", counter)
    run = program.run(receive)
    for value in True, False:
        program.do(signal, run.run, Signal("stop", "Bool"), value)
    finish(run)
    assert "has finished with unread signals: 2 of `stop :: Bool`" in capfd.readouterr().err
    assert program.do(signal, run.run, GO, 7) is None
    assert "had finished when a signal arrived: 1 of `go :: Int`" in capfd.readouterr().err
    assert (counts, shown(program)) == ([2, 1], (3, ["true", "false", "7"]))
    program.advance(WEEK)
    assert not program.sql("SELECT 1 FROM _mesh_store_journal")


@pytest.mark.slow
@pytest.mark.parametrize("is_late", [False, True])
def test_largest_result_leaves_room_for_unread_signals(program: Program, is_late: bool) -> None:
    run = program.run(receive, partial(bytes, MAX_VALUE_BYTES - 10))
    if is_late:
        run.signal()
    for number in range(60):
        program.call(signal, run.run, Signal(f"{number}{'é' * 250}", "Int"), number)
    if not is_late:
        run.signal()
    count, values = shown(program)
    assert (run.state, count, values[:2]) == ("completed", 60, ["0", "1"])


def test_finished_run_stores_only_the_first_signals(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(lifecycle, "_MAX_LATE_SIGNALS", 2)
    run = program.run(int)
    for value in range(4):
        run.signal(value)
    assert shown(program) == (4, ["0", "1"])


def test_repeated_try_signal_returns_its_first_result(program: Program) -> None:
    run = program.run(receive)
    assert [program.do(try_signal, run.run, GO, 1, id_) for id_ in "abab"] == [True, False] * 2
    assert shown(program) == (1, ["1"])


def test_replay_keeps_the_result_of_try_signal(program: Program) -> None:
    send = partial(try_signal, program.run(receive).run, GO, 1)

    def body() -> Any:
        first = send()
        receive()
        return first, send()

    sender = program.run(body, name="sender")
    sender.signal()
    assert sender.result == Ok((True, False))


def test_handler_cannot_ask_whether_a_run_had_finished(program: Program) -> None:
    add = program.counter(partial(try_signal, program.run(receive).run, GO))
    with pytest.raises(CallFailed, match="has no result in a handler"):
        program.do(add)


def test_signal_of_another_type_is_refused_during_the_wait_and_logged_before_it(
    program: Program, capfd: pytest.CaptureFixture[str]
) -> None:
    run = program.run(partial(sleep, 1), receive)
    send_text = partial(program.do, signal, run.run, Signal("go", "String"), "yes")
    send_text()
    program.advance(1)
    assert "does not receive the one of type String" in capfd.readouterr().err
    with pytest.raises(Panic, match="waits for the signal `go` of type Int"):
        send_text()
    assert run.record.unread_signals == 1
