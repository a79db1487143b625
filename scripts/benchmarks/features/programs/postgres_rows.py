"""Read many rows from PostgreSQL into structs. The server's time is not counted."""

import os
from dataclasses import dataclass
from datetime import datetime

import psycopg


@dataclass
class Visit:
    id: int
    page: str
    seconds: float
    at: datetime


db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)


def run(n: int) -> str:
    sql = (
        "SELECT i AS id, 'page ' || i AS page, i / 4.0::float8 AS seconds, "
        "to_timestamp(i) AS at FROM generate_series(1, %s::int) i"
    )
    visits = [Visit(*row) for row in db.execute(sql, (n,)).fetchall()]
    return str(sum(visit.id for visit in visits))
