"""Large stores for `fleet.mpl`, whose rows are copies of those that the program has written."""

import os
import sqlite3
import subprocess
import time
from collections.abc import Iterable, Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Any

from meshrt.cluster.terms.stored import decode_term, encode_term
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import JournalRow, Message, RunRow, StateRow, encode_key
from meshrt.durable.store.shards import shard_of
from meshrt.durable.workflows.rules.record import Record
from tests.cluster.store_cluster import wait_until
from tests.support import forking

PROGRAM = Path(__file__).with_name("fleet.mpl")

# The runs that were executing are limited by the slots of a node.
_MAX_EXECUTING = 20


def seed(path: Path, entities: int, runs: int, due_timers: int) -> None:
    """Create the store of a program that was killed.

    Each entity has a timer, of which `due_timers` are due. Each run finishes without further input.
    """
    _write_templates(path)
    with closing(sqlite3.connect(path)) as database, database:
        templates = {
            kind: _take(database, kind) for kind in (StateRow, Message, RunRow, JournalRow)
        }
        now = int(time.time() * 1000)
        (cart,) = [row for row in templates[StateRow] if row.type == "Main.Cart"]
        (timer,) = [row for row in templates[Message] if row.type == "Main.Cart"]
        _insert(database, (_moved(cart, f"cart-{n:07}") for n in range(entities)))
        _insert(
            database,
            (
                _moved(timer._replace(due=now) if n < due_timers else timer, f"cart-{n:07}")
                for n in range(entities)
            ),
        )
        for n in range(runs):
            kinds = ("sleeping", "signalled", "executing")[: 3 if n < 3 * _MAX_EXECUTING else 2]
            key = encode_key(kinds[n % len(kinds)])
            rows = [row for table in templates.values() for row in table if row.key == key]
            for row in _copy_of_run(rows, n, now):
                _insert(database, [row])


def multiply_runs(database: sqlite3.Connection, ids: list[str], count: int) -> None:
    """Add `count` copies of the runs with these ids, which keep their deadlines."""
    rows = [row for kind in _TABLES for row in _take(database, kind)]
    _insert(database, rows)
    templates = [[row for row in rows if row.key == encode_key(id_)] for id_ in ids]
    for n in range(count):
        template = templates[n % len(ids)]
        due = Record.from_stored(decode_term(template[0].state)).due
        _insert(database, _copy_of_run(template, n, due))


def _write_templates(path: Path) -> None:
    command = [*forking.MESHC, "run", str(PROGRAM), "--", "seed"]
    environment = os.environ | {"MESH_STORE": f"sqlite:{path}"}
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with forking.Popen(command, env=environment, text=True, **pipes) as program:
        try:
            assert program.stdout is not None
            output = []
            while (line := program.stdout.readline()) != "shipping\n":
                output.append(line)
                assert line, "".join(output)
            with closing(sqlite3.connect(path)) as database:
                sql = "SELECT count(*) FROM _mesh_store_runs WHERE state = 'waiting'"
                wait_until(lambda: database.execute(sql).fetchone() == (2,), "the runs to sleep")
        finally:
            program.kill()


_TABLES = {StateRow: "states", Message: "messages", RunRow: "runs", JournalRow: "journal"}


def _take(database: sqlite3.Connection, kind: Any) -> list[Any]:
    sql = f"DELETE FROM _mesh_store_{_TABLES[kind]} RETURNING {', '.join(kind._fields)}"
    return [kind(*row) for row in database.execute(sql)]


def _insert(database: sqlite3.Connection, rows: Iterable[Any]) -> None:
    for row in rows:
        values = row._asdict()
        values.pop("id", None)
        if isinstance(row, StateRow):
            values |= {"life": 0, "age": 0}
        marks = ", ".join("?" * len(values))
        sql = f"INSERT INTO _mesh_store_{_TABLES[type(row)]} ({', '.join(values)}) VALUES ({marks})"
        database.execute(sql, list(values.values()))


def _moved(row: Any, key: str) -> Any:
    row = row._replace(key=encode_key(key))
    if not isinstance(row, JournalRow):
        row = row._replace(shard=shard_of(row.type, row.key))
    return row if isinstance(row, RunRow) else with_checksum(row)


def _copy_of_run(rows: list[Any], number: int, now: int) -> Iterator[Any]:
    """Yield the rows of another run that sleeps until `now`. The first of `rows` is the record."""
    record, uid = Record.from_stored(decode_term(rows[0].state)), f"{number:032x}"
    for row in rows:
        if isinstance(row, StateRow):
            copy = replace(record, uid=uid, due=record.due and now)
            row = row._replace(state=encode_term(copy.to_term()))
        elif isinstance(row, JournalRow):
            row = row._replace(stream=row.stream.replace(record.uid, uid))
        elif isinstance(row, Message):
            row = row._replace(due=now)
        yield _moved(row, f"order-{number}")
