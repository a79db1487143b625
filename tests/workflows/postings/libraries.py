"""The application's database, through each supported library."""

import asyncio
import os
import random
import time
from contextlib import contextmanager
from functools import cache
from threading import Lock

from meshrt.python import current_step
from meshrt.sql import step_results

URL = os.environ.get("DATABASE_URL", "")

_setting_up = Lock()

step_results._PURGE_PERIOD = 1


@cache
def engine():
    import sqlalchemy

    url = URL.replace("postgres:", "postgresql:").replace("postgresql:", "postgresql+psycopg:")
    return sqlalchemy.create_engine(url.replace("sqlite:", "sqlite:///"), max_overflow=10)


def django_connection():
    import django
    from django.conf import settings
    from django.db import connection
    from sqlalchemy import make_url

    with _setting_up:
        if not settings.configured:
            database = {"ENGINE": "django.db.backends.sqlite3", "NAME": URL.removeprefix("sqlite:")}
            if not URL.startswith("sqlite:"):
                url = make_url(URL)
                database = {"ENGINE": "django.db.backends.postgresql", "NAME": url.database}
                database |= {"USER": url.username, "PASSWORD": url.password}
                database |= {"HOST": url.host, "PORT": url.port}
            settings.configure(DATABASES={"default": database})
            django.setup()
    return connection


@contextmanager
def connected(library):
    """Yield a connection, a function that runs SQL on it, and one that begins a transaction."""
    if library == "psycopg":
        import psycopg

        with psycopg.connect(URL, autocommit=True, row_factory=psycopg.rows.dict_row) as db:
            yield db, db.execute, db.transaction
    elif library == "django":
        from django.db.transaction import atomic

        connection = django_connection()
        yield connection, lambda sql: connection.cursor().execute(sql), atomic
    else:
        from sqlalchemy import text
        from sqlalchemy.orm import Session

        with Session(engine()) if library == "session" else engine().connect() as db:
            yield db, lambda sql: db.execute(text(sql)), db.begin


async def with_async_connection(library, function):
    """Await `function` with the async counterparts of the values of `connected`."""
    if library == "async-psycopg":
        import psycopg

        async with await psycopg.AsyncConnection.connect(URL, autocommit=True) as db:
            return await function(db, db.execute, db.transaction)
    from sqlalchemy import NullPool, text
    from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

    bind = create_async_engine(engine().url, poolclass=NullPool)
    async with AsyncSession(bind) if library == "async-session" else bind.connect() as db:
        return await function(db, lambda sql: db.execute(text(sql)), db.begin)


def post(library, id):
    step, sql = current_step(), f"INSERT INTO postings VALUES ('{id}')"

    def insert():
        execute(sql)
        if id == "parent":
            from postings import fulfil

            fulfil.start("child", "mesh", transaction=db)
        time.sleep(random.uniform(0, 0.05))
        return id

    async def post_async(db, execute, _begin):
        async def insert():
            await execute(sql)
            return id

        return await step.atransaction(db, insert)

    if library.startswith("async"):
        return asyncio.run(with_async_connection(library, post_async))
    with connected(library) as (db, execute, _):
        return step.transaction(db, insert)
