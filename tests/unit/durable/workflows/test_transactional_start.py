"""The parts of `transaction=` that need no PostgreSQL. `tests/workflows` has the others."""

import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.durable.entities.rules import scanner
from meshrt.durable.store import caller_transaction
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import Message
from meshrt.durable.workflows import python
from meshrt.durable.workflows.operations import api, transactional_start
from meshrt.durable.workflows.operations.transactional_start import start_in
from meshrt.process.core.suspending import Suspending
from meshrt.python import InvalidTransaction, Mismatch
from meshrt.python.steps.databases import SERVER_DIALECTS
from meshrt.values import Ok, Panic
from tests.unit.durable.workflows.program import Program, start


def test_cast_that_commits_late_starts_its_run_promptly(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(scanner, "_REST_PER_CAST", 8.0)
    flow = program.workflow(lambda: "done")
    program.start(flow, "creates the store")
    marks = ", ".join("?" * len(Message._fields))
    sql = f"INSERT INTO _mesh_store_messages ({', '.join(Message._fields)}) VALUES ({marks})"
    # Each cast has a smaller id, and appears before a poll has found the queue empty.
    for id in 1002, 1001, 1000:
        casts: list[Message] = []
        program.call(Suspending(partial(api.start, keep=casts.append)), str(id), flow)
        program.sql(sql, *with_checksum(casts[0]._replace(id=id)))
        for _ in range(30):
            program.wait(10)
            if not program.sql("SELECT id FROM _mesh_store_messages WHERE id = ?", id):
                break
        else:
            pytest.fail("the start has waited for longer than a poll")
    assert program.handle(flow, "1000").result == Ok("done")


def test_unsuitable_connection_is_rejected_before_any_statement() -> None:
    with pytest.raises(Mismatch, match="expected a connection of psycopg 3"):
        start_in("postgres://localhost/app", str, start)
    statements: list[str] = []
    with closing(sqlite3.connect(":memory:")) as connection:
        connection.set_trace_callback(statements.append)
        with pytest.raises(InvalidTransaction, match="needs PostgreSQL"):
            start_in(connection, str, start)
    assert statements == []


@pytest.mark.parametrize("is_confirmed", [True, False])
def test_store_without_builds_accepts_a_start_only_if_a_node_confirms_the_store(
    program: Program, monkeypatch: pytest.MonkeyPatch, is_confirmed: bool
) -> None:
    inserted: list[Message] = []

    def check_store(*_arguments: object) -> Iterator[None]:
        yield from ()
        return None, is_confirmed

    def insert(_query: object, _store: object, message: Message) -> Iterator[None]:
        inserted.append(message)
        yield from ()

    def no_builds(*_arguments: object) -> Iterator[None]:
        yield from ()
        return []

    database = SimpleNamespace(dialect=next(iter(SERVER_DIALECTS)), query=None)
    monkeypatch.setattr(transactional_start, "database_of", lambda *_, **_options: database)
    monkeypatch.setattr(transactional_start, "is_client", lambda: True)
    monkeypatch.setattr(transactional_start, "call_schema_text", lambda *_: "")
    monkeypatch.setattr(transactional_start, "_check_store", check_store)
    monkeypatch.setattr(
        transactional_start, "in_cluster", lambda convert, *call: convert(program.call(*call))
    )
    monkeypatch.setattr(caller_transaction, "current_builds", no_builds)
    monkeypatch.setattr(caller_transaction, "insert", insert)
    flow = program.workflow(lambda: "done")
    begin = partial(start_in, "db", partial(python.RunHandle, convert=str), start, "a", flow)
    if is_confirmed:
        begin()
    else:
        with pytest.raises(InvalidTransaction, match="Start a node first"):
            begin()
    assert len(inserted) == (1 if is_confirmed else 0)


def test_handle_of_a_conflicting_start_does_not_reach_the_other_run(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    def checked(*_arguments: object) -> Iterator[tuple[None, bool]]:
        yield from ()
        return None, True

    def in_process(convert: Callable[[Any], Any], *call: Any) -> Any:
        return convert(program.call(*call))

    database = SimpleNamespace(dialect=next(iter(SERVER_DIALECTS)), query=None)
    monkeypatch.setattr(transactional_start, "database_of", lambda *_, **_options: database)
    monkeypatch.setattr(transactional_start, "_check_store", checked)
    monkeypatch.setattr(caller_transaction, "insert", checked)
    for module in transactional_start, python:
        monkeypatch.setattr(module, "in_cluster", in_process)
    flow = program.workflow(lambda cents: cents)
    program.start(flow, "a", 100)
    same, other = (
        start_in("db", partial(python.RunHandle, convert=int), start, "a", flow, cents)
        for cents in (100, 200)
    )
    assert same.result(0) == 100
    program.requests.clear()
    for method in partial(other.result, 0), other.status, other.cancel:
        with pytest.raises(Panic, match="was started with other arguments"):
            method()
    assert "cancel" not in program.requests
