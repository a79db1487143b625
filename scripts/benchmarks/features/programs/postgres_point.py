"""Run short PostgreSQL queries. The server's time is not counted."""

import os

import psycopg

db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def run(n: int) -> str:
    sql = "SELECT %(i)s::int AS id, 'user ' || %(i)s::int AS name"
    return str(sum(len(db.execute(sql, {"i": i}).fetchall()[0][1]) for i in range(n)))
