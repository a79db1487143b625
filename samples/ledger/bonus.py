"""An application that starts a transfer in its own transaction. See README.md."""

import os
from pathlib import Path

import psycopg

import meshc.importer
from meshrt.python import connect

meshc.importer.install(".", "ledger")
connect("localhost:4370", timeout=60_000)

from ledger.accounts import Leg, transfer  # noqa: E402


def sign_up(connection, name):
    connection.execute("INSERT INTO accounts (name) VALUES (%s)", [name])
    legs = [Leg("world", -500), Leg(name, 500)]
    return transfer.start(f"bonus-{name}", legs, transaction=connection)


with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
    connection.execute(Path("schema.sql").read_text())
    connection.execute("INSERT INTO accounts (name) VALUES ('world')")
    connection.commit()

    sign_up(connection, "bob")
    connection.rollback()

    run = sign_up(connection, "ann")
    connection.commit()
    run.result(60_000)
    print(connection.execute("SELECT name, cents FROM accounts ORDER BY name").fetchall())
