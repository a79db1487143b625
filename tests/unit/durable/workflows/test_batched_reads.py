"""The reads of the runs that wake together."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

import pytest
import trio

from meshrt.durable.entities.query_batches import QueryBatch
from meshrt.durable.store.interface import JournalRange, StoreFailure, encode_key
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import Workflow
from meshrt.process.core.spawning import spawn
from tests.support.tiers import examples
from tests.unit.durable.workflows.program import (
    GO,
    HOUR,
    Program,
    await_run,
    now,
    patched,
    receive,
    signal,
    sleep,
    start,
)

# A fifth of the runs also needs more than 10 reads unless they are batched.
RUNS = examples(200)


def for_each_run(program: Program, action: Callable[[str], object]) -> None:
    program.do(lambda: [spawn(lambda _me, n=n: action(str(n))) for n in range(RUNS)])


def start_all(program: Program, *parts: Callable[..., Any]) -> Workflow:
    workflow = program.workflow(*parts)
    for_each_run(program, lambda id: start(id, workflow))
    program.wait(1000)
    return workflow


def count_runs(program: Program, state: str) -> int:
    sql = "SELECT count(*) FROM _mesh_store_runs WHERE type LIKE '%flow' AND state = ?"
    return int(program.sql(sql, state)[0])


def watch_queries(program: Program, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Delay each query by a round trip. Return a list of those that any run may have caused."""
    run_batch, names = QueryBatch.__call__, []

    async def delayed(batch: QueryBatch, store: Any) -> bool:
        function = getattr(batch._function, "function", batch._function)
        function = getattr(function, "func", function)
        if function.__name__ in ("read_journals", "read_marks"):
            names.append(function.__name__)
        await trio.sleep(0.02)
        return await run_batch(batch, store)

    monkeypatch.setattr(QueryBatch, "__call__", delayed)
    return names


@pytest.mark.slow
@pytest.mark.parametrize("event", ["timer", "signal", "permit", "awaited run", "crash"])
def test_200_runs_that_wake_together_need_at_most_10_reads(
    program: Program, monkeypatch: pytest.MonkeyPatch, event: str
) -> None:
    gate = program.step("gate", is_slow=True, concurrency=RUNS if event == "permit" else 0)
    other = program.start(program.workflow(receive, name="other"))
    wait = {
        "timer": partial(sleep, HOUR),
        "signal": receive,
        "permit": lambda: [sleep(HOUR), gate()],
        "awaited run": partial(await_run, other.run, HOUR),
        "crash": gate,
    }[event]
    workflow = start_all(program, now, wait)
    gate.is_slow = False
    reads = watch_queries(program, monkeypatch)
    if event == "signal":
        for_each_run(program, lambda id: signal(api.handle(id, workflow), GO, 0))
    elif event == "awaited run":
        other.signal()
    elif event == "crash":
        program.call(program.driver.stop)
        program.restart()
        program.wait(8000)
    else:
        program.advance(HOUR)
    program.wait(2000)
    assert count_runs(program, "completed") == RUNS
    assert 0 < len(reads) <= 10


@pytest.mark.parametrize(("event", "count"), [("signal", 20), ("timer", 5)])
def test_long_journals_of_several_workflows_share_reads(
    program: Program, monkeypatch: pytest.MonkeyPatch, event: str, count: int
) -> None:
    body = *[now] * 20, partial(receive, HOUR)
    workflows = [program.workflow(*body, name=f"w{n}_flow") for n in range(count)]
    for_each_run(program, lambda id: start(id, workflows[int(id) % count]))
    program.wait(2000)
    reads = watch_queries(program, monkeypatch)
    if event == "signal":
        for_each_run(program, lambda id: signal(api.handle(id, workflows[int(id) % count]), GO, 0))
    else:
        program.advance(HOUR)
    program.wait(2000)
    assert count_runs(program, "completed") == RUNS
    assert 0 < len(reads) <= 10


def test_runs_share_the_read_of_the_history_of_patches(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    start_all(program, partial(patched, "fix"), partial(sleep, HOUR))
    reads = watch_queries(program, monkeypatch)
    program.advance(HOUR)
    program.wait(2000)
    assert count_runs(program, "completed") == RUNS
    assert reads.count("read_marks") == 1


def test_damaged_rows_stop_only_their_own_runs(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    workflow = start_all(program, now, partial(sleep, HOUR))
    program.sql("UPDATE _mesh_store_journal SET data = 7 WHERE key = ?", encode_key("3"))
    find = program.store._find_journals

    async def fail_for_one_run(ranges: Sequence[JournalRange]) -> Any:
        if any(each.key == encode_key("5") for each in ranges):
            raise StoreFailure("a page is corrupt")
        return await find(ranges)

    monkeypatch.setattr(program.store, "_find_journals", fail_for_one_run)
    program.advance(HOUR)
    program.wait(5000)
    assert count_runs(program, "completed") == RUNS - 2
    assert [program.handle(workflow, id).state for id in "35"] == ["blocked", "running"]
    monkeypatch.delattr(program.store, "_find_journals")
    program.wait(3000)
    assert count_runs(program, "completed") == RUNS - 1
