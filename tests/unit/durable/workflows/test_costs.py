"""The memory and the reads that a waiting run costs."""

import gc
from collections.abc import Iterator
from typing import Any

import pytest

from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.definition import define_workflow
from meshrt.durable.workflows.engine.attempt import Attempt
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.rules.journal import Entry
from meshrt.process.api import Process
from meshrt.std import entity
from meshrt.values import Ok
from tests.unit.durable.entities.driving import Steps, result_of

pytestmark = pytest.mark.usefixtures("empty_program")


@pytest.fixture
def garbage() -> Iterator[list[Any]]:
    """Provide the list to which `gc.collect` adds the objects that only cycles have kept."""
    gc.collect()
    gc.set_debug(gc.DEBUG_SAVEALL)
    yield gc.garbage
    gc.set_debug(0)
    gc.garbage.clear()


def sleep_twice(me: Process, text: str) -> Steps:
    yield from api.sleep(me, 1000)
    yield from api.sleep(me, 1000)
    return text


def run_sleeper(me: Process, text: str) -> Steps:
    workflow = define_workflow("Main.sleeper", sleep_twice, "(String)", "String")
    run = yield from api.start(me, "a", workflow, text)
    yield from entity.advance(me, 5000)
    assert (yield from api.await_run(me, run, 1000)) == Ok(text)


def test_run_is_freed_without_the_collector_of_cycles(garbage: list[Any]) -> None:
    def body(me: Process) -> Steps:
        yield from run_sleeper(me, "text")
        gc.collect()
        return {type(value) for value in garbage}

    assert not result_of(body) & {Turn, Attempt, Entry}


@pytest.mark.parametrize(("size", "positions"), [(10, [2]), (1000, [1, 2])])
def test_journal_with_only_a_small_input_is_not_read(
    monkeypatch: pytest.MonkeyPatch, size: int, positions: list[int]
) -> None:
    read_journals, reads = SqlStore.read_journals, []

    async def record_read(store: SqlStore, ranges: Any) -> Any:
        reads.extend(each.limit for each in ranges)
        return await read_journals(store, ranges)

    monkeypatch.setattr(SqlStore, "read_journals", record_read)
    result_of(lambda me: run_sleeper(me, "x" * size))
    assert reads == positions
