"""The assertions about `transaction=` that need the bindings: `checks.py FUNCTION`."""

import asyncio
import sqlite3
import sys
import time
from contextlib import closing, contextmanager, suppress
from pathlib import Path

import psycopg
from libraries import URL, connected, engine, with_async_connection

import meshc.importer
from meshrt.python import IdReused, IncompatibleBuild, InvalidTransaction, Mismatch, RunNotFound

meshc.importer.install(Path(__file__).parent)

from postings import aio, fulfil  # noqa: E402

admin = psycopg.connect(URL, autocommit=True)


@contextmanager
def raises(cls, text=""):
    try:
        yield
    except cls as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"expected {cls.__name__}: {text}")


def refused(text, *statements, cls=InvalidTransaction):
    """Assert that a start fails after `statements`, and leaves the transaction usable."""
    with psycopg.connect(URL) as db:
        for statement in statements:
            db.execute(statement)
        with raises(cls, text):
            fulfil.start("refused", "mesh", transaction=db)
        db.execute("SELECT 1")
        db.rollback()


def commits():
    """A run exists exactly if its transaction commits, with each library."""
    runs = []
    for library in "psycopg", "connection", "session", "django":
        with connected(library) as (db, _, begin):
            with suppress(KeyError), begin():
                fulfil.start(library, "rolled back", transaction=db)
                raise KeyError
            with begin():
                runs.append(fulfil.start(library, library, transaction=db))
                with raises(RunNotFound):
                    runs[-1].status()

    for library in "async-psycopg", "async-connection", "async-session":

        async def start(db, _execute, begin, library=library):
            with suppress(KeyError):
                async with begin():
                    await aio.fulfil.start(library, "rolled back", transaction=db)
                    raise KeyError
            async with begin():
                await aio.fulfil.start(library, library, transaction=db)
            with raises(Mismatch, "the connection is async"):
                fulfil.start(library, library, transaction=db)

        asyncio.run(with_async_connection(library, start))
        runs.append(fulfil.handle(library))
    assert [run.result(60_000) for run in runs] == [run.id for run in runs]
    assert sorted(admin.execute("SELECT id FROM postings")) == sorted((run.id,) for run in runs)


def in_worker():
    """A transaction step starts a run, and purges an old result."""
    for library in "psycopg", "async-psycopg":
        old = f"'{'0' * 32}-1', identifier, '', 'a result', 0, 1"
        admin.execute(f"INSERT INTO _mesh_step_results SELECT {old} FROM _mesh_store")
        fulfil.start("parent" if library == "psycopg" else "other", library).result(60_000)
        assert not admin.execute("SELECT FROM _mesh_step_results WHERE due = 0").fetchall()
    assert fulfil.handle("child").result(60_000) == "child"


def options():
    """The other options reach the run, and a conflicting start becomes a failed cast."""
    with admin.transaction():
        fulfil.start("late", "mesh", transaction=admin)
        conflicting = fulfil.start("late", "other arguments", transaction=admin)
        options = {"priority": 1, "delay": 3_600_000, "tags": {"tenant": "ann"}}
        delayed = fulfil.start("delayed", "mesh", transaction=admin, **options)
    assert fulfil.handle("late").result(60_000) == "late"
    with raises(IdReused, "other arguments"):
        conflicting.result(60_000)
    assert delayed.status().state in ("Queued", "Waiting")
    assert [run.id for run in fulfil.runs(tags={"tenant": "ann"})] == ["delayed"]
    assert admin.execute("SELECT count(*) FROM _mesh_store_runs WHERE priority = 1").fetchone()[0]
    ((error,),) = admin.execute("SELECT error FROM _mesh_store_messages WHERE handler = 'start'")
    assert "the run `late` exists" in error, error


def refusals():
    """Each unsuitable connection gets a clear error."""
    with raises(Mismatch, "a connection of psycopg 3, SQLAlchemy or Django"):
        fulfil.start("refused", "mesh", transaction=engine())
    with raises(Mismatch, "not async"):
        asyncio.run(aio.fulfil.start("refused", "mesh", transaction=admin))
    with closing(sqlite3.connect(":memory:")) as db, raises(InvalidTransaction, "is to sqlite"):
        fulfil.start("refused", "mesh", transaction=db)
    with engine().connect().execution_options(isolation_level="AUTOCOMMIT") as alchemy:
        alchemy.begin()
        with connected("django") as (django, _, _):
            for db in admin, alchemy, django:
                with raises(InvalidTransaction, "autocommit mode"):
                    fulfil.start("refused", "mesh", transaction=db)
    refused("read-only", "SET TRANSACTION READ ONLY")
    refused("is in the schema public", "SET LOCAL search_path = nowhere")
    refused("has no Mesh store", "ALTER TABLE _mesh_store RENAME TO hidden")
    refused("meshc store export", "UPDATE _mesh_store SET schema_version = 5")
    refused("INSERT on _mesh_store_messages", "SET LOCAL ROLE pg_read_all_data")
    copy = "CREATE TEMPORARY TABLE _mesh_store AS SELECT * FROM _mesh_store"
    refused("another store", copy)
    assert not admin.execute("SELECT FROM _mesh_store_runs WHERE key LIKE '%refused'").fetchall()


def incompatible():
    """The project is a copy whose workflow has another signature."""
    refused("the signature is", cls=IncompatibleBuild)


def without_nodes():
    refused("belongs to `other`", "UPDATE _mesh_store SET package = 'other'")
    with admin.transaction():
        admin.execute("INSERT INTO orders VALUES ('early')")
        fulfil.start("early", "mesh", transaction=admin)


def hosted():
    """The program is the store's first member."""
    with admin.transaction():
        run = fulfil.start("hosted", "mesh", transaction=admin)
    assert run.result(60_000) == "hosted"
    admin.execute("CREATE SEQUENCE n")
    assert fulfil.start("disconnected", "mesh").result(60_000) == "disconnected"
    assert admin.execute(
        "SELECT count(*), (SELECT last_value FROM n) FROM postings"
    ).fetchone() == (2, 2)


def distributed():
    """An open transaction delays no other run, and conflicts with no heartbeat."""
    is_cockroach = admin.info.parameter_status("crdb_version")
    fulfil.start("first", "psycopg").result(60_000)
    if is_cockroach:
        refused("PRIORITY LOW")
        blocked = fulfil.start("without savepoints", "mesh")
        while blocked.status().state != "Blocked":
            time.sleep(0.05)
        assert "needs savepoints" in str(blocked.status()), blocked.status()
    mode = "PRIORITY LOW" if is_cockroach else "ISOLATION LEVEL SERIALIZABLE"
    for id in "rolled back", "committed":
        with suppress(KeyError), admin.transaction():
            admin.execute(f"SET TRANSACTION {mode}")
            run = fulfil.start(id, "psycopg", transaction=admin)
            fulfil.start(f"during {id}", "psycopg").result(60_000)
            if id == "rolled back":
                raise KeyError
    assert run.result(60_000) == "committed"
    ids = [id for (id,) in admin.execute("SELECT id FROM postings ORDER BY id")]
    assert ids == ["committed", "during committed", "during rolled back", "first"], ids


def serialization_failures():
    """On CockroachDB, a conflict aborts the start, and the repeated transaction starts one run."""
    conflicts = {
        "schema change": "CREATE TABLE defaultdb.unrelated (id bigint)",
        "eviction": "UPDATE _mesh_store SET claims_version = claims_version + 1",
    }
    fulfil.start("first", "psycopg").result(60_000)
    for id, conflict in conflicts.items():
        with psycopg.connect(URL) as db:
            db.execute("SET TRANSACTION PRIORITY LOW")
            aborted = fulfil.start(id, "psycopg", transaction=db)
            admin.execute(conflict)
            # Like a node's poll, this read moves the transaction's timestamp past the conflict.
            admin.execute("SELECT id FROM _mesh_store_messages")
            with raises(psycopg.errors.SerializationFailure):
                db.commit()
            with raises(RunNotFound):
                aborted.status()
            db.execute("SET TRANSACTION PRIORITY LOW")
            run = fulfil.start(id, "psycopg", transaction=db)
        assert run.result(60_000) == id
    ids = [id for (id,) in admin.execute("SELECT id FROM postings ORDER BY id")]
    assert ids == ["eviction", "first", "schema change"], ids


def on_sqlite():
    refused("is SQLite")


for name in sys.argv[1:]:
    globals()[name]()
admin.close()
