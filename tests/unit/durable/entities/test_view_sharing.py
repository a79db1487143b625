"""Builds whose views have the same rows, but other indexes, columns or names."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest

from meshrt.durable.entities.rules.turn import Behaviour
from meshrt.durable.entities.rules.view import View
from meshrt.durable.entities.views import keeper
from meshrt.durable.entities.views.versions import RETENTION
from meshrt.durable.store.interface import StoreError, StoreUnavailable
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.sqlite import view_indexes
from meshrt.durable.store.view_tables import table_name
from meshrt.values import NONE
from tests.support.postgres import databases
from tests.support.tiers import sampled_seeds
from tests.unit.durable.entities.entity_cluster import complete
from tests.unit.durable.entities.view_cluster import (
    Blocking,
    Parts,
    ViewCluster,
    logged,
    order,
    rewritten,
)

MANY = {f"k{number:02}": number for number in range(1, 20)}
FACTORS = {"cents": 2, "tax": 3, "fee": 5}


@pytest.fixture(autouse=True)
def small_pages(few_shards: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(view_catalogue, "PAGE", 5)
    monkeypatch.setattr(view_indexes, "PAGE", 3)


@pytest.fixture(params=["memory", pytest.param("postgres", marks=pytest.mark.external)])
def cluster(request: pytest.FixtureRequest) -> Iterator[ViewCluster]:
    url = request.param == "postgres" and request.getfixturevalue("postgres")
    yield (cluster := ViewCluster(Blocking(PostgresStore(url)) if url else None))
    cluster.close()


on_postgres = pytest.mark.parametrize("cluster", ["postgres"], indirect=True)


def build(columns: str, index: str = "", name: str = "order") -> Behaviour:
    """Define a type whose view has some of the columns in `FACTORS`."""

    def view(_me: object, state: int) -> object:
        return Parts(state * FACTORS[column] for column in columns.split()) if state > 0 else NONE

    behaviour = order()
    typed = [(column, "Int", False, str(FACTORS[column])) for column in columns.split()]
    indexes = ((index,),) if index else ()
    behaviour.view = View(name, view, key_type="String", columns=typed, indexes=indexes, digest="")
    return behaviour


def answers(cluster: ViewCluster, column: str = "cents", name: str = "order") -> bool:
    """Return whether a query of a column succeeds, and check its rows."""
    try:
        rows = dict(cluster.select(f'SELECT key, {column} FROM "{name}"'))
    except StoreError:
        return False
    assert rows == cluster.expected(FACTORS[column])
    return True


def serve_until(cluster: ViewCluster, condition: Callable[[], object]) -> None:
    """Run until a condition holds, and check after each tick that the view answers."""

    def is_done() -> object:
        assert answers(cluster)
        return condition()

    cluster.until(is_done, 120)


def join(cluster: ViewCluster, name: str, behaviour: Behaviour) -> Any:
    node = cluster.start(name, behaviour)
    serve_until(cluster, node.writer.admission.is_complete)
    return node


def is_served(cluster: ViewCluster) -> bool:
    return all(view.is_served for view in complete(view_catalogue.read(cluster.store)))


@pytest.mark.parametrize("is_rolled_back", [False, True])
def test_index_changes_without_a_fill_or_a_failed_query(
    cluster: ViewCluster, is_rolled_back: bool
) -> None:
    cluster.put(old := cluster.admitted("a", build("cents tax", "cents")), **MANY)
    new = join(cluster, "b", build("cents tax", "tax"))

    def has_both() -> bool:
        request = cluster.random.choice([["delete"], ["put", 7], ["put", 8]])
        old.call(("Order", cluster.random.choice([*MANY])), *request)
        return cluster.indexed() == ["cents", "tax"]

    serve_until(cluster, has_both)
    assert [status.is_complete for status in cluster.statuses()] == [True]
    cluster.stop(new if is_rolled_back else old)
    remaining = ["cents" if is_rolled_back else "tax"]
    serve_until(cluster, lambda: cluster.indexed() == remaining and cluster.versions() == 1)
    assert not rewritten(old) and not rewritten(new)
    (status,) = cluster.statuses()
    assert status.filled == status.total


def test_added_column_appears_when_every_node_writes_it(cluster: ViewCluster) -> None:
    cluster.put(old := cluster.admitted("a", build("cents")), **MANY)
    new = join(cluster, "b", build("tax cents", "tax"))
    serve_until(cluster, lambda: new.host.held)
    cluster.put(new, added=1, **dict.fromkeys(MANY, 4))
    assert not answers(cluster, "tax")
    cluster.stop(old)
    serve_until(cluster, lambda: cluster.versions() == 1)
    assert answers(cluster, "tax")


def test_removed_column_disappears_before_it_is_stale(cluster: ViewCluster) -> None:
    cluster.put(old := cluster.admitted("a", build("tax cents")), **MANY)
    new = join(cluster, "b", build("cents"))
    assert not answers(cluster, "tax")
    cluster.stop(old)
    cluster.put(new, added=1, k01=9, k02=None)
    assert not rewritten(new)
    join(cluster, "a", build("tax cents"))
    cluster.stop(new)
    serve_until(cluster, lambda: is_served(cluster))
    assert answers(cluster, "tax")


@pytest.mark.parametrize("is_restarted", [False, True])
def test_commit_clears_a_column_that_was_added_and_removed(
    cluster: ViewCluster, is_restarted: bool
) -> None:
    node = cluster.admitted("a", build("cents"))
    wide = join(cluster, "b", build("cents tax"))
    serve_until(cluster, lambda: wide.host.held)
    cluster.put(wide, **dict.fromkeys(MANY, 7))
    (table,) = {table_name(view.table) for view in complete(view_catalogue.read(cluster.store))}

    def values() -> set[object]:
        return {value for row in cluster.select(f"SELECT * FROM {table}") for value in row[2:]}

    assert 7 * FACTORS["tax"] in values()
    cluster.stop(wide)
    serve_until(cluster, lambda: cluster.versions() == 1)
    if is_restarted:
        cluster.stop(node)
        node = join(cluster, "c", build("cents"))
    cluster.put(node, **dict.fromkeys(MANY, 8))
    assert values() == {8 * FACTORS["cents"], 0}


def test_reordered_columns_change_places_after_the_upgrade(cluster: ViewCluster) -> None:
    cluster.put(old := cluster.admitted("a", build("cents tax")), x=1)
    new = join(cluster, "b", build("tax cents"))
    cluster.stop(old)
    cluster.put(new, x=10)
    serve_until(cluster, lambda: cluster.versions() == 1)
    assert cluster.select('SELECT * FROM "order"') == [("x", 30, 20)] and not rewritten(new)


def test_renamed_view_has_both_names_for_an_hour(cluster: ViewCluster) -> None:
    cluster.put(old := cluster.admitted("a", build("cents")), **MANY)
    an_hour_passes = f"UPDATE _mesh_store_views SET used = used - {RETENTION}"
    cluster.change(an_hour_passes)
    cluster.stop(old)
    new = join(cluster, "b", build("cents", name="sale"))
    assert answers(cluster, name="sale")
    cluster.put(new, k01=5)
    cluster.run(3)
    assert answers(cluster)
    cluster.change(an_hour_passes)
    cluster.until(lambda: cluster.versions() == 1)
    assert answers(cluster, name="sale") and not answers(cluster) and not rewritten(new)


def test_build_with_more_columns_takes_part_in_the_fill_of_the_other(cluster: ViewCluster) -> None:
    cluster.put(first := cluster.admitted("a", order()), **MANY)
    nodes = cluster.admitted("b", build("cents")), cluster.admitted("c", build("cents tax"))
    cluster.until(lambda: all(node.host.held for node in nodes))
    cluster.stop(first)
    assert cluster.published() == cluster.expected(2) and all(map(rewritten, nodes))


def test_version_does_not_inherit_from_one_that_was_withdrawn_since(cluster: ViewCluster) -> None:
    cluster.stop(cluster.admitted("a", build("cents tax")))
    view, store = build("cents").view, cluster.store
    assert view is not None
    complete(view_catalogue.create(store, "Order", view.definition))
    narrow, wide = sorted(complete(view_catalogue.read(store)), key=lambda v: v.is_complete)
    complete(view_catalogue.withdraw(store, wide))
    complete(view_catalogue.inherit(store, narrow, wide, is_mixed=False))
    assert not cluster.select("SELECT 1 FROM _mesh_store_views WHERE complete = 1")


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(40), 33))
def test_each_column_is_right_or_fails_during_random_deployments(seed: int) -> None:
    cluster = ViewCluster(seed=seed)
    random = cluster.random
    builds = [
        build("cents"),
        build("cents", "cents"),
        build("tax cents", "tax"),
        build("cents tax fee"),
    ]
    # Each of the builds above covers the earlier ones, so `cents` must always answer.
    if is_disturbed := seed % 2:
        builds += [order(), build("cents fee"), build("cents tax", name="sale")]
    cluster.put(cluster.admitted("a", random.choice(builds[:4])), **MANY)
    final = [(name, builds[2]) for name in "abc"]
    for name, behaviour in [
        (random.choice("abc"), random.choice(builds)) for _ in range(8)
    ] + final:
        if name in cluster.nodes:
            cluster.nodes[name].kill()
        node = cluster.start(name, behaviour)
        node.store.loses_answer = lambda *_: random.random() < 0.01
        node.store.fault = lambda *_: StoreUnavailable("lost") if random.random() < 0.01 else None
        for _ in range(random.choice([1, 30, 200])):
            request = random.choice([["delete"], *[["put", n] for n in (-1, 1, 5, 7)]])
            if random.random() < 0.3:
                node.call(("Order", random.choice([*MANY])), *request, timeout=1)
            cluster.tick()
            assert answers(cluster) or is_disturbed
            for query in [("tax",), ("fee",), ("tax", "sale")]:
                answers(cluster, *query)
    tables = "SELECT 1 FROM sqlite_master WHERE type = 'table' AND name GLOB '*_view_[0-9]*'"
    cluster.until(
        lambda: (
            answers(cluster, "tax")
            and len(cluster.select(tables)) == 1
            and len(cluster.select("SELECT DISTINCT table_id FROM _mesh_store_views")) == 1
            and cluster.indexed() == ["tax"]
        )
    )
    cluster.close()


@on_postgres
@pytest.mark.parametrize("columns", ["cents", "fee cents tax"])
@pytest.mark.parametrize("is_endless", [False, True])
def test_change_of_columns_waits_for_a_reader_until_a_deadline(
    cluster: ViewCluster,
    postgres: str,
    columns: str,
    is_endless: bool,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(keeper, "_PATIENCE", 4)
    cluster.put(old := cluster.admitted("a", build("cents tax")), x=1)
    databases.run(reader := databases.connect(postgres), 'BEGIN; TABLE "order"')
    new = cluster.start("b", build(columns))
    serve_until(cluster, logged(new, "waits for a query or an open transaction"))
    if is_endless:
        cluster.until(new.writer.admission.is_complete)
        # The relation cannot lose a column meanwhile, but a new one can wait.
        assert answers(cluster, "tax") == ("tax" in columns) and not answers(cluster, "fee")
        cluster.put(new, x=4, y=5, z=6)
    databases.run(reader, "ROLLBACK")
    reader.finish()
    if not is_endless:
        serve_until(cluster, new.writer.admission.is_complete)
    cluster.stop(old)
    cluster.until(lambda: all(answers(cluster, column) for column in columns.split()))


@on_postgres
def test_slow_index_delays_no_commit_and_is_repeated_after_a_failure(
    cluster: ViewCluster, postgres: str
) -> None:
    cluster.put(old := cluster.admitted("a", build("cents")), x=1)
    cluster.stop(old)
    reader = databases.connect(postgres)
    databases.run(reader, 'BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE "order"')
    new = join(cluster, "b", build("cents", "cents"))
    serve_until(cluster, lambda: cluster.indexed() == ["?"])
    cluster.put(new, x=2)
    cluster.select(
        "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_progress_create_index "
        "WHERE datname = current_database()"
    )
    reader.finish()
    serve_until(cluster, logged(new, "the indexes of the view order cannot be changed"))
    serve_until(cluster, logged(new, "the indexes of the view order are complete"))
    assert cluster.indexed() == ["cents"]
