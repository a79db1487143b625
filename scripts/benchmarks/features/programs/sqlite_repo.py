"""Insert, read and update SQLite rows through Repo and Query."""

import sqlite3


def run(n: int) -> str:
    db = sqlite3.connect(":memory:", autocommit=True)
    db.row_factory = sqlite3.Row
    db.execute("CREATE TABLE teas (id INTEGER PRIMARY KEY, name TEXT, price INTEGER)")
    total = 0
    for i in range(1, n):
        db.execute(
            "INSERT INTO teas (name, price) VALUES (?, ?) RETURNING *", (f"tea {i}", 5)
        ).fetchall()
        db.execute("UPDATE teas SET price = ? WHERE id = ? RETURNING *", (i % 9, i)).fetchall()
        total += len(db.execute("SELECT * FROM teas WHERE id > ? ORDER BY id", (i - 3,)).fetchall())
    db.close()
    return str(total)
