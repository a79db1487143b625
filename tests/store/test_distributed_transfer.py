"""`meshc store` on distributed SQL: CockroachDB, and the same dialect on PostgreSQL."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from meshrt.durable.store.bulk.contents import CLAIMS, JOURNAL
from meshrt.durable.store.conformance.rows import message
from meshrt.durable.store.interface import StoreFailure, StoreUnavailable, encode_key
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.transfer import snapshot_of
from tests.store.exports import Command, on_progress, rows_of
from tests.store.stores import Store, joined, using
from tests.support.cockroach import distributed
from tests.support.postgres import databases

pytestmark = pytest.mark.external

UNFINISHED = "has not finished. Wait for it, or run `meshc store import` again"


@pytest.fixture(params=["cockroach", "postgres"])
def store(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Store:
    """Return an empty database, whose tables need several pages and batches."""
    monkeypatch.setattr("meshrt.durable.store.distributed.transaction.PAGE_ROWS", 10)
    return Store(distributed(request.getfixturevalue(request.param)))


@pytest.fixture
def linguistic(postgres_server: tuple[object, str]) -> Iterator[Store]:
    """Yield an empty PostgreSQL database that sorts `a` before `B`."""
    connection, url = postgres_server
    locale = "LOCALE_PROVIDER icu ICU_LOCALE 'und'"
    databases.run(connection, f"CREATE DATABASE linguistic TEMPLATE template0 {locale}")
    yield Store(distributed(f"{url.rpartition('/')[0]}/linguistic"))
    databases.run(connection, "DROP DATABASE linguistic WITH (FORCE)")


def assert_same_export(store: Store, command: Command) -> None:
    status, text = command(store, "export", "copy", "--force")
    assert status == 0, text
    assert Path("copy").read_bytes() == Path("export").read_bytes()


def test_round_trip_gives_the_same_bytes_and_an_export_is_a_snapshot(
    source: Store, store: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def write(opened: SqlStore) -> None:
        node = await joined(opened)
        claims = await node.claims("lease:free", "lease:held")
        assert [claim.name for claim in claims] == ["lease:free", "lease:held", "shard:b:1"]
        late = [message(b"%d" % n) for n in range(5, 30)]
        assert await node.commit(messages=late, cleared=[("b", encode_key("k"))])
        assert [row.arguments for row in await node.due(now=0)][:2] == [b"1", b"5"]

    assert command(store, "import", "export")[0] == 0
    assert rows_of(store) == rows_of(source)
    on_progress(monkeypatch, lambda: using(store, write))
    assert_same_export(store, command)

    back = Store(Path("back.db").absolute())
    assert command(store, "export", "export", "--force")[0] == 0
    assert command(back, "import", "export")[0] == 0
    assert rows_of(back) == rows_of(store)
    assert_same_export(back, command)

    opened = using(store, _itself)
    with snapshot_of(opened) as snapshot:
        store.sql("DELETE FROM ~claims")
        with pytest.raises(StoreFailure, match="missing"):
            next(snapshot.rows(JOURNAL._replace(name="missing")))
        assert snapshot.count(CLAIMS) == 3


async def _itself(store: SqlStore) -> SqlStore:
    return store


def test_partial_import_is_unusable_and_only_it_is_replaced(
    source: Store, store: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refusal() -> str:
        status, text = command(store, "import", "export")
        assert status == 1 and rows_of(store) == rows_of(source)
        return text

    # All rows of this file are inserted, and some of them are not in the right one.
    data = Path("export").read_bytes()
    Path("edited").write_bytes(data.replace(b'"key":"k"', b'"key":"j"'))
    assert "do not match the digest" in command(store, "import", "edited")[1]
    assert store.sql("SELECT count(*) FROM ~messages") == [(3,)]
    assert UNFINISHED in command(store, "export", "copy")[1]
    with pytest.raises(StoreFailure, match=UNFINISHED):
        using(store, joined)

    on_progress(monkeypatch, lambda: signal.raise_signal(signal.SIGTERM))
    assert command(store, "import", "export")[0] == 143

    on_progress(monkeypatch, lambda: store.meshc("store", "import", "export").check_returncode())
    assert "another import has taken over" in command(store, "import", "edited")[1]
    assert_same_export(store, command)

    assert "already exists" in refusal()
    store.sql("DELETE FROM _mesh_store")
    assert "already exists" in refusal()


def test_export_has_byte_order_in_any_collation(
    source: Store, linguistic: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.store.distributed.transaction.PAGE_ROWS", 10)
    assert command(linguistic, "import", "export")[0] == 0
    assert_same_export(linguistic, command)


def test_snapshot_that_outlasts_the_history_fails_with_the_remedy(cockroach: str) -> None:
    with snapshot_of(using(Store(cockroach), _itself)) as snapshot:
        error = "batch timestamp 1 must be after replica GC threshold 2"
        with pytest.raises(StoreUnavailable, match=r"Raise gc\.ttlseconds"):
            snapshot.look_up("SELECT crdb_internal.force_error('XXUUU', $1)", error)
