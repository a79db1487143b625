"""Read many rows from SQLite into structs."""

import sqlite3
from dataclasses import dataclass


@dataclass
class User:
    id: int
    name: str
    score: float
    age: int


def run(n: int) -> str:
    db = sqlite3.connect(":memory:")
    db.execute(
        "CREATE TABLE users AS WITH RECURSIVE s(i) AS "
        f"(SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < {n}) "
        "SELECT i AS id, 'user ' || i AS name, i / 4.0 AS score, i % 80 AS age FROM s"
    )
    users = [User(*row) for row in db.execute("SELECT * FROM users")]
    db.close()
    return str(sum(user.age for user in users))
