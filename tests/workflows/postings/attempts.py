"""The assertions about failed and overlapping attempts of a transaction step, without a node."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from threading import Event

from libraries import URL, connected, engine, with_async_connection
from sqlalchemy import text

from meshrt.process.behaviours.step_key import StepKey
from meshrt.python import Step
from meshrt.python.calls.callers import Caller
from meshrt.system.wall_clock import wall_clock

IS_POSTGRES = URL.startswith("postgres")


def attempt(key, number):
    key = StepKey(key, store="store", attempt=str(number), started=wall_clock.now())
    return Step(number, key, Caller(key, number, {}))


def scalar(sql):
    with engine().begin() as db:
        result = db.execute(text(sql))
        return result.returns_rows and result.scalar()


def post(library, number, then=lambda: None):
    with connected(library) as (db, execute, _):

        def insert():
            execute(f"INSERT INTO postings VALUES ('{library}')")
            then()
            return number

        return attempt(library, number).transaction(db, insert)


def failure_of(function, *arguments):
    try:
        function(*arguments)
    except Exception as error:
        return repr(error)
    raise AssertionError("expected an exception")


def fail_without_locking_the_table():
    """Let a claim time out while the key is locked. A wait for the table would time out too."""
    with connected("psycopg") as (db, execute, _):
        execute("SET lock_timeout = 1")
        error = failure_of(attempt("psycopg", 4).transaction, db, int)
        assert "lock timeout" in error and "Creating" not in error, error


def overlap(library, threads):
    """Return the results of two attempts, of which the second begins while the first is open."""
    has_inserted = Event()

    def wait_for_the_other():
        has_inserted.set()
        if library == "psycopg":
            fail_without_locking_the_table()
        while IS_POSTGRES and not scalar("SELECT count(*) FROM pg_locks WHERE NOT granted"):
            pass

    first = threads.submit(post, library, 2, wait_for_the_other)
    assert has_inserted.wait(60)
    return post(library, 3), first.result()


async def post_async(db, execute, _begin):
    key = repr(db.__class__).replace("'", "")

    async def insert():
        await execute(f"INSERT INTO postings VALUES ('{key}')")
        return results.pop()

    results = []
    with suppress(IndexError):
        await attempt(key, 1).atransaction(db, insert)
    results = [3, 2]
    assert [await attempt(key, n).atransaction(db, insert) for n in (2, 3)] == [2, 2]


scalar("CREATE TABLE postings (id text)")
if IS_POSTGRES:
    with connected("psycopg") as (db, execute, _):
        execute("SET ROLE pg_read_all_data")
        assert "permission denied" in failure_of(attempt("a", 1).transaction, db, int)
    with engine().connect().execution_options(isolation_level="AUTOCOMMIT") as db:
        assert "AUTOCOMMIT" in failure_of(attempt("a", 1).transaction, db, int)

libraries = ["connection", "session", "django"] + ["psycopg"] * IS_POSTGRES
with ThreadPoolExecutor(1) as threads:
    for library in libraries:
        assert "ZeroDivisionError" in failure_of(post, library, 1, lambda: 1 / 0)
        assert overlap(library, threads) == (2, 2), library
        with connected(library) as (db, _, begin), begin():
            assert "already in a transaction" in failure_of(attempt("a", 1).transaction, db, int)
for library in ["async-psycopg", "async-connection", "async-session"] * IS_POSTGRES:
    asyncio.run(with_async_connection(library, post_async))
    libraries.append(library)
assert scalar("SELECT count(*) FROM postings") == len(libraries)
assert scalar("SELECT count(DISTINCT id) FROM postings") == len(libraries)
