"""The functions of `Workflow` in bodies and handlers, and the reading of journals."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.storage.journals import JournalReader
from meshrt.process.api import Process
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.core.suspending import Suspending
from meshrt.values import Ok, Panic, Some
from meshrt.values.structs.workflows import Run, Signal
from tests.unit.durable.workflows.program import (
    CANCELLED,
    GO,
    TIMEOUT,
    Program,
    await_run,
    cancel,
    now,
    receive,
    signal,
    start,
    status,
)


def in_handler(program: Program, function: Callable[[], Any]) -> Any:
    return program.do(program.counter(lambda _count: function()))


def test_replay_does_not_repeat_a_cancellation(program: Program) -> None:
    other = program.run(receive, name="other")
    run = program.run(partial(cancel, other.run), receive)
    run.signal()
    assert (run.result, other.result) == (Ok(Some(0)), CANCELLED)
    assert program.requests.count("cancel") == 1


def test_body_knows_its_id(program: Program) -> None:
    assert program.run(api.run_id).result == Ok("a")


def test_status_names_the_pending_operation(program: Program) -> None:
    run = program.run(program.step("pay", is_slow=True))
    assert program.call(status, run.run)._0.operation == "step pay"


def test_handler_signals_and_reads_an_existing_run(program: Program) -> None:
    run = program.run(receive)
    assert in_handler(program, lambda: (signal(run.run, GO, 1), await_run(run.run, 0))) == (
        None,
        TIMEOUT,
    )
    assert run.result == Ok(Some(1))


def test_handler_cannot_give_a_signal_an_id(program: Program) -> None:
    run = program.run(receive)
    with pytest.raises(CallFailed, match="remove its `id:`"):
        in_handler(program, partial(signal, run.run, GO, 1, "once"))


@pytest.mark.parametrize("read", [status, lambda run: await_run(run, 0)], ids=["status", "await"])
def test_handler_cannot_read_the_run_that_it_starts(
    program: Program, read: Callable[[Run], Any]
) -> None:
    flow = program.workflow(int)
    with pytest.raises(CallFailed, match="only after this handler has returned"):
        in_handler(program, lambda: read(start("a", flow)))


def test_overlong_names_are_rejected_before_any_request(program: Program) -> None:
    flow = program.workflow(int)
    name = "x" * 50_000
    with pytest.raises(Panic, match="id of the run"):
        program.start(flow, name)
    with pytest.raises(Panic, match="name of the signal"):
        program.call(signal, api.handle("a", flow), Signal(name, "Int"), 1)
    assert program.requests == []


def test_journal_is_read_only_up_to_the_position_of_its_record(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.store.tables.JOURNAL_ROWS", 2)
    run = program.run(now, now, receive)
    reader = JournalReader((run.address.type, encode_key("a")), run.record)
    run.signal()
    with pytest.raises(UnreadableState, match="an entry is missing"):
        reader.add([])
    for expected in (2, 1), (3, 0):
        reader.add(program.call(Suspending(Process.trio), program.store.read_journal, *reader.rest))
        assert (len(reader.entries), reader.rest.limit) == expected


def test_journal_without_its_last_entry_blocks_the_run(program: Program) -> None:
    run = program.run(program.step("pay"), receive)
    program.sql("DELETE FROM _mesh_store_journal WHERE position = 1")
    run.signal()
    assert (run.record.error, program.effects) == (
        "the journal cannot be read: an entry is missing",
        ["pay"],
    )
