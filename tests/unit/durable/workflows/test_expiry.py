"""The search for the finished runs whose retention has passed."""

from typing import Any

import pytest

from meshrt.durable.store.interface import StoreUnavailable, encode_key
from meshrt.durable.store.queries import run_expiry
from meshrt.process.core.spawning import spawn
from meshrt.values import Ok
from tests.unit.durable.workflows.program import HOUR, NOT_FOUND, WEEK, Program, receive, start

RUNS = "SELECT key FROM _mesh_store_runs"


def start_many(program: Program, count: int) -> None:
    flow = program.workflow(int)
    program.do(lambda: [spawn(lambda _me, n=n: start(str(n), flow)) for n in range(count)])
    program.wait(300)


def record_calls(monkeypatch: pytest.MonkeyPatch, owner: Any, name: str) -> list[Any]:
    function, calls = getattr(owner, name), []

    def record(*arguments: Any, **options: Any) -> Any:
        calls.append(arguments)
        return function(*arguments, **options)

    monkeypatch.setattr(owner, name, record)
    return calls


def test_finished_run_has_no_timer_and_is_not_read_before_its_expiry(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = program.run(int)
    reads = record_calls(monkeypatch, program.store, "select_each")
    program.advance(WEEK - 1)
    program.wait(5000)
    assert (program.sql("SELECT 1 FROM _mesh_store_messages"), reads) == ([], [])
    program.advance(1)
    assert run.result == NOT_FOUND


def test_new_owner_expires_the_runs_of_the_previous_one(program: Program) -> None:
    run = program.run(int)
    program.restart()
    program.advance(WEEK)
    assert run.result == NOT_FOUND


def test_run_keeps_the_retention_of_its_finish(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    flow = program.workflow(int)
    first = program.start(flow, "first")
    monkeypatch.setenv("MESH_WORKFLOW_RETENTION_MS", str(HOUR))
    second = program.start(flow, "second")
    program.advance(HOUR)
    first.request("check_expiry")
    assert (first.result, second.result) == (Ok(0), NOT_FOUND)


@pytest.mark.slow
def test_runs_that_expire_together_share_statements(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    start_many(program, 200)
    monkeypatch.setattr(run_expiry, "PAGE_SIZE", 128)
    statements = record_calls(monkeypatch, program.store, "_run")
    program.advance(WEEK)
    assert program.sql(RUNS) == []
    assert len(statements) < 25


def test_child_that_must_stay_is_checked_once_in_each_retention_time(program: Program) -> None:
    child = program.workflow(int, name="child")
    program.run(lambda: start("a", child), receive)
    for checks in 1, 2:
        program.advance(WEEK)
        program.advance(HOUR)
        assert program.requests.count("check_expiry") == checks
    assert program.handle(child).result == Ok(0)


def test_damaged_runs_delay_no_others_and_are_retried_after_a_minute(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    start_many(program, 100)
    monkeypatch.setattr(run_expiry, "PAGE_SIZE", 1)
    program.wait(300)
    program.sql("UPDATE _mesh_store_states SET checksum = -checksum WHERE key < ?", encode_key("5"))
    program.advance(WEEK)
    program.advance(59_999)
    assert sorted(program.sql(RUNS)) == sorted(
        encode_key(str(n)) for n in range(50) if str(n) < "5"
    )
    assert program.requests.count("check_expiry") == 100
    program.advance(1)
    assert program.requests.count("check_expiry") == 100 + len(program.sql(RUNS))


def test_pass_is_repeated_after_a_failure_of_the_store(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def fail(*_arguments: Any, **_options: Any) -> None:
        raise StoreUnavailable("the connection is lost")

    run = program.run(int)
    with monkeypatch.context() as patch:
        patch.setattr(run_expiry, "due_runs", fail)
        program.advance(WEEK)
        program.wait(31_000)
    program.advance(60_000)
    assert run.result == NOT_FOUND
