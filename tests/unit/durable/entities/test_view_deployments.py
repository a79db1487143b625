"""Deployments of builds whose views differ. The columns that both have must always answer."""

import json
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import pytest

from meshrt.cluster.terms.stored import decode_state
from meshrt.durable.entities.rules import rewrites
from meshrt.durable.entities.rules.turn import Behaviour
from meshrt.durable.entities.rules.view import View
from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.interface import StoreError, StoreUnavailable, decode_key
from meshrt.durable.store.opening import postgres_url
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.view_tables import table_name
from meshrt.process.observe.runtime_metrics import ENTITY_VIEW_OTHER_ROWS
from meshrt.values import NONE
from meshrt.values.panic import Panic
from tests.support.tiers import sampled_seeds
from tests.unit.durable.entities.entity_cluster import Node, complete
from tests.unit.durable.entities.view_cluster import (
    Blocking,
    DistributedCluster,
    Parts,
    ViewCluster,
    logged,
    order,
    rewritten,
)

MANY = {f"k{number:02}": number for number in range(1, 13)}
FACTORS = {"cents": 2, "tax": 3, "fee": 5}


class Build(NamedTuple):
    """A view that multiplies the state by `scale`, and omits the multiples of `omitted`."""

    columns: str = "cents"
    scale: int = 1
    omitted: int = 100
    index: str = ""
    text_column: str = ""
    panics_at: int = 0

    def row(self, state: int, columns: str) -> tuple[int, ...] | None:
        values = (state * self.scale * FACTORS[name] for name in columns.split())
        return tuple(values) if state % self.omitted else None

    def behaviour(self) -> Behaviour:
        names = self.columns.split()

        def view(_me: object, state: int) -> object:
            if state == self.panics_at:
                raise Panic(f"cannot show {state}")
            return NONE if (row := self.row(state, self.columns)) is None else Parts(row)

        digest = f"{self.scale}x{self.omitted}"
        typed = [(n, "String" if n == self.text_column else "Int", False, digest) for n in names]
        indexes = ((self.index,),) if self.index else ()
        result = order()
        result.view = View(
            "order", view, key_type="String", columns=typed, indexes=indexes, digest=digest
        )
        return result


class Deployment:
    """A cluster whose common columns are queried after every tick."""

    def __init__(self, cluster: ViewCluster, first: Build, common: str = "cents") -> None:
        self.cluster = cluster
        self.common = common
        self.builds = {first}
        self.first = cluster.admitted("a", first.behaviour())
        cluster.published()
        cluster.put(self.first, **MANY)

    def query(self, columns: str) -> dict[str, Any]:
        rows = self.cluster.select(f'SELECT {", ".join(["key", *columns.split()])} FROM "order"')
        return {key: tuple(values) for key, *values in rows}

    def states(self) -> dict[Any, int]:
        sql = "SELECT key, state FROM _mesh_store_states WHERE deleted = 0 AND type = 'Order'"
        return {decode_key(key): decode_state(data) for key, data in self.cluster.select(sql)}

    def answers(self, columns: str) -> bool:
        """Return whether a query succeeds, and check that some build has computed each row."""
        try:
            rows = self.query(columns)
        except StoreError:
            return False
        states = self.states()
        assert rows.keys() <= states.keys()
        for key, state in states.items():
            assert rows.get(key) in {build.row(state, columns) for build in self.builds}, key
        return True

    def until(self, condition: Callable[[], object]) -> None:
        def is_done() -> object:
            assert self.answers(self.common) or self.is_replacing_relation()
            return condition()

        self.cluster.until(is_done, 120)

    def is_replacing_relation(self) -> bool:
        """Return whether distributed SQL may be between its two renamings."""
        is_distributed = not self.cluster.store.view_dialect().IS_TRANSACTIONAL
        has_other_columns = len({(b.columns, b.text_column) for b in self.builds}) > 1
        return is_distributed and has_other_columns and self.cluster.store.is_changing_schema()

    def start(self, name: str, build: Build) -> Node:
        self.builds.add(build)
        if name in self.cluster.nodes:
            self.cluster.nodes[name].kill()
        return self.cluster.start(name, build.behaviour())

    def join(self, name: str, build: Build) -> Node:
        node = self.start(name, build)
        self.until(lambda: node.host.held)
        return node

    def converge(self, build: Build) -> None:
        """Run until all rows are those of `build`, and the catalogue says so."""
        view = build.behaviour().view
        assert view is not None
        version = view_catalogue.version_of(view.definition)

        def is_final() -> bool:
            entries = complete(view_catalogue.read(self.cluster.store))
            return any(e.version == version and e.is_final and e.is_served for e in entries)

        self.until(is_final)
        columns = " ".join(name for name in build.columns.split() if name != build.text_column)
        rows = {key: build.row(state, columns) for key, state in self.states().items()}
        assert self.query(columns) == {key: row for key, row in rows.items() if row is not None}


@pytest.fixture(autouse=True)
def small_pages(few_shards: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(view_catalogue, "PAGE", 5)
    monkeypatch.setattr(rewrites, "_IDLE_BATCH", 3)
    monkeypatch.setattr(rewrites, "_BUSY_BATCH", 2)


SERVERS = [
    pytest.param(kind, marks=pytest.mark.external)
    for kind in ("postgres", "distributed", "cockroach")
]
each_store = pytest.mark.parametrize("cluster", ["memory", *SERVERS], indirect=True)
with_updates = pytest.mark.parametrize("cluster", ["memory", SERVERS[0]], indirect=True)


@pytest.fixture
def cluster(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> Iterator[ViewCluster]:
    kind = getattr(request, "param", "memory")
    if kind == "memory":
        cluster = ViewCluster()
    elif kind == "postgres":
        cluster = ViewCluster(Blocking(PostgresStore(request.getfixturevalue(kind))))
    else:
        url = postgres_url(request.getfixturevalue("postgres" if kind == "distributed" else kind))
        # The virtual time would pass quickly once a member has stopped waiting for its DDL.
        duration = "meshrt.durable.store.distributed.schema_changes._USUAL_DURATION"
        monkeypatch.setattr(duration, 600)
        cluster = DistributedCluster(Blocking(DistributedStore(url)))
    yield cluster
    cluster.close()


def other_rows(node: Node) -> float | None:
    samples = node.views.samples()
    return next((value for metric, _, value in samples if metric is ENTITY_VIEW_OTHER_ROWS), None)


@each_store
def test_canary_with_other_code_fails_no_query_and_the_rows_then_converge(
    cluster: ViewCluster,
) -> None:
    changed = Build(scale=7, omitted=3)
    deployment = Deployment(cluster, Build(omitted=2))
    old, new = deployment.first, deployment.join("b", changed)
    cluster.put(old, **{key: value + 1 for key, value in MANY.items()})
    deployment.until(lambda: other_rows(old) and other_rows(new))
    assert (other_rows(old) or 0) + (other_rows(new) or 0) == len(MANY)
    assert {status.other_build for status in cluster.statuses()} == {*map(other_rows, (old, new))}
    assert not rewritten(old) and not rewritten(new)
    remaining = other_rows(new)
    cluster.stop(old)
    deployment.converge(changed)
    deployment.until(lambda: other_rows(new) == 0)
    assert len(rewritten(new)) == remaining
    assert [(s.is_complete, s.other_build) for s in cluster.statuses()] == [(True, 0)]


@each_store
@pytest.mark.parametrize("is_rolled_back", [False, True])
def test_common_column_answers_while_each_build_has_one_of_its_own(
    cluster: ViewCluster, is_rolled_back: bool
) -> None:
    builds = Build("tax cents"), Build("cents fee", scale=7)
    deployment = Deployment(cluster, builds[0])
    nodes = deployment.first, deployment.join("b", builds[1])
    cluster.put(nodes[0], added=1, **dict.fromkeys([*MANY][:8], 4), k12=None)
    assert not deployment.answers("tax") and not deployment.answers("fee")
    assert len(cluster.statuses()) == 2
    cluster.stop(nodes[is_rolled_back])
    deployment.converge(builds[not is_rolled_back])
    deployment.until(lambda: cluster.versions() == 1)


@each_store
def test_changed_type_withdraws_only_its_column(cluster: ViewCluster) -> None:
    changed = Build("cents tax", text_column="tax")
    deployment = Deployment(cluster, Build("cents tax"))
    deployment.join("b", changed)
    assert not deployment.answers("tax")
    cluster.stop(deployment.first)
    deployment.converge(changed)
    assert deployment.query("tax")["k02"] == ("6",)


@each_store
def test_key_answers_while_the_only_column_is_replaced(cluster: ViewCluster) -> None:
    deployment = Deployment(cluster, Build("cents"), common="")
    cluster.stop(deployment.first)
    deployment.join("a", Build("fee"))
    deployment.converge(Build("fee"))


@each_store
def test_indexes_follow_the_members_while_the_code_changes(cluster: ViewCluster) -> None:
    deployment = Deployment(cluster, Build("cents tax", index="cents"))
    changed = Build("cents tax", scale=7, index="tax")
    deployment.join("b", changed)
    deployment.until(lambda: cluster.indexed() == ["cents", "tax"])
    cluster.stop(deployment.first)
    deployment.converge(changed)
    deployment.until(lambda: cluster.indexed() == ["tax"])
    assert cluster.select('SELECT key FROM "order" WHERE tax = 42') == [("k02",)]


def test_index_of_a_member_that_no_other_has_seen_is_dropped(cluster: ViewCluster) -> None:
    deployment = Deployment(cluster, Build())
    cluster.run(1)
    view = Build(index="cents").behaviour().view
    assert view is not None
    complete(view_catalogue.create(cluster.store, "Order", view.definition))
    (entry,) = [entry for entry in complete(view_catalogue.read(cluster.store)) if entry.indexes]
    while not complete(view_catalogue.change_indexes(cluster.store, entry, set(entry.indexes))):
        pass
    deployment.until(lambda: cluster.indexed() == [])


def test_rollback_in_the_middle_of_a_fill_rewrites_only_the_changed_rows(
    cluster: ViewCluster,
) -> None:
    deployment = Deployment(cluster, Build(omitted=2))
    cluster.stop(deployment.first)
    new = deployment.start("a", Build(scale=7, omitted=3))
    deployment.until(lambda: 0 < cluster.statuses()[0].other_build < 8)
    filled = len(MANY) - cluster.statuses()[0].other_build
    cluster.stop(new)
    old = deployment.start("a", Build(omitted=2))
    deployment.converge(Build(omitted=2))
    assert len(rewritten(old)) == filled


def test_common_columns_are_filled_after_a_build_without_the_view_has_left(
    cluster: ViewCluster,
) -> None:
    deployment = Deployment(cluster, Build("cents tax"))
    cluster.put(plain := cluster.admitted("c", order()), **dict.fromkeys(MANY, 9))
    deployment.builds.add(other := Build("cents fee"))
    cluster.admitted("b", other.behaviour())
    assert not deployment.answers("cents")
    cluster.stop(plain)
    cluster.until(lambda: deployment.answers("cents"))
    assert not deployment.answers("tax") and not deployment.answers("fee")


def test_member_that_joins_just_before_the_end_of_a_fill_keeps_the_view_mixed(
    cluster: ViewCluster,
) -> None:
    deployment = Deployment(cluster, Build())
    cluster.stop(deployment.first)
    new = deployment.join("a", Build(scale=7))
    visits = []

    def visit(_name: str, *arguments: object) -> None:
        if "DELETE FROM _mesh_store_view_failures" in str(arguments) and not visits:
            new.is_paused = True
            visits.append(cluster.admitted("b", Build().behaviour()))
            cluster.put(visits[0], k01=50)
            cluster.stop(visits[0])
            new.is_paused = False

    new.store.fault = visit
    deployment.converge(Build(scale=7))
    assert visits


def test_entity_whose_new_view_panics_keeps_its_row_and_is_named(cluster: ViewCluster) -> None:
    deployment = Deployment(cluster, Build())
    cluster.stop(deployment.first)
    new = deployment.join("a", changed := Build(scale=7, panics_at=4))
    deployment.until(logged(new, "the view order has rows of another build: 11 of 12 entities"))
    (status,) = cluster.statuses()
    assert (status.is_complete, status.other_build, status.failing[0].key) == (True, 1, b"sk04")
    assert deployment.query("cents")["k04"] == (8,)
    cluster.put(new, k04=5)
    deployment.converge(changed)


@with_updates
def test_fill_writes_no_row_that_is_unchanged(cluster: ViewCluster) -> None:
    deployment = Deployment(cluster, Build(omitted=5))
    (table,) = [table_name(view.table) for view in complete(view_catalogue.read(cluster.store))]
    if isinstance(cluster.store, Blocking):
        updates = (
            f"SELECT DISTINCT xmin::text FROM {table} WHERE key NOT IN ('k05', 'k10') ORDER BY 1"
        )
    else:
        cluster.change("CREATE TABLE updates (key)")
        record = "BEGIN INSERT INTO updates VALUES (new.key); END"
        cluster.change(f"CREATE TRIGGER record AFTER UPDATE ON {table} {record}")
        updates = "SELECT key FROM updates"
    before = cluster.select(updates)
    cluster.stop(deployment.first)
    new = deployment.join("a", Build())
    deployment.converge(Build())
    assert len(rewritten(new)) == len(MANY) and cluster.select(updates) == before


@with_updates
def test_column_that_an_earlier_release_has_added_stays_readable(
    cluster: ViewCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    deployment = Deployment(cluster, Build())
    cluster.stop(deployment.first)
    with monkeypatch.context() as earlier:
        name = "meshrt.durable.store.view_tables._added_name"
        earlier.setattr(name, lambda column: f"d{column.digest}_{column.name}")
        old = deployment.join("a", Build("cents tax"))
        deployment.converge(Build("cents tax"))
        deployment.until(lambda: cluster.versions() == 1)
    cluster.stop(old)
    ((layout,),) = cluster.select("SELECT layout FROM _mesh_store_views")
    cluster.change("UPDATE _mesh_store_views SET layout = $1", json.dumps(json.loads(layout)[:3]))
    deployment.common = "cents tax"
    same = deployment.join("a", Build("cents tax"))
    cluster.put(same, k01=50)
    deployment.join("b", changed := Build("tax cents", scale=7))
    cluster.stop(same)
    deployment.converge(changed)
    assert not rewritten(same)


CHANGES = [
    Build("cents tax", scale=7, omitted=3),
    Build("cents fee", scale=7),
    Build("cents"),
    Build("fee cents tax", scale=7),
]


@pytest.mark.slow
@pytest.mark.parametrize("changed", CHANGES, ids=lambda build: build.columns)
def test_node_can_crash_before_each_operation_of_a_deployment(changed: Build) -> None:
    def crashes_at(step: int) -> bool:
        cluster = ViewCluster()
        deployment = Deployment(cluster, original := Build("cents tax", omitted=2))
        cluster.stop(deployment.first)
        node = deployment.start("a", changed)
        writes = []

        def fail(name: str, *arguments: Any) -> StoreError | None:
            if name in ("write", "write_if", "change_schema_if") or "StateRow" in str(arguments):
                writes.append(name)
            return StoreUnavailable("crashed") if len(writes) > step else None

        node.store.fault = fail
        deployment.until(lambda: len(writes) > step or (node.host.held and cluster.versions() == 1))
        cluster.stop(node)
        deployment.start("a", final := original if step % 2 else changed)
        deployment.until(cluster.nodes["a"].writer.admission.is_complete)
        deployment.converge(final)
        cluster.close()
        return len(writes) > step

    step = 0
    while crashes_at(step):
        step += 1
    assert step > 6


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(100), 50))
def test_common_columns_answer_during_random_deployments_crashes_and_outages(seed: int) -> None:
    cluster = ViewCluster(seed=seed)
    random = cluster.random
    builds = [
        Build(
            " ".join(random.sample(["cents", *random.sample(["tax", "fee"], count)], count + 1)),
            scale=random.choice([1, 7]),
            omitted=random.choice([2, 3]),
            index=random.choice(["", "cents"]),
        )
        for count in random.choices(range(3), k=random.choice([2, 2, 3]))
    ]
    common = [name for name in FACTORS if all(name in build.columns for build in builds)]
    deployment = Deployment(cluster, builds[0], " ".join(common))
    outage_until = 0.0

    def fault(*_operation: object) -> StoreError | None:
        is_lost = cluster.now < outage_until or random.random() < 0.01
        return StoreUnavailable("lost") if is_lost else None

    final = random.choice(builds)
    steps = [(random.choice("abc"), random.choice(builds)) for _ in range(8)]
    for name, build in [*steps, *[(name, final) for name in "abc"]]:
        node = deployment.start(name, build)
        node.store.loses_answer = lambda *_: random.random() < 0.01
        node.store.fault = fault
        for _ in range(random.choice([0, 1, 3, 30, 200])):
            if random.random() < 0.003:
                outage_until = cluster.now + random.uniform(0, 2 * cluster.settings.lease)
            node.is_paused = random.random() < (0.98 if node.is_paused else 0.005)
            if random.random() < 0.3:
                request = random.choice([["delete"], *[["put", n] for n in (2, 3, 5, 6)]])
                node.call(("Order", random.choice([*MANY])), *request, timeout=1)
            cluster.tick()
            assert deployment.answers(deployment.common)
            for columns in "tax", "fee":
                deployment.answers(columns)
        node.is_paused = False
    deployment.until(lambda: all(n.writer.admission.is_complete() for n in cluster.nodes.values()))
    deployment.converge(final)
    deployment.until(lambda: cluster.versions() == 1 and cluster.indexed() == final.index.split())
    cluster.close()
