"""Helpers for the tests of `meshc store export` and `meshc store import`."""

import hashlib
import json
from collections.abc import Callable

import pytest

from meshc.cli.output.terminal import Meter
from meshrt.durable.store.bulk.contents import TABLES
from meshrt.durable.store.conformance.rows import message
from meshrt.durable.store.interface import (
    NEVER,
    JournalRow,
    RequestRow,
    Retry,
    RunRow,
    StateRow,
    encode_key,
)
from meshrt.durable.store.queries import controls
from meshrt.durable.store.tables import SqlStore
from tests.store.stores import Store, joined

Command = Callable[..., tuple[int, str]]

KEYS = [None, "", "7", 7, -(2**63), 2**53, 'a\0"\n\u2028é', "\ud800"]
LARGE = bytes(range(256)) * 100


async def fill(store: SqlStore) -> None:
    """Write a row of every kind. The member is then evicted while it holds a lease."""
    node, key = await joined(store), encode_key("k")
    states = [StateRow("b", encode_key(key), "s", "Int", b"\1", b"", 2**32 - 1) for key in KEYS]
    states += [StateRow(name, key, "s", "T", LARGE, b"\xff") for name in ("a", "B", "é", "@x y")]
    states += [StateRow("b", b"?", "s", "Int", None, b"replies")]
    await node.commit(
        states=states,
        messages=[message(b"1"), message(b"2", 5, b"\xff"), message(b"3", 9, b"x"), message(b"4")],
        requests=[
            RequestRow("b", key, b"\xff", b"d", b"", 1, NEVER),
            RequestRow("b", key, b"id", b"d", b"r"),
        ],
        journal=[JournalRow("b", key, stream, n, b"j") for stream in "aB" for n in (1, 9, 10)],
        runs=[RunRow("b", key, "s", "running", 1, 2**62, "é\x85\u2029")],
        claim={"lease:held": 1, "lease:free": 1, "shard:b:1": 1},
    )
    await node.commit(
        consumed=[(4, 7)],
        retries=[Retry(3, NEVER, 2, "no\nstock", 3)],
        trims=[("b", key, "a", 9)],
        release=["lease:free"],
    )
    await store.write("INSERT INTO _mesh_store_schemas SELECT 'd', '[]', 1, '[]', 5 WHERE {guard}")
    await controls.write(store, {"pause é": 2**62})
    await store.evict(1, node.member.seq)


def rows_of(store: Store) -> list[list[str]]:
    return [
        sorted(map(repr, store.sql(f"SELECT {table.sql_columns} FROM ~{table.name}")))
        for table in TABLES
    ]


def resealed(lines: list[bytes]) -> bytes:
    """Return an export whose trailer has the digest of its other lines."""
    body, trailer = b"".join(lines[:-1]), json.loads(lines[-1])
    return (
        body + json.dumps(trailer | {"sha256": hashlib.sha256(body).hexdigest()}).encode() + b"\n"
    )


def on_progress(monkeypatch: pytest.MonkeyPatch, action: Callable[[], object]) -> None:
    """Run an action once, when a command first reports its progress."""
    pending = [action]
    monkeypatch.setattr(Meter, "update", lambda *_: pending and pending.pop()())
