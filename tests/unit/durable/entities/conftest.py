"""Fixtures of the tests of the entity runtime."""

from collections.abc import Iterator

import pytest

from meshrt.durable.entities import runtime
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules import placement
from meshrt.durable.store import shards
from meshrt.process.core.test_mode import TEST_MODE
from tests.support.store_template import store_template  # noqa: F401 - a fixture
from tests.unit.durable.entities.entity_box import BOX, HANDLERS
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour


@pytest.fixture
def counter(monkeypatch: pytest.MonkeyPatch) -> EntityType:
    """Return an entity type without handlers, whose store is in memory."""
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    return EntityType("Main.Counter", lambda _me, _key: 0, key_type="Int", state_type="Int")


@pytest.fixture
def few_shards(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Give each entity type 8 shards, which makes a simulated cluster several times faster."""

    def clear_caches() -> None:
        shards.shards_of.cache_clear()
        placement.homes_of.cache_clear()

    monkeypatch.setattr(shards.SHARDING, "count", 8)
    clear_caches()
    yield
    clear_caches()


@pytest.fixture
def cluster(few_shards: None) -> Iterator[Cluster]:
    """Return a cluster of entity hosts with the type `Box`, and without nodes."""
    simulated = Cluster(behaviour("Box", (), **HANDLERS))
    yield simulated
    simulated.close()


@pytest.fixture
def node(cluster: Cluster) -> Node:
    """Return the only node of `cluster`."""
    cluster.start("n1")
    return cluster.owner_of(BOX)


@pytest.fixture
def pair(cluster: Cluster) -> tuple[Node, Node]:
    """Return the owner of `BOX` and another node, after rebalancing."""
    nodes = [cluster.start("n1"), cluster.start("n2")]
    cluster.run(1.0)
    host = cluster.owner_of(BOX)
    return host, nodes[nodes[0] is host]
