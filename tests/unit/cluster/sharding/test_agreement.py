"""The agreement on views, on a network that delivers its messages in a random order."""

import random
from collections import deque
from dataclasses import replace
from itertools import combinations, pairwise
from math import inf

import pytest

from meshrt.cluster.sharding.protocol.agreement import KEYS_PER_STEP, TAKEOVER_DELAY, Agreement
from meshrt.cluster.sharding.protocol.ownership import SHARDS
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.messages import ShardDone, ShardMember, ShardView


class Node:
    """An agreement with its outgoing connections. `keys` is the number of keys in each shard."""

    def __init__(self, name: str, services: tuple[str, ...], keys: int) -> None:
        self.name = name
        self.keys_per_shard = keys
        self.queues: dict[str, deque[ShardView | ShardDone]] = {}
        self.opened_counts: list[int] = []
        self.agreement = Agreement(self, name)
        self.agreement.update(ShardMember(name, 0, False, services))
        self.agreement.is_ready = True
        self.table, *_ = map(self.agreement.table, services)

    @property
    def keys(self) -> int:
        return self.keys_per_shard * len(self.table.open)

    def round_started(self, marker: ShardView) -> None:
        for queue in self.queues.values():
            queue.append(marker)

    def agreed(self) -> None:
        for name in self.agreement.peers:
            self.queues[name].append(ShardDone(self.agreement.round))

    def opened(self, number: int) -> None:
        self.opened_counts.append(len(self.table.open))


class Network:
    """Nodes with FIFO connections."""

    def __init__(self, seed: int = 0, services: int = 1, keys: int = 0) -> None:
        self.nodes: dict[str, Node] = {}
        self.now = 0.0
        self.message_count = 0
        self._random = random.Random(seed)
        self._services = tuple(f"S{number}" for number in range(services))
        self._keys = keys

    def add(self, *names: str) -> None:
        """Start nodes, and connect them to all others."""
        for name in names:
            node = self.nodes[name] = Node(name, self._services, self._keys)
            node.agreement.is_joining = True
            node.agreement.advance(self.now, 0)
        for first, second in combinations(self.nodes, 2):
            if second in names:
                self.connect(first, second)
                self._deliver(self.nodes[first], self.nodes[second])
                self._deliver(self.nodes[second], self.nodes[first])
        for name in names:
            self.nodes[name].agreement.is_joining = False

    def connect(self, first: str, second: str) -> None:
        for node, peer in ((self.nodes[first], second), (self.nodes[second], first)):
            node.agreement.on_connected(self.now, node.keys)
            node.queues[peer] = deque([node.agreement.marker(node.keys)])

    def disconnect(self, first: str, second: str) -> None:
        for node, peer in ((self.nodes[first], second), (self.nodes[second], first)):
            del node.queues[peer]
            node.agreement.on_lost(peer, False, self.now, node.keys)

    def run(self, seconds: float = 1.0, frozen: str = "") -> None:
        """Deliver messages and advance the time, and check that no shard is open twice."""
        end = self.now + seconds
        nodes = [node for node in self.nodes.values() if node.name != frozen]
        while self.now <= end:
            for node in nodes:
                node.agreement.advance(self.now, node.keys)
                if node.agreement.is_settled:
                    node.agreement.step_level(node.keys)
            links = [
                (node, peer)
                for node in nodes
                for peer, queue in node.queues.items()
                if queue and peer != frozen
            ]
            for node, peer in self._random.sample(links, (len(links) + 1) // 2):
                self._deliver(node, self.nodes[peer])
            if not links:
                due = min(node.agreement.next_deadline() for node in nodes)
                self.now = max(self.now, due) if due <= end else inf
        self.now = end

    def _deliver(self, sender: Node, receiver: Node) -> None:
        self.message_count += 1
        message = sender.queues[receiver.name].popleft()
        if isinstance(message, ShardView):
            receiver.agreement.on_view(sender.name, message)
        else:
            receiver.agreement.on_done(sender.name, message.round, self.now)
            for name in receiver.agreement.peers:
                if self.nodes[name].agreement.view == receiver.agreement.view:
                    assert not receiver.table.open & self.nodes[name].table.open

    def open_shards(self, *names: str) -> list[int]:
        """Return the open shards of the nodes `names`, or of all nodes, with any duplicates."""
        nodes = [self.nodes[name] for name in names or self.nodes]
        return sorted(shard for node in nodes for shard in node.table.open)


ALL = [*range(SHARDS)]


def cluster(names: str, **options: int) -> Network:
    network = Network(**options)
    network.add(*names)
    network.run()
    for node in network.nodes.values():
        node.agreement.is_new = False
    return network


@pytest.mark.parametrize("seed", range(5))
def test_each_shard_opens_on_exactly_one_node(seed: int) -> None:
    network = cluster("abcd", seed=seed)
    assert network.open_shards() == ALL
    assert all(node.agreement.is_settled and node.table.open for node in network.nodes.values())


@pytest.mark.parametrize("seed", range(5))
def test_change_takes_one_round_even_if_nodes_receive_it_late(seed: int) -> None:
    network = cluster("abcdefgh", seed=seed)
    first = network.nodes["a"].agreement
    before = first.round
    first.update(replace(first.member, level=0, is_leaving=True))
    network.run()
    assert {node.agreement.round for node in network.nodes.values()} == {before + 1}
    assert network.open_shards(*"bcdefgh") == ALL


def test_number_of_messages_does_not_depend_on_the_number_of_services() -> None:
    assert cluster("abc").message_count == cluster("abc", services=5).message_count


def test_node_opens_nothing_while_it_expects_peers() -> None:
    node = Node("a", ("S",), 0)
    node.agreement.is_joining = True
    node.agreement.advance(0, 0)
    assert not node.table.open
    node.agreement.is_joining = False
    node.agreement.advance(0, 0)
    assert len(node.table.open) == SHARDS


def test_node_takes_no_shard_before_it_is_ready() -> None:
    network = cluster("ab")
    network.add("c")
    network.nodes["c"].agreement.is_ready = False
    network.run()
    assert network.open_shards("a", "b") == ALL


def test_join_and_leave_move_few_keys_in_each_round() -> None:
    network = cluster("ab", keys=20)
    network.add("c")
    network.run()
    node = network.nodes["c"]
    node.agreement.update(replace(node.agreement.member, is_leaving=True))
    network.run()
    counts = node.opened_counts
    steps = [abs(after - before) * 20 for before, after in pairwise(counts)]
    assert max(counts) > 300
    assert 0.7 < max(steps) / KEYS_PER_STEP < 1.6
    assert network.open_shards("a", "b") == ALL


@pytest.mark.parametrize("is_leaving", [False, True])
def test_steps_are_smaller_if_the_states_are_large(is_leaving: bool) -> None:
    network = cluster("ab", keys=2)
    for node in network.nodes.values():
        node.agreement.keys_per_step = 10
        node.agreement.request_round()
    network.run()
    if is_leaving:
        node = network.nodes["a"]
        node.opened_counts = node.opened_counts[-1:]
        node.agreement.update(replace(node.agreement.member, is_leaving=True))
    else:
        network.add("c")
        node = network.nodes["c"]
    network.run()
    steps = [abs(after - before) * 2 for before, after in pairwise(node.opened_counts)]
    assert sum(steps) > 600
    assert max(steps) <= 24


def test_opened_level_is_that_of_the_last_finished_round() -> None:
    network = cluster("ab")
    first = network.nodes["a"].agreement
    first.update(replace(first.member, level=0, is_leaving=True))
    network.run(frozen="b")
    assert first.opened_level == SHARDS
    network.run()
    assert first.opened_level == 0


def test_last_host_keeps_its_shards_when_it_leaves() -> None:
    network = cluster("ab")
    for node in network.nodes.values():
        node.agreement.update(replace(node.agreement.member, is_leaving=True))
    network.run()
    assert [node.agreement.member.level for node in network.nodes.values()] == [SHARDS] * 2


def test_shards_stay_open_when_a_node_joins_beside_a_hung_one() -> None:
    network = cluster("abc")
    before = network.open_shards("a", "b")
    network.add("d")
    network.run(frozen="c")
    assert network.open_shards("a", "b") == before
    assert network.nodes["a"].agreement.awaited_nodes() == ["c"]


def test_shards_of_a_lost_host_open_after_the_takeover_delay_or_a_failed_dial() -> None:
    network = cluster("abc")
    before = {name: network.open_shards(name) for name in "ab"}
    for name in "ab":
        network.disconnect(name, "c")
    del network.nodes["c"]
    network.nodes["a"].agreement.on_unreachable("c")
    network.run(TAKEOVER_DELAY - 0.1)
    assert len(network.open_shards("a")) > len(before["a"])
    assert network.open_shards("b") == before["b"]
    network.run(0.2)
    assert network.open_shards() == ALL


def test_no_shard_changes_its_owner_while_the_nodes_disagree_on_the_members() -> None:
    network = cluster("abc")
    before = [network.open_shards(name) for name in "abc"]
    network.disconnect("b", "c")
    network.run(60)
    assert [network.open_shards(name) for name in "abc"] == before


def test_returning_peer_closes_all_shards_and_has_the_smaller_side() -> None:
    network = cluster("abc")
    for name in "ab":
        network.disconnect(name, "c")
    network.run(5)
    assert network.open_shards("a", "b") == network.open_shards("c") == ALL
    network.connect("a", "c")
    network.run()
    assert network.open_shards("a", "c") == []
    assert [node.table.side for node in network.nodes.values()] == [2, 2, 1]
    network.connect("b", "c")
    network.run()
    assert network.open_shards() == ALL


def test_two_new_nodes_do_not_keep_the_same_shards_open() -> None:
    first, second = Node("a", ("S",), 0), Node("b", ("S",), 0)
    for node in (first, second):
        node.agreement.advance(0, 0)
    first.agreement.on_view("b", second.agreement.marker(0))
    assert not first.table.open


def test_shard_closes_as_soon_as_either_view_assigns_it_to_another_node() -> None:
    network = cluster("ab")
    first, second = network.nodes.values()
    first.agreement.update(replace(first.agreement.member, level=0))
    first.agreement.advance(network.now, 0)
    assert not first.table.open
    marker = first.agreement.marker(0)
    members = (replace(marker.members[0], level=SHARDS), replace(marker.members[1], level=0))
    second.agreement.on_view("a", replace(marker, members=members))
    assert not second.table.open


def test_peer_cannot_make_the_round_overflow() -> None:
    agreement = Node("a", ("S",), 0).agreement
    agreement.on_view("b", ShardView(2**63 - 1, (member("b"),), 0, 1, True))
    agreement.advance(0, 0)
    assert agreement.round < 2**40


def member(name: str, level: int = 0) -> ShardMember:
    return ShardMember(name, level, False, ("S",))


@pytest.mark.parametrize(
    ("number", "members"),
    [
        (5, (member("b"),)),
        (6, ()),
        (6, (member("c"),)),
        (6, (member("b"), member("a"))),
        (6, (member("b"), member("b"))),
        (6, (member("b", SHARDS + 1),)),
    ],
)
def test_invalid_marker_is_rejected(number: int, members: tuple[ShardMember, ...]) -> None:
    agreement = Node("a", ("S",), 0).agreement
    agreement.on_view("b", ShardView(5, (member("b"),), 0, 1, True))
    with pytest.raises(ProtocolError):
        agreement.on_view("b", ShardView(number, members, 0, 1, True))
    assert agreement.peers["b"].marker.round == 5


@pytest.mark.parametrize("offset", [-1, 0, 1])
def test_done_for_any_round_but_the_agreed_one_is_rejected(offset: int) -> None:
    agreement = cluster("ab").nodes["a"].agreement
    with pytest.raises(ProtocolError):
        agreement.on_done("b", agreement.round + offset, 0)
