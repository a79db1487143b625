"""The count of the waiting runs, which a node keeps current without reading them again."""

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.store.interface import DELETE, Message, encode_key
from meshrt.durable.store.queries import message_table, run_counts
from meshrt.durable.store.shards import shard_of
from meshrt.durable.workflows.monitoring import census
from meshrt.process.api import Process
from meshrt.process.core.suspending import Suspending
from tests.unit.durable.workflows.program import Program, RunHandle, receive

in_trio = Suspending(Process.trio)


def count_page(program: Program) -> bool:
    assert census._current.value is not None
    page = census._current.value.count_page
    return bool(program.call(in_trio, page, program.store, lambda _shard: True))


def count_waiting(program: Program) -> int:
    while not count_page(program):
        pass
    assert census._current.value is not None
    return census._current.value.runs["@workflow Main.flow", "waiting"]


def start_runs(program: Program, numbers: range) -> list[RunHandle]:
    flow = program.workflow(receive)
    return [program.start(flow, str(number)) for number in numbers]


def test_waiting_runs_are_read_once(program: Program, monkeypatch: pytest.MonkeyPatch) -> None:
    runs = start_runs(program, range(5))
    assert count_waiting(program) == 5
    monkeypatch.delattr(run_counts, "count_page")
    runs[0].signal()
    runs[1].cancel()
    start_runs(program, range(5, 8))
    assert count_waiting(program) == 6


def test_commits_between_pages_are_counted_once(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(run_counts, "_PAGE_SIZE", 1)
    flow = program.workflow(receive)
    shard = shard_of(flow.type, encode_key("0"))
    ids = sorted(id for id in map(str, range(999)) if shard_of(flow.type, encode_key(id)) == shard)
    runs = [program.start(flow, id) for id in ids[1:6]]
    assert [count_page(program) for _ in range(3)] == [False] * 3
    # The census has passed the first two runs.
    runs[1].signal()
    runs[2].signal()
    runs[3].signal()
    program.start(flow, ids[0])
    program.start(flow, ids[6])
    assert count_waiting(program) == count_waiting(program) == 4


def test_shard_is_counted_again_after_a_deletion_by_an_operator(program: Program) -> None:
    first, _ = start_runs(program, range(2))
    assert count_waiting(program) == 2
    type_, key = first.address.type, encode_key("0")
    request = Message(type_, key, shard_of(type_, key), 0, None, DELETE, "token", encode_term(()))
    program.call(in_trio, message_table.insert_casts, program.store, [request])
    program.wait(600)
    assert count_waiting(program) == 1


@pytest.mark.parametrize("cause", ["eviction", "pin"])
def test_shard_is_counted_again_if_another_member_may_have_changed_it(
    program: Program, monkeypatch: pytest.MonkeyPatch, cause: str
) -> None:
    start_runs(program, range(2))
    with monkeypatch.context() as patch:
        if cause == "pin":
            patch.setattr(program.driver.membership, "pins", frozenset([1]))
        assert count_waiting(program) == 2
    program.sql("DELETE FROM _mesh_store_runs WHERE key = ?", encode_key("0"))
    if cause == "eviction":
        program.evict()
        program.wait(3000)
    assert count_waiting(program) == 1
