"""Views on distributed SQL, whose DDL is neither transactional nor fast."""

import re
from collections.abc import Iterator, Sequence
from typing import Any

import pytest
import trio

pytest.importorskip("psycopg")

from meshrt.durable.store.distributed import schema_changes
from meshrt.durable.store.distributed.schema_changes import SchemaChanges
from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.interface import StoreError
from meshrt.durable.store.opening import postgres_url
from meshrt.durable.store.queries import view_catalogue
from tests.support.postgres import databases
from tests.unit.durable.entities.entity_cluster import Node, complete
from tests.unit.durable.entities.view_cluster import (
    Blocking,
    DistributedCluster,
    ViewCluster,
    order,
    rewritten,
)

pytestmark = pytest.mark.external

_OBJECTS = """
SELECT table_name::text FROM information_schema.tables WHERE table_schema = current_schema()
AND table_name ~ '_view_[0-9]|^order' ORDER BY 1"""
_READERS = """
SELECT lower(grantee) FROM information_schema.table_privileges
WHERE table_name = 'order' AND lower(grantee) = 'public'"""


@pytest.fixture(params=["cockroach", "postgres"])
def url(request: pytest.FixtureRequest) -> Any:
    return postgres_url(request.getfixturevalue(request.param))


@pytest.fixture
def cluster(url: str, few_shards: None, monkeypatch: pytest.MonkeyPatch) -> Iterator[ViewCluster]:
    # The virtual time would pass quickly once a member has stopped waiting for its DDL.
    monkeypatch.setattr(schema_changes, "_USUAL_DURATION", 600)
    yield (cluster := DistributedCluster(Blocking(DistributedStore(url))))
    cluster.close()


@pytest.fixture
def client(url: str) -> Iterator[Any]:
    yield (connection := databases.connect(url))
    connection.finish()


def replace(cluster: ViewCluster, node: Node, *types: Any) -> Node:
    cluster.stop(node)
    return cluster.admitted(node.name, *types)


def objects(cluster: ViewCluster) -> list[str]:
    return [re.sub("[0-9]+", "ID", name) for (name,) in cluster.select(_OBJECTS)]


def is_tidy(cluster: ViewCluster) -> bool:
    return cluster.versions() == 1 and sorted(objects(cluster)) == ["_mesh_store_view_ID", "order"]


def test_relation_is_read_only_and_fails_even_without_rows(
    cluster: ViewCluster, client: Any
) -> None:
    node = cluster.admitted("a", order(2))
    assert cluster.rows() == {} and client.exec_(b'DELETE FROM "order"').error_message
    replace(cluster, node, order())
    for query in (
        'SELECT count(*) FROM "order"',
        "SELECT cents FROM \"order\" WHERE key = 'x'",
        'SELECT * FROM _mesh_store LEFT JOIN "order" ON key = package',
        'SELECT 1 FROM _mesh_store WHERE NOT EXISTS (SELECT 1 FROM "order")',
    ):
        assert b"the view order is incomplete" in client.exec_(query.encode()).error_message


def test_fill_after_a_rollback_finds_the_stale_rows_in_pages(
    cluster: ViewCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(view_catalogue, "PAGE", 2)
    cluster.put(node := cluster.admitted("a", order(2)), u=1, v=2, w=3, x=4, y=5)
    cluster.put(node := replace(cluster, node, order()), v=7, x=None, y=None)
    cluster.change("DELETE FROM _mesh_store_states WHERE key = $1", b"sy")
    node = replace(cluster, node, order(2))
    assert cluster.published() == {"u": 2, "v": 14, "w": 6} and rewritten(node) == [b"sv"]


def test_change_survives_a_crash_after_each_statement_and_ignores_late_messages(
    cluster: ViewCluster, url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    begin = SchemaChanges.begin
    seen: set[str] = set()
    changes = []

    async def crash(self: Any, write: str, before: Sequence[str], after: Sequence[str]) -> None:
        changes.append((write, before, after))
        for count, statement in enumerate(before, 1):
            if (kind := re.sub("[0-9]+", "", statement)) not in seen:
                seen.add(kind)
                before = [*before[:count], "SELECT 1 / 0"]
                break
        await begin(self, write, before, after)

    def is_replaced() -> bool:
        # A query that fails closes the connection, so this one uses another.
        result = reader.exec_(b'SELECT cents FROM "order"')
        if result.error_message:
            assert b'relation "order" does not exist' in result.error_message
            return False
        assert result.ntuples == 1 and result.get_value(0, 0) in (b"2", b"3")
        return result.get_value(0, 0) == b"3" and is_tidy(cluster)

    monkeypatch.setattr(SchemaChanges, "begin", crash)
    cluster.put(node := cluster.admitted("a", order(2)), x=1)
    assert cluster.published() == {"x": 2}
    cluster.change('GRANT SELECT ON "order" TO PUBLIC')
    replace(cluster, node, order(3, columns=("extra", "cents")))
    reader = databases.connect(url)
    cluster.until(is_replaced)
    assert sum("RENAME" in kind for kind in seen) == 2

    async def repeat_all() -> None:
        for change in changes:
            await begin(late := SchemaChanges(url, "the store"), *change)
            await late.wait(60)

    trio.run(repeat_all)
    assert is_replaced() and cluster.select(_READERS) == [("public",)]
    reader.finish()


def test_members_that_change_a_view_together_leave_one_table_and_one_relation(
    cluster: ViewCluster, url: str
) -> None:
    async def deploy(factor: int) -> None:
        store = DistributedStore(url)
        await store.open()
        definition = order(factor).view.definition  # type: ignore[union-attr]
        version = view_catalogue.version_of(definition)
        while True:
            try:
                views = [v for v in await view_catalogue.read(store) if v.version == version]
                if not views:
                    await view_catalogue.create(store, "Order", definition)
                elif views[0].is_served:
                    return await store.aclose()
                else:
                    await view_catalogue.publish(store, views[0])
            except StoreError as error:
                assert error.is_external, error

    async def deploy_three(factor: int) -> None:
        with trio.fail_after(60):
            async with trio.open_nursery() as nursery:
                for _ in range(3):
                    nursery.start_soon(deploy, factor)

    trio.run(deploy_three, 2)
    cluster.change('GRANT SELECT ON "order" TO PUBLIC')
    complete(view_catalogue.withdraw(cluster.store, *complete(view_catalogue.read(cluster.store))))
    trio.run(deploy_three, 3)
    cluster.put(cluster.admitted("a", order(3)), x=1)
    cluster.until(
        lambda: cluster.versions() == 1 and objects(cluster).count("_mesh_store_view_ID") == 1
    )
    assert cluster.rows() == {"x": 3} and cluster.select(_READERS) == [("public",)]


def test_open_transactions_and_dependent_views_do_not_delay_other_code(
    cluster: ViewCluster, client: Any
) -> None:
    cluster.put(node := cluster.admitted("a", order(2)), x=1)
    cluster.change('CREATE VIEW report AS SELECT cents FROM "order"')
    databases.run(client, "BEGIN; CREATE TABLE unrelated (n bigint)")
    assert [status.is_complete for status in cluster.statuses()] == [True]
    databases.run(client, 'ROLLBACK; BEGIN; SELECT * FROM "order"')
    replace(cluster, node, order(3))
    assert cluster.published() == {"x": 3} and cluster.select("SELECT * FROM report") == [(3,)]
    databases.run(client, "ROLLBACK")


def test_dependent_view_is_named_as_the_obstacle(cluster: ViewCluster) -> None:
    cluster.put(node := cluster.admitted("a", order(2, columns=("cents", "extra"))), x=1)
    cluster.change('CREATE VIEW report AS SELECT cents FROM "order"')
    node = replace(cluster, node, order(3))
    cluster.until(lambda: any("report" in line and "Drop those" in line for line in node.log))
    with pytest.raises(StoreError, match="the view order is incomplete"):
        cluster.select("SELECT * FROM report")
    cluster.change("DROP VIEW report")
    cluster.until(lambda: is_tidy(cluster))
    assert cluster.published() == {"x": 3}


@pytest.mark.parametrize("url", ["postgres"], indirect=True)
def test_replacement_gets_no_default_privileges(cluster: ViewCluster) -> None:
    cluster.change("ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC")
    node = cluster.admitted("a", order(2))
    cluster.change('REVOKE ALL ON "order" FROM PUBLIC')
    replace(cluster, node, order(3, columns=("cents", "extra")))
    assert cluster.published() == {} and not cluster.select(_READERS)
