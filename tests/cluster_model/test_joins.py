"""The join barrier: the guarantees of `Node.connect` in a cluster of more than two nodes."""

from collections.abc import Callable
from functools import partial

import pytest

from meshrt.cluster.state.settings import Settings
from tests.cluster_model.simulated_cluster import SimulatedCluster
from tests.cluster_model.simulated_node import SimulatedNode
from tests.support.tiers import sampled


def with_names(seed: int, *groups: str) -> SimulatedCluster:
    """Return separate full meshes with a node for each letter. Each node registers its own name."""
    cluster = SimulatedCluster(seed, settings=Settings())
    for group in groups:
        for node in cluster.start(*(f"{letter}@h" for letter in group)):
            node.register(node.name, node.pid(1), lambda _code: None)
            node.connect(f"{group[0]}@h")
    cluster.run(4.0)
    return cluster


@pytest.mark.parametrize("seed", sampled(range(4), 4))
@pytest.mark.parametrize("groups", [("a", "zy"), ("a", "zyxw"), ("abcd", "z"), ("abc", "zy")])
def test_both_nodes_know_all_names_when_connect_returns(groups: tuple[str, str], seed: int) -> None:
    cluster = with_names(seed, *groups)
    caller, target = cluster.nodes["a@h"], cluster.nodes["z@h"]
    seen: list[object] = []

    def on_return(code: int) -> None:
        seen.extend([code, caller.cluster.nodes(), [*caller.names()], [*target.names()]])

    caller.connect(target.name, on_return)
    cluster.run(4.0)
    names = sorted(cluster.nodes)
    assert seen == [0, names[1:], names, names]
    cluster.audit()


@pytest.mark.parametrize("seed", range(4))
def test_concurrent_newcomers_do_not_wait_for_the_timeout(seed: int) -> None:
    cluster = with_names(seed, "abc", *"wxyz")
    codes: list[int] = []
    for newcomer, member in zip("wxyz", "abca", strict=True):
        cluster.nodes[f"{newcomer}@h"].connect(f"{member}@h", codes.append)
    cluster.run(4.0)
    assert codes == [0] * 4
    assert cluster.complete()


@pytest.mark.parametrize("is_stuck", [False, True])
@pytest.mark.parametrize("seed", sampled(range(8), 4))
def test_concurrent_newcomers_list_all_earlier_members(seed: int, is_stuck: bool) -> None:
    cluster = with_names(seed, "abc", *"xyz")
    if is_stuck:
        cluster.network.cut("x@h", "y@h")
    seen: list[object] = []

    def on_return(node: SimulatedNode, code: int) -> None:
        seen.append((code, node.cluster.nodes()[:3]))

    for newcomer, member in zip("xyz", "abc", strict=True):
        node = cluster.nodes[f"{newcomer}@h"]
        node.connect(f"{member}@h", partial(on_return, node))
    cluster.run(7.0 if is_stuck else 4.0)
    assert seen == [(0, ["a@h", "b@h", "c@h"])] * 3


def test_unresponsive_member_delays_only_the_first_connect_and_is_logged() -> None:
    cluster = with_names(1, "abc", "z")
    _, _, frozen, newcomer = cluster.living()
    frozen.pause()
    seen: list[object] = []
    for seconds in (6.0, 0.0):
        newcomer.connect("a@h", lambda code: seen.append((code, newcomer.cluster.nodes())))
        cluster.run(seconds)
    assert seen == [(0, ["a@h", "b@h"])] * 2
    assert newcomer.reports == [
        "connect: continuing without c@h after 5 s. Their global names are missing"
    ]
    frozen.resume()
    cluster.settle_until(cluster.complete, 5.0)


@pytest.mark.parametrize("end", [SimulatedNode.stop, partial(SimulatedNode.crash, silently=False)])
def test_member_that_has_left_is_not_awaited(end: Callable[[SimulatedNode], None]) -> None:
    cluster = with_names(1, "ab", "z")
    _, member, newcomer = cluster.living()
    cluster.network.cut("b@h", "z@h")
    codes: list[int] = []
    newcomer.connect("a@h", codes.append)
    cluster.run(1.0)
    assert codes == []
    end(member)
    cluster.run(1.0)
    assert codes == [0]


def test_monitor_of_a_node_that_is_still_joining_reports_only_its_loss() -> None:
    cluster = with_names(1, "ab", "z")
    member, frozen, newcomer = cluster.living()
    frozen.pause()
    newcomer.connect("a@h")
    cluster.run(1.0)
    member.node_events.clear()
    member.watch_node("z@h")
    assert member.node_events == {}
    newcomer.crash(silently=False)
    cluster.run(1.0)
    assert member.node_events == {"z@h": ["nodedown"]}


def test_node_monitor_reports_a_connection_that_is_lost_during_the_barrier() -> None:
    cluster = with_names(1, "abc", "z")
    member, _, frozen, newcomer = cluster.living()
    frozen.pause()
    newcomer.connect(member.name)
    cluster.run(2.0)
    # Processes can already find each other and exchange messages, which the crash may lose.
    assert member.name in newcomer.names()
    assert newcomer.node_events[member.name] == ["nodedown"]
    member.crash(silently=False)
    cluster.run(1.0)
    assert newcomer.node_events[member.name] == ["nodedown", "nodeup", "nodedown"]
