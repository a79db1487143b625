"""The stores that releases have written, as compressed SQL, each with the program that wrote it.

`python -m tests.upgrade.stores` writes those of the current version, whose directory must already
have the program `orders`. It needs PostgreSQL's programs.

The files `depot-*` are stores and exports of `tests/upgrade/depot`, which ran with `HOLD=1`. The
release that names their directory wrote them. The tests that read them list their contents.

Mesh 0.6.0 wrote `refunds-sqlite.sql.gz` with the program `refunds`.
"""

import gzip
import sqlite3
from contextlib import closing
from pathlib import Path

from meshrt.durable.store.interface import NEVER
from tests.store.stores import Store

STORES = Path(__file__).parent


def unpack(name: str) -> bytes:
    """Return the contents of the compressed file `name`.gz in `STORES`."""
    return gzip.decompress((STORES / f"{name}.gz").read_bytes())


def restore(prefix: str, store: Store) -> None:
    """Fill an empty store from the dump `{prefix}sqlite.sql.gz` or `{prefix}postgres.sql.gz`."""
    if store.is_sqlite:
        with closing(sqlite3.connect(store.path)) as database:
            database.executescript(unpack(f"{prefix}sqlite.sql").decode())
    else:
        import psycopg

        with psycopg.connect(store.setting) as connection:
            connection.execute(unpack(f"{prefix}postgres.sql"))


def renew_request_ids(store: Store) -> None:
    """Keep the ids of the stored requests from expiring, which they do after a day."""
    store.sql(f"UPDATE ~requests SET expiry = {NEVER - 1} WHERE expiry < {NEVER}")
