"""The parts of `transaction=` that need no PostgreSQL. `tests/workflows` has the others."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from functools import partial

import pytest

from meshrt.entities.rules import scanner
from meshrt.process.core.suspending import Suspending
from meshrt.python import InvalidTransaction, Mismatch
from meshrt.store.checksums import with_checksum
from meshrt.store.interface import Message
from meshrt.values import Ok
from meshrt.workflows import api
from meshrt.workflows.transactional_start import start_in
from tests.unit.workflows.program import Program, start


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
