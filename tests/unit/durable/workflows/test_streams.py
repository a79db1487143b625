"""Streams: the values of bodies and steps, their resets, and their readers."""

from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshrt.cluster.wire import statuses
from meshrt.durable.entities.interface.runtime import CallFailed
from meshrt.durable.workflows.definition import define_step
from meshrt.durable.workflows.engine import emitter
from meshrt.durable.workflows.engine.steps import current_context
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import WORKFLOWS, TailCall
from meshrt.durable.workflows.rules.commands import Chunk, Emit
from meshrt.durable.workflows.rules.journal import MAX_SMALL_VALUE
from meshrt.process.behaviours import job
from meshrt.process.core.process import current
from meshrt.process.core.suspending import Suspending
from meshrt.values import Err, Panic, workflow_error
from meshrt.values.stream_event import Reset
from meshrt.values.structs.workflows import Stream
from tests.unit.durable.workflows.program import (
    CANCELLED,
    HOUR,
    NOT_FOUND,
    TIMEOUT,
    WEEK,
    Program,
    RunHandle,
    attempt,
    now,
    panic,
    pause,
    receive,
)
from tests.unit.durable.workflows.stream_helpers import OUT, emit, items, offsets, plain, read

FOREVER = 2**62


def step(*attempts: Callable[..., Any], name: str = "talk", **options: Any) -> Callable[..., Any]:
    """Define a step whose attempts call these functions, one each."""
    remaining = iter(attempts)
    function = define_step(f"Main.{name}", lambda _me: next(remaining)(), "()", "()", **options)
    return Suspending(function)


def then(*parts: Callable[..., Any]) -> Callable[[], None]:
    def run() -> None:
        for part in parts:
            part()

    return run


retry = partial(api.retry, "busy")
hang = partial(pause, HOUR)


def rows(program: Program) -> int:
    return len(program.sql("SELECT 1 FROM _mesh_store_journal WHERE stream LIKE '%/stream %'"))


def edit(run: RunHandle) -> None:
    """Change the version of the workflow."""
    workflow = WORKFLOWS[run.address.type]
    WORKFLOWS[workflow.type] = workflow._replace(version=workflow.version._replace(digest="new"))


# Bodies.


def test_values_of_a_body_share_its_advances(program: Program) -> None:
    run = program.run(emit("a", "b"), program.step("work"), emit("c"))
    assert program.requests == ["start", "begin", "finish"]
    assert read(program, run) == ["a", "b", "c"]
    assert run.journal == ["step work returned"]


def test_replay_emits_nothing_again(program: Program) -> None:
    run = program.run(emit("a"), now, emit("b"), receive, emit("c"), receive, emit("d"))
    assert read(program, run) == ["a", "b", TIMEOUT]
    run.signal()
    program.restart()
    run.signal()
    assert read(program, run) == ["a", "b", "c", "d"]


def test_repeated_advance_without_entries_appends_once(program: Program) -> None:
    program.fail("begin", statuses.UNAVAILABLE, is_applied=True)
    run = program.run(emit("a"), program.step("work"))
    assert read(program, run) == ["a"]


@pytest.mark.parametrize("start", [(), (emit("x"), now)])
def test_replay_skips_the_values_after_the_last_entry(program: Program, start: Any) -> None:
    bugs = [panic, panic]
    run = program.run(*start, emit("a", "b"), lambda: bugs and bugs.pop()(), emit("c"))
    run.resume()
    *values, error = read(program, run)
    assert values[-2:] == ["a", "b"]
    assert isinstance(error._0, workflow_error.Blocked)
    run.resume()
    assert read(program, run) == [*values, "c"]


def test_other_version_replaces_the_values_after_the_last_entry(program: Program) -> None:
    run = program.run(emit("x"), now, emit("a", "b"), panic)
    program.workflow(emit("x"), now, emit("new", "a", "b"))
    edit(run)
    run.resume()
    assert read(program, run) == ["x", "a", "b", Reset(2), "new", "a", "b"]


def test_added_and_removed_emits_do_not_block_a_run(program: Program) -> None:
    run = program.run(emit("old"), now, receive)
    program.workflow(now, emit("missed"), receive, emit("new"))
    edit(run)
    run.signal()
    assert read(program, run) == ["old", "new"]


def test_values_after_a_dropped_failure_are_dropped_too(program: Program) -> None:
    work = program.step("work", failures=1, retries=0)

    def body() -> None:
        if attempt(work).__class__ is Err:
            emit("failed")()
            panic()

    run = program.run(body, emit("done"))
    run.resume()
    assert read(program, run) == ["done"]


def test_body_commits_values_that_exceed_a_request(program: Program) -> None:
    values = [letter * (MAX_SMALL_VALUE - 10) for letter in "abc"]
    run = program.run(emit(*values), lambda: values[0])
    assert read(program, run) == values


def test_stream_survives_a_tail_call(program: Program) -> None:
    bugs = [panic]

    def body(number: int) -> Any:
        emit(str(number))()
        if number == 1 and bugs:
            bugs.pop()()
        return TailCall((number + 1,)) if number < 2 else None

    run = program.start(program.workflow(body), "a", 0)
    run.resume()
    assert read(program, run) == ["0", "1", "2"]


# Steps.


def test_first_value_of_a_step_is_visible_at_once(program: Program) -> None:
    run = program.run(step(then(emit("a"), hang)))
    assert read(program, run) == ["a", TIMEOUT]


def test_values_of_a_step_share_commits(program: Program) -> None:
    run = program.run(step(then(*[then(emit(str(n)), partial(pause, 1)) for n in range(100)])))
    program.wait(200)
    assert read(program, run) == [str(n) for n in range(100)]
    assert rows(program) <= 4


def test_last_values_of_a_step_precede_its_result(program: Program) -> None:
    run = program.run(step(then(emit("a"), partial(pause, 5), emit("b"))), emit("c"))
    assert read(program, run) == ["a", "b", "c"]


def test_retry_resets_only_the_values_of_its_step(program: Program) -> None:
    talk = step(then(emit("a", "b"), retry), then(emit("c"), retry), emit("d"))
    run = program.run(step(emit("first"), name="first"), emit("body"), talk)
    program.advance(1000)
    program.advance(2000)
    expected = ["first", "body", "a", "b", Reset(2), "c", Reset(1), "d"]
    assert read(program, run) == expected
    for index, offset in enumerate(offsets(program, run), 1):
        assert read(program, run, offset) == expected[index:]


def test_silent_repetition_resets_each_stream_once(program: Program) -> None:
    other = Stream("other", "Int")
    run = program.run(step(then(emit("a"), emit(1, 2, stream=other), retry), retry, then()))
    program.advance(1000)
    program.advance(2000)
    assert read(program, run) == ["a", Reset(1)]
    assert read(program, run, stream=other) == [1, 2, Reset(2)]


def test_step_that_loses_its_node_is_reset(program: Program) -> None:
    def chatter() -> None:
        while True:
            emit("old")()
            pause(1)

    run = program.run(step(chatter, emit("new")))
    program.evict()
    program.wait(20_000)
    *old, reset, new = read(program, run)
    assert (set(old), reset, new) == ({"old"}, Reset(len(old)), "new")


def test_step_that_a_shutdown_stops_is_reset(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    # The second value is still in the buffer when the run is handed back.
    monkeypatch.setattr(emitter, "INTERVAL", 3600.0)
    run = program.run(step(then(emit("a"), partial(pause, 1), emit("b"), hang), emit("new")))
    program.restart()
    program.wait(1000)
    assert read(program, run) == ["a", Reset(1), "new"]


def test_values_of_a_stale_attempt_are_fenced(program: Program) -> None:
    run = program.run(step(hang))
    fence = run.record.fence
    chunk = Chunk(OUT.text, OUT.type, 1, b"\x91\xa1a", 0, False)
    run.request("emit", *Emit(fence.member, fence.attempt + 1, 0, (chunk,)).to_term())
    assert read(program, run) == [TIMEOUT]
    run.request("emit", *Emit(fence.member, fence.attempt, 0, (chunk,)).to_term())
    assert read(program, run) == ["a", TIMEOUT]


def test_repeated_batch_of_a_step_appends_once(program: Program) -> None:
    program.fail("emit", statuses.UNAVAILABLE, is_applied=True)
    run = program.run(step(emit("a")))
    assert read(program, run) == ["a"]


def test_nested_steps_and_jobs_emit_for_the_outer_step(program: Program) -> None:
    def in_job() -> None:
        Suspending(job.wait)(job.start(current(), emit("job")))

    inner = step(emit("nested"), name="inner")
    run = program.run(step(then(inner, in_job, retry), then()))
    program.advance(1000)
    assert read(program, run) == ["nested", "job", Reset(2)]


def test_full_buffer_makes_the_step_wait(program: Program) -> None:
    value = "x" * (emitter.BUFFER_SIZE // 2 - 10)
    emitted: list[None] = []
    parts = [then(emit(value), partial(emitted.append, None))] * 20
    run = program.run(step(then(partial(pause, 1000), *parts)))
    program.disconnect_store()
    program.wait(500)
    assert len(emitted) == 4
    program.reconnect_store()
    program.wait(3000)
    assert read(program, run) == [value] * 20


def test_thread_adds_to_the_buffer_only_while_its_step_runs(program: Program) -> None:
    offers: list[Any] = []

    def keep_offer() -> None:
        offers.append(current_context().offer)
        # No process would send the first value, check a new stream, or wait for room.
        assert not offers[0](OUT, "first")
        emit("a")()
        assert not offers[0](Stream("other", "Int"), 1)
        assert not offers[0](OUT, "x" * emitter.BUFFER_SIZE)
        assert offers[0](OUT, "b")

    def offer_late() -> None:
        emit("c")()
        assert not offers[0](OUT, "late")

    run = program.run(step(keep_offer), step(offer_late, name="next"))
    assert read(program, run) == ["a", "b", "c"]


def test_emit_rejects_a_second_type_and_too_many_streams(program: Program) -> None:
    run = program.run(emit("a"), emit(1, stream=Stream("out", "Int")))
    assert "has the type String, so it cannot take a value of type Int" in run.record.error
    many = [emit("a", stream=Stream(f"stream {n}", "String")) for n in range(200)]
    run = program.run(*many, name="many")
    assert "no room for a further stream" in run.record.error


def test_emit_needs_a_run(program: Program) -> None:
    for function in emit("a"), step(emit("a")):
        with pytest.raises(Panic, match="only in a workflow, or in a step that a workflow calls"):
            program.call(function)


# Readers.


@pytest.mark.slow
def test_reader_waits_without_polling(program: Program) -> None:
    run = program.run(receive, emit("a"), receive, emit("b"))
    results = program.in_background(items, run, 0, FOREVER)
    program.wait(20_000)
    assert program.requests.count("await_stream") == 1
    run.signal()
    program.wait(100_000)
    assert not results
    run.signal()
    assert plain(results[0]) == ["a", "b"]


def test_reader_times_out_between_events(program: Program) -> None:
    run = program.run(emit("a"), receive)
    assert plain(program.call(items, run, 0, 5000)) == ["a", TIMEOUT]


def test_reader_without_a_timeout_reports_an_unreachable_run(program: Program) -> None:
    run = program.run(receive)
    program.disconnect_store()
    assert program.call(items, run, 0, FOREVER) == [TIMEOUT]
    program.reconnect_store()


def test_reader_receives_all_pages_before_the_cancellation(program: Program) -> None:
    run = program.run(*[emit("a"), program.step("work")] * 70, receive)
    run.cancel()
    assert read(program, run) == [*["a"] * 70, CANCELLED]


def test_stream_expires_with_its_run(program: Program) -> None:
    run = program.run(emit("a"))
    program.advance(WEEK + HOUR)
    assert (read(program, run), rows(program)) == ([NOT_FOUND], 0)


def test_offset_of_another_run_or_stream_is_not_found(program: Program) -> None:
    other = Stream("other", "String")
    workflow = program.workflow(emit("a", "b"), emit("c", "d", stream=other))
    run = program.start(workflow)
    first, last = offsets(program, run)
    assert read(program, run, first, other) == [NOT_FOUND]
    for offset in 1, -1, first - 1, last + 1, 10**30:
        assert read(program, run, offset) == [NOT_FOUND]
    program.advance(WEEK + HOUR)
    assert read(program, program.start(workflow), first) == [NOT_FOUND]


def test_reader_with_another_type_fails(program: Program) -> None:
    run = program.run(emit("a"))
    with pytest.raises(CallFailed, match="has the type String instead of Int"):
        read(program, run, stream=Stream("out", "Int"))


@pytest.mark.parametrize("position", [1, 2, 3])
def test_reader_reports_a_missing_row(program: Program, position: int) -> None:
    run = program.run(*[emit("a"), program.step("work")] * 3)
    sql = "DELETE FROM _mesh_store_journal WHERE stream LIKE '%/stream %' AND position = ?"
    program.sql(sql, position)
    with pytest.raises(CallFailed, match="a row is missing"):
        read(program, run)
