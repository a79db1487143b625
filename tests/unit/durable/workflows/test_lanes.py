"""The rules of work stealing."""

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.rules.backlog import Waiter
from meshrt.durable.workflows.rules.lanes import Demand, Lanes, Supply, parse_hint
from meshrt.durable.workflows.rules.slots import Lane

LANE = Lane("type", "ready")


def waiter(since: int, priority: int = 5) -> Waiter:
    return Waiter(priority, since, 0, encode_key(str(since)), "type")


class Cluster:
    """The lanes of three nodes, and the messages that are on their way."""

    def __init__(self) -> None:
        self.sent: list[tuple[str, str | None, Supply | Demand]] = []
        self.nodes = {
            name: Lanes(lambda to, message, name=name: self.sent.append((name, to, message)))
            for name in "abc"
        }

    def fill(self, node: str, *waiters: Waiter) -> None:
        for run in waiters:
            self.nodes[node].add(LANE, run)
        self.nodes[node].advertise(bool, 0)
        self.deliver()

    def deliver(self) -> None:
        while self.sent:
            sender, receiver, message = self.sent.pop(0)
            message = parse_hint(encode_term((message.TAG, message.to_term())))
            for name in receiver or sorted(self.nodes.keys() - {sender}):
                if isinstance(message, Demand):
                    self.nodes[name].on_demand(sender, message)
                else:
                    self.nodes[name].on_supply(sender, message, 0)

    def take(self, node: str) -> int | None:
        lanes = self.nodes[node]
        while LANE in lanes.waiting:
            if run := lanes.take(LANE, 1, 0):
                return run.since
            assert not lanes.ready()
            self.deliver()
        return None


def test_each_run_goes_to_one_node_and_then_all_lanes_are_idle() -> None:
    cluster = Cluster()
    cluster.fill("a", *map(waiter, range(4)))
    assert [cluster.take(node) for node in "bcbabc"] == [0, 1, 2, 3, None, None]
    assert not any(lanes.waiting for lanes in cluster.nodes.values())


def test_node_takes_the_first_run_of_the_cluster_but_prefers_its_own_within_a_second() -> None:
    cluster = Cluster()
    cluster.fill("a", waiter(0), waiter(5000), waiter(9000))
    cluster.fill("b", waiter(3000))
    cluster.fill("c", waiter(5500))
    cluster.fill("a", waiter(9999, priority=1))
    assert [cluster.take("c") for _ in range(6)] == [9999, 0, 3000, 5500, 5000, 9000]


def test_lane_is_advertised_once_a_second_and_only_without_room() -> None:
    cluster = Cluster()
    lanes = cluster.nodes["a"]
    lanes.add(LANE, waiter(0))
    counts = []
    for is_surplus, now in (False, 0), (True, 0), (True, 0.9), (True, 1):
        lanes.advertise(lambda _lane, is_surplus=is_surplus: is_surplus, now)
        counts.append(len(cluster.sent))
    assert counts == [0, 1, 1, 2]


def test_silent_node_delays_a_lane_only_briefly() -> None:
    cluster = Cluster()
    cluster.fill("a", waiter(0))
    cluster.fill("b", waiter(5000))
    lanes = cluster.nodes["b"]
    assert lanes.take(LANE, 1, 0) is None
    lanes.expire(0.5)
    assert lanes.ready() == [LANE]
    assert lanes.take(LANE, 1, 0.5) == waiter(5000)
    cluster.nodes["c"].expire(3)
    assert not cluster.nodes["c"].waiting


def test_long_lane_keeps_only_its_front_in_memory() -> None:
    lanes = Lanes(print)
    for since in range(1000):
        lanes.add(LANE, waiter(since))
    backlog = lanes.backlog(LANE)
    assert (backlog.front, backlog.cursor) == ([*map(waiter, range(256))], waiter(256).rank)


@pytest.mark.parametrize(
    "term",
    [
        7,
        ("supply", ()),
        ("demand", (("type", "running", ""), 1)),
        ("demand", (("type", "ready", ""), "1")),
        ("supply", (("type", "ready", ""), (5,), ())),
        ("supply", (("type", "ready", ""), (), 7)),
        ("supply", (("type", "ready", ""), (5, "0", 0, b"sa", "type", 0), ())),
        ("supply", (("type", "ready", ""), (), ((5, 0, 0, b"?", "type", 0),))),
        ("supply", (("type", "ready", ""), (), ((5, 0, 0, b"sa", "other", 0),))),
    ],
)
def test_malformed_hint_is_ignored(term: object) -> None:
    assert parse_hint(encode_term(term)) is parse_hint(b"\xc1") is None
