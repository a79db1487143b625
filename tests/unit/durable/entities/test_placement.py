"""The placement of shards is balanced, and changes little when the nodes do."""

from collections import Counter
from math import ceil

import pytest

from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.placement import Placement, homes_of
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.interface import Member, MembershipSnapshot, Version
from meshrt.durable.store.shards import shards_of
from tests.unit.durable.entities.entity_cluster import Cluster, behaviour

TYPES = ["Main.Cart", "@workflow Main.checkout"]


def nodes(count: int) -> tuple[str, ...]:
    return tuple(f"n{number}@host" for number in range(count))


@pytest.mark.parametrize("name", TYPES)
@pytest.mark.parametrize("count", [1, 2, 3, 12, 30, 70])
def test_no_node_has_more_shards_than_the_average_rounded_up(name: str, count: int) -> None:
    homes = homes_of(name, nodes(count))
    assert len(homes) == len(shards_of(name)) and set(homes) <= set(nodes(count))
    assert max(Counter(homes).values()) == ceil(len(homes) / count)
    assert homes_of(name, nodes(count)[::-1]) == homes


@pytest.mark.parametrize("count", [2, 3, 11, 30])
def test_join_or_leave_moves_few_shards_between_the_other_nodes(count: int) -> None:
    without, with_node = (
        homes_of("Main.Cart", nodes(count)),
        homes_of("Main.Cart", nodes(count + 1)),
    )
    receivers = [new for old, new in zip(without, with_node, strict=True) if old != new]
    assert len(receivers) - receivers.count(nodes(count + 1)[-1]) <= 256 // 16


@pytest.mark.usefixtures("few_shards")
def test_types_use_different_nodes_if_nodes_outnumber_shards() -> None:
    loads = Counter(node for number in range(20) for node in homes_of(f"T{number}", nodes(20)))
    assert len(loads) == 20 and max(loads.values()) <= 2 * 8


def test_evicted_member_survives_a_snapshot_with_its_successor() -> None:
    membership = Membership(Settings())
    membership.me = Member(1, "a", ("Box",))
    membership.connections = {"b": 0}
    members = [Member(2, "a", ("Box",)), Member(3, "b", ("Box",))]
    membership.update(MembershipSnapshot(members, Version()), 0)
    assert list(Placement(membership).shards_to_release(0)) == []


@pytest.mark.usefixtures("few_shards")
def test_members_reach_the_bound_after_each_join_and_crash() -> None:
    cluster = Cluster(behaviour("Box", 0))

    def settle(*expected: int) -> None:
        hosts = [node.host for node in cluster.nodes.values()]
        cluster.until(lambda: sorted(len(host.held) for host in hosts) == list(expected), 5)

    for name in "abcd":
        cluster.start(name)
    settle(2, 2, 2, 2)
    for name in "ab":
        cluster.nodes[name].kill()
    settle(4, 4)
    cluster.close()
