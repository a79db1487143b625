"""Arguments, results and signals of up to 16 MiB."""

import json
import random
import sys
from functools import partial
from types import FrameType
from typing import Any

import pytest

from meshrt.cluster.terms.digest import hash_value
from meshrt.cluster.terms.size import MAX_ELEMENTS, MAX_VALUE_BYTES
from meshrt.durable.store.interface import Commit
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.admin import dashboard, details
from meshrt.durable.workflows.rules import journal
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.scheduling.preemption import is_safepoint
from meshrt.values import List, Ok, Panic
from tests.unit.durable.workflows.operating import addresses, in_trio
from tests.unit.durable.workflows.program import (
    NOT_FOUND,
    WEEK,
    Program,
    await_run,
    receive,
    sleep,
    start,
)

LARGE = random.Random(0).randbytes(2_000_000)

RESULT_ROWS = "FROM _mesh_store_journal WHERE stream LIKE '%/result'"


@pytest.mark.parametrize("size", [2_000_000, pytest.param(16 << 20, marks=pytest.mark.slow)])
def test_large_value_is_an_argument_a_signal_and_a_result(program: Program, size: int) -> None:
    value = random.Random(0).randbytes(size)
    mirror = program.step("mirror", lambda: value[::-1])

    def body(argument: bytes) -> bytes:
        assert (argument, mirror(), receive()._0) == (value, value[::-1], value[1:])
        return argument

    run = program.start(program.workflow(body), "a", value)
    run.signal(value[1:])
    assert (run.result == Ok(value), program.effects) == (True, ["mirror"])


def test_parent_passes_a_large_value_to_a_child_and_replays_its_result(program: Program) -> None:
    child = program.workflow(lambda data: data[::-1], name="child")

    def parent() -> bool:
        result = await_run(start("b", child, LARGE), 60_000)
        sleep(1000)
        return bool(result == Ok(LARGE[::-1]))

    run = program.run(parent)
    program.advance(1000)
    assert run.result == Ok(True)


def test_large_values_are_written_once(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    step = program.step("use")
    program.run(int, name="first")
    written, commit = [], program.store.commit

    def count(rows: Commit) -> Any:
        written.extend(len(row.state or b"") for row in rows.states)
        written.extend(len(row.data) for row in rows.journal)
        return commit(rows)

    monkeypatch.setattr(program.store, "commit", count)
    workflow = program.workflow(lambda data: [step(), sleep(10), step(), step(), data][-1])
    run = program.start(workflow, "a", LARGE)
    program.advance(10)
    # A late signal rewrites the record of the finished run.
    run.signal()
    assert (run.result == Ok(LARGE), round(sum(written) / len(LARGE), 1)) == (True, 2)


def test_small_result_needs_no_row(program: Program) -> None:
    assert program.run(partial(bytes, 16_000)).result == Ok(bytes(16_000))
    assert not program.sql(f"SELECT 1 {RESULT_ROWS}")


def test_other_processes_can_run_during_the_digest_of_a_large_start(program: Program) -> None:
    safepoints = []

    def examine(frame: FrameType, event: str, _argument: object) -> None:
        if event == "call" and frame.f_code is hash_value.__code__:
            safepoints.append(is_safepoint(frame))

    workflow = program.workflow(len)
    sys.setprofile(examine)
    try:
        program.start(workflow, "a", LARGE)
    finally:
        sys.setprofile(None)
    assert safepoints and all(safepoints)


def test_errors_name_the_remedy() -> None:
    with pytest.raises(Panic, match=r"the signal would take \d+ bytes.* object store"):
        journal.serialize_value(bytes(MAX_VALUE_BYTES), "the signal")
    with pytest.raises(
        Panic, match=r"more than 1,048,576 elements\. Pack the elements into `Bytes`"
    ):
        journal.serialize_value([[0] * 1024] * (MAX_ELEMENTS // 1024), "the signal")
    with pytest.raises(Panic, match=r"more than 1000000 items\. Pack the elements into `Bytes`"):
        journal.serialize_value(List.adopt([0] * 1_000_001), "the signal")


def test_store_with_a_lower_limit_refuses_a_value_or_blocks_its_run(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(program.driver, "settings", program.driver.settings._replace(max_value=999))
    run = program.run(receive)
    for request in partial(program.start, program.workflow(receive), "b"), run.signal:
        with pytest.raises(CallFailed, match=r"the limit of this store is 999\. Keep large"):
            request(bytes(1000))
    for name, body in ("body", partial(bytes, 1000)), ("step", program.step("s", lambda: LARGE)):
        assert "but the limit is 999. Keep large" in program.run(body, name=name).result._0._0


def test_large_result_outlasts_a_short_retention_and_then_expires(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_WORKFLOW_RETENTION_MS", "1")
    run = program.run(lambda: LARGE)
    program.advance(1000)
    assert run.result == Ok(LARGE)
    program.advance(WEEK)
    assert (run.result, program.sql(f"SELECT 1 {RESULT_ROWS}")) == (NOT_FOUND, [])


@pytest.mark.parametrize("damage", ["DELETE", "UPDATE"])
def test_damaged_result_is_an_error_and_blocks_the_parent(program: Program, damage: str) -> None:
    run = program.run(lambda: LARGE)
    if damage == "DELETE":
        program.sql(f"DELETE {RESULT_ROWS}")
    else:
        program.sql("UPDATE _mesh_store_journal SET data = x'c0' WHERE stream LIKE '%/result'")
    with pytest.raises(CallFailed, match="the result of the run `a` cannot be read"):
        _ = run.result
    parent = program.run(lambda: await_run(run.run, 60_000), name="parent")
    assert "cannot be read" in parent.result._0._0


def test_readers_of_results_have_a_queue_of_their_own(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = program.run(lambda: LARGE)
    functions, query = [], program.driver.query_batch
    monkeypatch.setattr(
        program.driver,
        "query_batch",
        lambda me, f, *rest: functions.append(f) or query(me, f, *rest),
    )
    assert run.result == Ok(LARGE)
    assert functions and SqlStore.read_journals not in functions


def test_operator_sees_a_large_result(program: Program) -> None:
    run = program.run(lambda: LARGE)
    query = json.dumps({"workflow": "Main.flow", "id": "a", "values": "show"})
    reply = program.call(in_trio, dashboard.reply_to, program.store, "run", query, 100)
    assert reply["run"]["result"] == "(2,000,005 bytes)"
    data = program.call(in_trio, details.result_data, program.store, *addresses(run), run.record)
    assert data.endswith(LARGE)
