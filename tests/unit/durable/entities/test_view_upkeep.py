"""The creation, fill, publication and removal of views, on simulated members."""

from collections.abc import Iterator
from typing import Any

import pytest

from meshrt.durable.entities.admin.views import ViewStatus
from meshrt.durable.entities.rules import rewrites
from meshrt.durable.entities.rules.protocol import OK, REFUSED
from meshrt.durable.entities.views.versions import RETENTION
from meshrt.durable.store.interface import StoreFailure, StoreUnavailable, encode_key
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.postgres.views import POSTGRES
from meshrt.durable.store.queries import view_catalogue
from tests.support.postgres import databases
from tests.support.tiers import sampled_seeds
from tests.unit.durable.entities.entity_cluster import Node
from tests.unit.durable.entities.view_cluster import Blocking, ViewCluster, logged, order, rewritten

MANY = {f"k{number:02}": number for number in range(-4, 20) if number}


@pytest.fixture(autouse=True)
def small_pages(few_shards: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(view_catalogue, "PAGE", 5)
    monkeypatch.setattr(rewrites, "_IDLE_BATCH", 3)
    monkeypatch.setattr(rewrites, "_BUSY_BATCH", 2)


@pytest.fixture
def memory() -> Iterator[ViewCluster]:
    yield (cluster := ViewCluster())
    cluster.close()


@pytest.fixture
def server(postgres: str) -> Iterator[ViewCluster]:
    yield (cluster := ViewCluster(Blocking(PostgresStore(postgres))))
    cluster.close()


@pytest.fixture(params=["memory", pytest.param("server", marks=pytest.mark.external)])
def cluster(request: pytest.FixtureRequest) -> Any:
    return request.getfixturevalue(request.param)


@pytest.fixture
def reader(postgres: str) -> Iterator[Any]:
    yield (connection := databases.connect(postgres))
    connection.finish()


def replace(cluster: ViewCluster, node: Node, *types: Any) -> Node:
    cluster.stop(node)
    return cluster.admitted(node.name, *types)


def test_view_of_an_empty_type_is_published_before_the_first_call(cluster: ViewCluster) -> None:
    node = cluster.admitted("a", order(2))
    assert cluster.rows() == {} and not node.host.held
    cluster.put(node, x=1, y=2, z=3, unlisted=-1)
    assert cluster.rows() == {"x": 2, "y": 4, "z": 6}
    cluster.put(node, x=5, y=-1, z=None)
    assert cluster.rows() == {"x": 10}
    node = replace(cluster, node, order(2))
    assert cluster.rows() == {"x": 10}
    assert cluster.statuses() == [ViewStatus("order", "Order", True, 3, 3, [], [], "")]
    assert not logged(node, "view")()


def test_new_view_waits_for_old_builds_and_is_then_filled(cluster: ViewCluster) -> None:
    old = cluster.admitted("a", order())
    cluster.put(old, **MANY)
    new, bystander = cluster.admitted("b", order(2)), cluster.admitted("c", order(type="Other"))
    cluster.until(logged(new, "the view order is incomplete: it waits for another build to stop"))
    assert cluster.statuses() == [ViewStatus("order", "Order", False, 0, 23, ["a"], [], "")]
    assert cluster.rows() is None and not rewritten(new)
    cluster.stop(old)
    assert cluster.published() == cluster.expected(2) != {}
    cluster.until(logged(new, "the view order is complete"))
    assert len(rewritten(new)) == len(MANY) and not logged(bystander, "view")()
    # The fill leaves nothing in the cache.
    assert not new.host.owner.entities and not new.leftovers()


def test_short_rollback_refills_only_the_rows_that_it_has_touched(cluster: ViewCluster) -> None:
    node = cluster.admitted("a", order(2))
    cluster.put(node, **MANY)
    node = replace(cluster, node, order())
    assert cluster.rows() is None and not node.host.held
    cluster.put(node, k01=7, k02=-1, k18=None, k19=None, added=1)
    # Two rows of the view have lost their states, and one has lost its tombstone too.
    cluster.change("DELETE FROM _mesh_store_states WHERE key = $1", b"sk19")
    node = replace(cluster, node, order(2))
    assert cluster.published() == cluster.expected(2)
    assert rewritten(node) == [encode_key(key) for key in ("added", "k01", "k02")]


def test_view_that_does_not_fit_the_table_gets_a_new_one_and_the_old_one_is_dropped(
    cluster: ViewCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(view_catalogue, "_MAX_COLUMNS", 4)
    old = cluster.admitted("a", order(2))
    cluster.put(old, **MANY)
    ((old_id,),) = cluster.select("SELECT id FROM _mesh_store_views")
    new = cluster.admitted("b", order(3, columns=("xmin", "cents", "group")))
    assert cluster.rows() is None
    cluster.change(f"UPDATE _mesh_store_views SET used = used - {RETENTION}")
    cluster.run(1)
    # The old build still writes its table.
    cluster.put(old, **{key: value * 2 for key, value in MANY.items()})
    assert [view.waiting_for for view in cluster.statuses()] in ([["a"], ["b"]], [["b"], ["a"]])
    assert cluster.select(f"SELECT count(*) > 0 FROM _mesh_store_view_{old_id}") == [(True,)]
    cluster.change(f"UPDATE _mesh_store_views SET used = used + {RETENTION}")
    cluster.stop(old)
    assert cluster.published() == cluster.expected(3) and len(cluster.statuses()) == 1
    cluster.until(lambda: cluster.versions() == 1)
    with pytest.raises(StoreFailure):
        cluster.select(f"SELECT * FROM _mesh_store_view_{old_id}")
    new = replace(cluster, new, order())
    cluster.run(0.5)
    assert cluster.versions() == 1
    cluster.change(f"UPDATE _mesh_store_views SET used = used - {RETENTION}")
    cluster.until(lambda: cluster.versions() == 0)
    cluster.change('CREATE TABLE "order" (cents bigint)')


def test_fill_resumes_after_a_crash(memory: ViewCluster) -> None:
    node = memory.admitted("a", order())
    memory.put(node, **MANY)
    node = replace(memory, node, order(2))
    memory.until(lambda: memory.statuses()[0].filled >= 8)
    filled = memory.statuses()[0].filled
    node = replace(memory, node, order(2))
    assert node.views.delays_exit
    assert memory.published() == memory.expected(2)
    assert 0 < len(rewritten(node)) == len(MANY) - filled and not memory.messages()
    memory.run(0.1)
    assert not node.views.delays_exit


def test_fill_continues_on_a_store_so_slow_that_a_poll_is_always_due(memory: ViewCluster) -> None:
    node = memory.admitted("a", order())
    memory.put(node, **MANY)
    node = replace(memory, node, order(2))

    def delay(*_operation: object) -> None:
        memory.now += memory.settings.heartbeat

    node.store.fault = delay
    memory.until(lambda: memory.rows() is not None, 120)


def test_failing_entities_are_named_until_they_are_repaired(cluster: ViewCluster) -> None:
    node = cluster.admitted("a", order())
    cluster.put(node, **MANY)
    cluster.change("UPDATE _mesh_store_states SET checksum = 0 WHERE key = $1", b"sk19")
    node = replace(cluster, node, order(2, panics_at=[4, 5]))
    cluster.until(logged(node, "the view order is incomplete: 20 of 23 entities are filled"))
    assert logged(node, 'Order("k04"): the view order is incomplete until it is repaired')()
    (status,) = cluster.statuses()
    assert [(key, error[:13]) for key, error in status.failing] == [
        (b"sk04", "cannot show 4"),
        (b"sk05", "cannot show 5"),
        (b"sk19", "the stored st"),
    ]
    assert [value for *_, value in node.views.samples()] == [0, 3, 0]
    # A failed turn is not repeated by each pass, and does not keep a script alive.
    cluster.until(lambda: not node.views.delays_exit, 1)
    assert rewritten(node).count(b"sk04") == 1
    cluster.put(node, k04=1, k05=None)
    assert [key for key, _ in cluster.statuses()[0].failing] == [b"sk19"]
    assert cluster.rows() is None
    cluster.change("DELETE FROM _mesh_store_states WHERE checksum = 0")
    assert cluster.published() == cluster.expected(2)


def test_status_shows_the_last_version_after_all_programs_have_stopped(
    cluster: ViewCluster,
) -> None:
    node = cluster.admitted("a", order(2))
    cluster.put(node, x=1, y=2)
    node = replace(cluster, node, order(2, panics_at=[1]))
    cluster.until(lambda: cluster.statuses()[0].failing and cluster.statuses()[0].other_build == 1)
    (status,) = cluster.statuses()
    cluster.stop(node)
    assert cluster.statuses() == [status._replace(is_hosted=False)]


def test_fill_tries_a_failed_entity_again(memory: ViewCluster) -> None:
    node, bad_states = memory.admitted("a", order()), [1]
    memory.put(node, x=1)
    node = replace(memory, node, order(2, panics_at=bad_states))
    memory.until(logged(node, "cannot show 1"))
    assert [*node.started][-1].titles() == ("Order", "Order.(view fill)")
    bad_states.clear()
    assert memory.published() == {"x": 2}


def test_member_that_joins_just_before_a_publication_prevents_it(cluster: ViewCluster) -> None:
    node = cluster.admitted("a", order())
    cluster.put(node, **MANY)
    node = replace(cluster, node, order(2))

    def pause(_name: str, *arguments: object) -> None:
        node.is_paused |= "complete = 1, used" in str(arguments)
        if node.is_paused:
            node.store.repair()
            old = cluster.admitted("b", order())
            cluster.put(old, k01=100)
            cluster.stop(old)

    node.store.fault = pause
    cluster.until(lambda: node.is_paused)
    assert cluster.rows() is None


def test_publication_relies_only_on_durable_reads(memory: ViewCluster) -> None:
    node, members = memory.start("a", order(2)), {}

    def record(name: str, *arguments: Any) -> None:
        if name == "select_durably":
            members["hosts" if "_view_hosts" in arguments[1] else arguments[1]] = arguments[0]

    node.store.fault = record
    memory.until(lambda: members.get("hosts") or memory.rows() is not None)
    assert memory.rows() is None
    del members["hosts"]
    memory.until(lambda: len(members.keys() - {"hosts"}) == 2)
    members.pop("hosts", None)
    assert list(members.values()) == [node.host.membership.me.id] * 2


def test_evicted_member_whose_version_is_gone_joins_with_a_new_one(cluster: ViewCluster) -> None:
    old = cluster.admitted("a", order(2))
    cluster.put(old, x=1)
    old.call(("Order", "x"), "put", 5)
    old.is_paused = True
    new = cluster.admitted("b", order(3))
    assert cluster.published() == {"x": 3}
    cluster.until(lambda: cluster.versions() == 1)
    old.is_paused = False
    cluster.until(lambda: cluster.versions() == 2 and old.writer.admission.is_complete())
    cluster.stop(new)
    assert cluster.published() == {"x": 2}


def test_rejected_commits_write_no_row(memory: ViewCluster) -> None:
    node = memory.admitted("a", order(2))
    node.store.reject("commit", lambda commit: any(row.key == b"sbad" for row in commit.states))
    calls = [node.call(("Order", key), "put", 1) for key in ("x", "bad", "y")]
    assert [memory.outcome(call)[0] for call in calls] == [OK, REFUSED, OK]
    assert memory.rows() == {"x": 2, "y": 2}


def test_existing_table_refuses_the_build_and_is_left_alone(cluster: ViewCluster) -> None:
    cluster.change("""CREATE TABLE "order" AS SELECT 'mine' AS key, 1 AS cents""")
    node = cluster.admitted("a", order(2))
    assert node.writer.refusal.startswith("cannot create the view order of Order: the store's")
    assert cluster.rows() == {"mine": 1} and cluster.versions() == 0


def test_dropped_relation_or_table_is_created_again(cluster: ViewCluster) -> None:
    node = cluster.admitted("a", order(2))
    cluster.put(node, x=1)
    cluster.change('DROP VIEW "order"')
    cluster.change("""CREATE VIEW "order" AS SELECT 'mine' AS key, CAST(1 AS bigint) AS cents""")
    cluster.until(lambda: "already has a table" in cluster.statuses()[0].problem)
    # The program continues, even if it has to join again.
    cluster.change("DELETE FROM _mesh_store_members")
    cluster.until(logged(node, "evicted"))
    cluster.put(node, x=2)
    assert cluster.rows() == {"mine": 1} and not cluster.statuses()[0].is_complete
    cluster.change('DROP VIEW "order"')
    assert cluster.published() == {"x": 4} and not rewritten(node)
    ((id,),) = cluster.select("SELECT id FROM _mesh_store_views")
    cluster.change(f"DROP TABLE _mesh_store_view_{id}{' CASCADE' * is_postgres(cluster)}")
    cluster.put(node, y=3)
    assert cluster.published() == {"x": 4, "y": 6}
    cluster.until(lambda: cluster.versions() == 1)


def is_postgres(cluster: ViewCluster) -> bool:
    return cluster.store.view_dialect() is POSTGRES


def test_name_moves_to_another_entity_type(cluster: ViewCluster) -> None:
    old = cluster.admitted("a", order(2))
    cluster.put(old, x=1)
    new = cluster.admitted("b", order(3, type="Sale"))
    cluster.put(new, "Sale", y=1)
    cluster.run(0.5)
    assert cluster.rows() is None
    cluster.stop(old)
    assert cluster.published() == {"y": 3}
    assert [view.type for view in cluster.statuses()] == ["Sale"]


def test_reloaded_view_discards_the_uncommitted_rows_of_the_old_one(memory: ViewCluster) -> None:
    node = memory.admitted("a", order(2))
    memory.put(node, x=1)
    node.holds = lambda _turn: True
    node.call(("Order", "x"), "put", 5)
    node.host.types["Order"], node.revision = order(3), 1
    memory.run(0.02)
    node.release_turns()
    memory.until(lambda: memory.rows() != {"x": 2})
    assert memory.published() == memory.expected(3)


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(20), 20))
def test_query_is_right_or_fails_during_random_deployments_and_faults(seed: int) -> None:
    cluster = ViewCluster(seed=seed)
    random = cluster.random

    def deploy(name: str, factor: int) -> None:
        if name in cluster.nodes:
            cluster.nodes[name].kill()
        node = cluster.start(name, order(factor))
        node.store.loses_answer = lambda *_: random.random() < 0.01
        node.store.fault = lambda *_: StoreUnavailable("lost") if random.random() < 0.01 else None

    for name in "ab":
        deploy(name, 0)
    for factor in 2, random.choice([0, 3]), 2:
        for name in "ab":
            deploy(name, factor)
            for _ in range(random.randrange(30, 250)):
                node = random.choice(list(cluster.nodes.values()))
                node.is_paused = random.random() < (0.98 if node.is_paused else 0.005)
                request = random.choice([["delete"], *[["put", n] for n in (-1, 1, 5, 7)]])
                if random.random() < 0.3:
                    node.call(("Order", f"k{random.randrange(20)}"), *request, timeout=1)
                cluster.tick()
                if (rows := cluster.rows()) is not None:
                    first, second = cluster.expected(2), cluster.expected(3)
                    assert rows.keys() == first.keys()
                    assert all(value in (first[key], second[key]) for key, value in rows.items())
    for node in cluster.nodes.values():
        node.is_paused = False
    cluster.until(lambda: cluster.rows() == cluster.expected(2) and cluster.versions() == 1)
    cluster.close()


def test_open_transaction_delays_only_a_new_column(server: ViewCluster, reader: Any) -> None:
    node = server.admitted("a", order(2))
    server.put(node, x=1)
    server.change('GRANT SELECT ON "order" TO PUBLIC')
    databases.run(reader, 'BEGIN; SELECT * FROM "order" FOR UPDATE')
    server.put(node, x=2)
    node = replace(server, node, order(3, columns=("extra", "cents")))
    server.put(node, x=3)
    server.until(logged(node, "lacks its new columns: it waits for a query or an open transaction"))
    assert server.rows() == {"x": 9}
    databases.run(reader, "ROLLBACK")
    server.until(lambda: server.versions() == 1 and len(node.host.views["Order"].layout.names) == 2)
    assert server.select('TABLE "order"') == [("x", 9, 9)]
    assert server.select("""SELECT has_table_privilege('public', '"order"', 'SELECT')""")[0][0]
    assert b"cannot delete from view" in reader.exec_(b'DELETE FROM "order"').error_message


def test_replacement_neither_adds_nor_removes_privileges(server: ViewCluster) -> None:
    server.change("ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC, pg_signal_backend")
    node = server.admitted("a", order(2, columns=("extra", "cents", "secret")))
    server.change('REVOKE ALL ON "order" FROM PUBLIC, pg_signal_backend')
    server.change('GRANT SELECT (key, cents, extra) ON "order" TO pg_monitor')
    replace(server, node, order(2, columns=("cents", "secret")))
    assert server.published() == {}
    assert server.select(
        """SELECT role, name FROM unnest('{pg_monitor, pg_signal_backend}'::text[]) AS role,
            unnest('{key, cents, secret}'::text[]) AS name
        WHERE has_column_privilege(role, '"order"', name, 'SELECT') ORDER BY name"""
    ) == [("pg_monitor", "cents"), ("pg_monitor", "key")]


def test_relation_keeps_its_grants_during_a_long_fill(server: ViewCluster) -> None:
    node = server.admitted("a", order(2))
    server.put(node, x=1)
    server.change('GRANT SELECT ON "order" TO PUBLIC')
    server.change("UPDATE _mesh_store_states SET checksum = checksum + 1")
    node = replace(server, node, order(3))
    server.change(f"UPDATE _mesh_store_views SET used = used - {RETENTION}")
    server.run(0.5)
    server.change("UPDATE _mesh_store_states SET checksum = checksum - 1")
    replace(server, node, order(3))
    assert server.published() == {"x": 3}
    server.until(lambda: server.versions() == 1)
    assert server.select("""SELECT has_table_privilege('public', '"order"', 'SELECT')""")[0][0]


def test_dependent_view_is_kept_or_named_as_the_obstacle(server: ViewCluster) -> None:
    node = server.admitted("a", order(2))
    server.put(node, x=1)
    server.change('CREATE VIEW report AS SELECT cents FROM "order"')
    node = replace(server, node, order(3, columns=("cents", "extra")))
    assert server.published() == {"x": 3} and server.select("TABLE report") == [(3,)]
    node = replace(server, node, order(4))
    server.until(logged(node, '(view report depends on view "order"). Drop those objects'))
    server.until(lambda: "other objects depend on it" in server.statuses()[0].problem)
    server.change("DROP VIEW report")
    assert server.published() == {"x": 4}


def test_views_stay_in_the_schema_of_the_store(postgres: str, reader: Any) -> None:
    databases.run(reader, 'CREATE SCHEMA "My App"; CREATE TABLE public."order" ()')
    path = "later,%22My%5C%20App%22,public"
    cluster = ViewCluster(Blocking(PostgresStore(f"{postgres}&options=-csearch_path%3D{path}")))
    databases.run(reader, "CREATE SCHEMA later")
    cluster.put(cluster.admitted("a", order(2)), x=1)
    assert cluster.select('SELECT key, cents FROM "My App"."order"') == [("x", 2)]
    assert not cluster.select("SELECT FROM pg_class WHERE relnamespace = 'later'::regnamespace")
    cluster.close()


def test_role_that_cannot_create_tables_is_refused(server: ViewCluster) -> None:
    server.change("REVOKE CREATE ON SCHEMA public FROM PUBLIC")
    server.change("GRANT ALL ON ALL TABLES IN SCHEMA public TO pg_monitor")
    server.change("SET ROLE pg_monitor")
    server.put(node := server.admitted("a", order()), x=1)
    refusal = replace(server, node, order(2)).writer.refusal
    assert refusal.startswith("cannot create the view order") and "Grant the user" in refusal


def test_fill_waits_for_the_top_level_values(memory: ViewCluster) -> None:
    node = memory.admitted("a", order())
    memory.put(node, x=1)
    node = replace(memory, node, order(2))
    node.host.inbox.is_paused = True
    memory.run(3)
    assert not rewritten(node)
    node.host.inbox.is_paused = False
    assert memory.published() == {"x": 2}
