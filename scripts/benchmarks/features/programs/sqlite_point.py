"""Insert rows into SQLite in a transaction, and read each one by its key."""

import sqlite3
from dataclasses import dataclass


@dataclass
class User:
    id: int
    name: str
    score: float


def run(n: int) -> str:
    db = sqlite3.connect(":memory:")
    db.execute("CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT, score REAL)")
    with db:
        for i in range(n):
            db.execute("INSERT INTO users VALUES (?, ?, ?)", (i, f"user {i}", 1.5))
    total = sum(
        len(User(*db.execute("SELECT * FROM users WHERE id = ?", (i,)).fetchone()).name)
        for i in range(n)
    )
    db.close()
    return str(total)
