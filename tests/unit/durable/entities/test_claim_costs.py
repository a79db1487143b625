"""Members read and place only the claims that have changed."""

from collections import Counter
from collections.abc import Iterator
from typing import Any

import pytest

from meshrt.durable.entities.rules.leases import Leases
from meshrt.durable.entities.rules.placement import Placement
from meshrt.durable.entities.rules.protocol import OK
from meshrt.durable.store.interface import Claim, StoreUnavailable
from meshrt.durable.store.shards import SHARDING
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour

pytestmark = pytest.mark.usefixtures("few_shards")


class Metered(Cluster):
    """A cluster that counts the claims that its nodes read, and the shards that they place."""

    def __init__(self, types: int, monkeypatch: pytest.MonkeyPatch) -> None:
        super().__init__(*[behaviour(f"T{n}", 0, get=lambda _, s: (s, s)) for n in range(types)])
        self.counts: Counter[str] = Counter()
        select, compare = self.store.select, Placement._compare

        async def counting_select(sql: str, *parameters: Any) -> Any:
            rows = await select(sql, *parameters)
            if sql.startswith("SELECT name, owner"):
                self.counts.update(reads=1, rows=len(rows))
            return rows

        def counting_compare(placement: Placement, shard: str) -> None:
            self.counts["placed"] += 1
            compare(placement, shard)

        monkeypatch.setattr(self.store, "select", counting_select)
        monkeypatch.setattr(Placement, "_compare", counting_compare)
        monkeypatch.setattr(SHARDING, "handover", 2)

    def join(self, name: str) -> Node:
        """Start a node, and run until every shard is where it belongs."""
        node = self.start(name)
        hosts = [each.host for each in self.nodes.values()]
        self.until(lambda: node.host.held)
        self.until(lambda: not any(any(h.placement.shards_to_release(self.now)) for h in hosts))
        self.until(lambda: sum(len(host.held) for host in hosts) == 8 * len(self.types))
        self.run(0.2)
        return node


class Holder:
    """The leases of a node, each of which has its name as its contender."""

    def __init__(self, node: Node) -> None:
        self.node, self.leases, self.tokens = node, Leases[str](node.host), dict[str, int]()
        node.host.on_snapshot.append(
            lambda: self.tokens.update(self.leases.advance(node.now(), True))
        )

    def hold(self, *names: str) -> None:
        for name in names:
            self.leases.request(name, name)
        self.node.cluster.until(lambda: self.tokens.keys() >= set(names), 0.5)

    def release(self, name: str) -> int:
        self.leases.withdraw(name, name)
        self.node.cluster.run(0.2)
        return self.tokens.pop(name)


@pytest.fixture
def cluster(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Iterator[Metered]:
    yield (made := Metered(getattr(request, "param", 1), monkeypatch))
    made.close()


@pytest.mark.parametrize("cluster", [1, 6], indirect=True)
def test_lease_reads_only_its_own_claim_and_idle_nodes_read_none(cluster: Metered) -> None:
    holder, bystander = Holder(cluster.join("a")), Holder(cluster.join("b"))
    bystander.hold(*map(str, range(50)))
    cluster.counts.clear()
    cluster.run(0.5)
    assert not cluster.counts
    for token in 1, 2:
        holder.hold("report")
        assert holder.release("report") == token
    # Each use reads the claim before it is won, afterwards, and after the release.
    assert cluster.counts["rows"] <= cluster.counts["reads"] <= 6 and not cluster.counts["placed"]


@pytest.mark.parametrize("cluster", [2, 16], indirect=True)
def test_join_costs_a_constant_amount_for_each_shard(cluster: Metered) -> None:
    cluster.join("a")
    cluster.counts.clear()
    cluster.join("b")
    shards = 8 * len(cluster.types)
    # The new node reads each claim. Both see the release and the claim of half of the shards.
    assert shards < cluster.counts["rows"] <= 3.5 * shards
    assert shards < cluster.counts["placed"] <= 5.5 * shards


def test_member_forgets_the_names_of_finished_leases(cluster: Metered) -> None:
    holder = Holder(node := cluster.join("a"))
    for name in "abcd":
        holder.hold(name)
        holder.release(name)
    assert len(node.host.membership.leases) <= 1


def test_lease_that_is_requested_during_a_view_waits_for_the_next_one(cluster: Metered) -> None:
    holder = Holder(node := cluster.join("a"))

    def request(operation: str, *_: object) -> None:
        if operation == "view":
            node.store.repair()
            holder.leases.request("late", "late")

    node.store.fault = request
    cluster.until(lambda: holder.tokens == {"late": 1}, 0.5)


def test_member_reads_all_claims_again_after_a_lost_connection(cluster: Metered) -> None:
    node = cluster.join("a")
    # A failover has lost the commit that wrote this claim, and the counter has caught up again.
    node.host.membership.claims["shard:Lost:1"] = Claim("shard:Lost:1", 7, 1, False)
    node.store.error = StoreUnavailable("the connection was lost")
    cluster.run(0.1)
    node.store.repair()
    cluster.until(lambda: "shard:Lost:1" not in node.host.membership.claims, 0.5)
    assert cluster.outcome(node.call(("T0", "k"), "get")) == (OK, 0)
