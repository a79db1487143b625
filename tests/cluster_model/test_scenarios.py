"""Scripted failure scenarios on the simulated network."""

from collections.abc import Callable
from functools import partial
from itertools import pairwise, permutations

import pytest

from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import WireReason
from tests.cluster_model.breakage import Breakage
from tests.cluster_model.random_story import Story
from tests.cluster_model.simulated_cluster import TICKTIME, SimulatedCluster
from tests.support.tiers import sampled, sampled_seeds


def full_mesh(*names: str, seed: int = 1) -> SimulatedCluster:
    """Return a fully connected cluster of the named nodes."""
    cluster = SimulatedCluster(seed)
    first, *others = cluster.start(*names)
    for node in others:
        node.connect(first.name)
        cluster.run(1.0)
    cluster.settle(60.0)
    return cluster


def owner(cluster: SimulatedCluster, name: str) -> set[str]:
    """Return the nodes on which the cluster's members believe a global name is registered."""
    pids = [node.cluster.whereis(name) for node in cluster.living()]
    return {"nowhere" if pid is None else pid.node for pid in pids}


@pytest.mark.parametrize("seed", range(5))
def test_all_nodes_dial_each_other_simultaneously(seed: int) -> None:
    cluster = SimulatedCluster(seed)
    names = [f"n{i}@h" for i in range(6)]
    nodes = {node.name: node for node in cluster.start(*names)}
    codes: list[int] = []
    for one, other in permutations(names, 2):
        nodes[one].connect(other, codes.append)
    cluster.settle(60.0)
    cluster.audit()
    assert codes == [0] * 30
    for node in nodes.values():
        assert set(map(tuple, node.node_events.values())) == {("nodedown", "nodeup")}


@pytest.mark.slow
def test_thirty_nodes_form_a_full_mesh() -> None:
    cluster = SimulatedCluster(3)
    nodes = cluster.start(*(f"n{i:02}@h" for i in range(30)))
    for before, node in pairwise(nodes):
        node.connect(before.name)
    cluster.settle(60.0)
    cluster.audit()


def test_batched_messages_reach_each_process_in_order() -> None:
    cluster = full_mesh("a@h", "b@h")
    a, b = cluster.nodes["a@h"], cluster.nodes["b@h"]
    pids = [b.pid(b.spawn(trap=False).number) for _ in range(3)]
    for pid in (pids[0], pids[0], pids[1], pids[2], pids[0], pids[1], pids[1], pids[2]):
        a.send(1, pid)
    cluster.settle()
    cluster.audit()


def test_older_registration_wins_after_a_split_brain() -> None:
    cluster = full_mesh("a@h", "b@h", "c@h", "d@h")
    b, c = cluster.nodes["b@h"], cluster.nodes["c@h"]
    cluster.partition(["a@h", "b@h"], ["c@h", "d@h"])
    cluster.run(2 * TICKTIME)
    assert cluster.groups() == [["a@h", "b@h"], ["c@h", "d@h"]]
    codes: list[int] = []
    c.register("svc", c.pid(1), codes.append)
    cluster.run(1.0)
    b.register("svc", b.pid(1), codes.append)
    cluster.run(1.0)
    assert codes == [0, 0]
    cluster.network.heal()
    cluster.settle()
    cluster.audit()
    assert owner(cluster, "svc") == {"c@h"}
    assert ("global_conflict", "svc") in b.watcher.mailbox
    assert ("global_conflict", "svc") not in c.watcher.mailbox


def test_broken_connection_isolates_one_of_its_two_nodes() -> None:
    for cut in (("b@h", "c@h"), ("c@h", "b@h")):
        cluster = full_mesh("a@h", "b@h", "c@h", "d@h")
        # Blocking one direction is enough to break the connection.
        cluster.network.block(*cut)
        cluster.run(4 * TICKTIME)
        assert cluster.groups() == [["a@h", "b@h", "d@h"], ["c@h"]]
        cluster.network.heal()
        cluster.settle()
        cluster.audit()


@pytest.mark.slow
@pytest.mark.parametrize("seed", sampled_seeds(range(40), 20))
def test_groups_are_disjoint_after_random_connection_failures(seed: int) -> None:
    Breakage(seed, max_nodes=6).play()


@pytest.mark.parametrize("source", [SimulatedCluster.share_store, SimulatedCluster.share_seed])
def test_groups_stay_separate_although_a_store_or_a_seed_lists_all_nodes(
    source: Callable[[SimulatedCluster], None],
) -> None:
    cluster = SimulatedCluster(1)
    cluster.start("a@h", "b@h", "c@h")
    source(cluster)
    cluster.settle(60.0)
    cluster.network.block("b@h", "c@h")
    cluster.run(4 * TICKTIME)
    assert cluster.lasting_groups(30.0) == [["a@h", "b@h"], ["c@h"]]
    cluster.network.heal()
    cluster.settle(20.0)
    cluster.audit()


def test_dropped_node_discovers_the_successor_of_the_node_that_dropped_it() -> None:
    cluster = full_mesh("a@h", "b@h", "c@h")
    a, b, c = cluster.living()
    cluster.network.block("b@h", "c@h")
    cluster.run(4 * TICKTIME)
    a.crash(silently=False)
    b.crash(silently=False)
    cluster.start("a@h")
    c.discover("a@h")
    cluster.settle(1.0)


def test_store_does_not_undo_a_disconnect() -> None:
    cluster = SimulatedCluster(1)
    a, _ = cluster.start("a@h", "b@h")
    cluster.share_store()
    cluster.settle(60.0)
    a.cluster.disconnect("b@h", a.now)
    a.flush()
    cluster.run(2 * TICKTIME)
    assert cluster.lasting_groups(30.0) == [["a@h"], ["b@h"]]


@pytest.mark.parametrize("seed", sampled_seeds(range(10), 10))
@pytest.mark.parametrize("scenario", [Breakage, Story])
def test_random_faults_with_a_store_and_a_seed(scenario: type[Breakage | Story], seed: int) -> None:
    made = scenario(seed, max_nodes=5)
    made.cluster.share_store()
    made.cluster.share_seed()
    made.play()


def test_restart_reveals_an_undetected_crash() -> None:
    cluster = full_mesh("a@h", "b@h", "c@h")
    a = cluster.nodes["a@h"]
    old = cluster.nodes["b@h"].pid(1)
    a.link(1, old)
    reference = a.monitor(1, old)
    cluster.run(1.0)
    cluster.nodes["b@h"].crash(silently=True)
    (again,) = cluster.start("b@h")
    again.connect("c@h")
    cluster.run(TICKTIME / 4)
    assert ("exit", old, "noconnection") in a.watcher.mailbox
    assert ("down", reference, old, "noconnection") in a.watcher.mailbox
    assert a.node_events["b@h"][-2:] == ["nodedown", "nodeup"]
    cluster.settle()
    cluster.audit()


@pytest.mark.parametrize(("seconds", "lost"), [(TICKTIME / 2, False), (3 * TICKTIME, True)])
def test_suspended_node_is_lost_only_after_the_tick_time(seconds: float, lost: bool) -> None:
    cluster = full_mesh("a@h", "b@h", "c@h")
    stopped = cluster.nodes["b@h"]
    events_before = {str(node): str(node.node_events) for node in cluster.living()}
    stopped.pause()
    cluster.run(seconds)
    stopped.resume()
    cluster.settle()
    cluster.audit()
    same = events_before == {str(node): str(node.node_events) for node in cluster.living()}
    assert same is not lost


def test_suspending_all_nodes_loses_no_connection() -> None:
    cluster = full_mesh("a@h", "b@h", "c@h")
    for node in cluster.living():
        node.pause()
    cluster.run(5 * TICKTIME)
    for node in cluster.living():
        node.resume()
    cluster.run(3 * TICKTIME)
    assert cluster.complete()
    for node in cluster.living():
        assert all(len(events) == 2 for events in node.node_events.values())


def test_stopped_node_rejoins_on_restart() -> None:
    cluster = full_mesh("a@h", "b@h", "c@h")
    leaving = cluster.nodes["c@h"]
    leaving.register("svc", leaving.pid(1), lambda code: None)
    cluster.run(1.0)
    assert owner(cluster, "svc") == {"c@h"}
    leaving.stop()
    cluster.run(0.5)
    leaving.crash(silently=False)
    assert owner(cluster, "svc") == {"nowhere"}
    cluster.run(50.0)
    assert cluster.groups() == [["a@h", "b@h"]]
    (again,) = cluster.start("c@h")
    assert again.cluster.nodes() == []
    # The restarted node knows no peers, but they redial it.
    cluster.settle()
    cluster.audit()


@pytest.mark.slow
def test_concurrent_link_and_unlink_converge() -> None:
    """Two processes link and unlink each other concurrently, and agree on the final state."""
    linked = [_cross_links(seed) for seed in range(20)]
    assert 0 < sum(linked) < 20 * 20


def _cross_links(seed: int) -> int:
    """Race link against unlink in 20 pairs, and return the number of pairs that remain linked."""
    cluster = full_mesh("a@h", "b@h", seed=seed)
    a, b = cluster.living()
    pairs = [(a.spawn(trap=True).number, b.spawn(trap=True).number) for _ in range(20)]
    linked = 0
    for here, there in pairs:
        a.link(here, b.pid(there))
        a.later(cluster.rng.random() * 0.03, partial(a.unlink, here, b.pid(there)))
        b.later(cluster.rng.random() * 0.03, partial(b.link, there, a.pid(here)))
    cluster.run(5.0)
    cluster.audit()
    for here, there in pairs:
        linked += bool(a.processes[here].links)
        # A process receives the exit signal if and only if it is linked.
        mailbox, expected = b.processes[there].mailbox, len(a.processes[here].links)
        a.exit(here, WireReason("error", "crash"))
        cluster.run(1.0)
        assert mailbox == [("exit", a.pid(here), "crash")] * expected, f"seed {seed}"
    return linked


@pytest.mark.slow
def test_duplicate_node_is_rejected_until_the_original_stops() -> None:
    """The original stays connected, and the duplicate logs why it was rejected."""
    cluster = full_mesh("a@h", "b@h", "c@h")
    a, b, c = cluster.living()
    before = {str(node): str(node.node_events) for node in cluster.living()}
    second = cluster.start_twin("c@h")
    codes: list[int] = []
    for name in ("a@h", "b@h", "a@h"):
        second.connect(name, codes.append)
    messages = cluster.network.messages
    cluster.run(600.0)
    assert codes == [-3] * 3
    assert before == {str(node): str(node.node_events) for node in cluster.living()}
    assert cluster.network.messages - messages < 20
    rejection = "rejected a duplicate node named c@h: the original is still alive"
    assert [node.reports for node in (a, b, c)] == [[rejection], [rejection], []]
    assert second.reports[0] == "cannot connect to a@h: the name is in use by another live node"
    cluster.nodes["c@h"] = second
    c.stop()
    c.crash(silently=False)
    # The other nodes redial the name, and now reach the duplicate.
    cluster.settle()
    assert a.node_events["c@h"][-2:] == ["nodedown", "nodeup"]


def test_each_remote_call_has_exactly_one_outcome() -> None:
    """The outcomes are a result, a panic, an exit, a lost connection and a timeout."""
    cluster = full_mesh("a@h", "b@h", "c@h")
    a, b, c = cluster.living()
    a.calls.call(1, "b@h", "returns")
    a.calls.call(1, "a@h", "returns")
    a.calls.call(1, "b@h", "fails")
    a.calls.call(1, "b@h", "stays", timeout=2.0)
    a.calls.call(1, "nobody@h", "returns")
    a.calls.call(1, "c@h", "stays", timeout=100.0)
    cluster.run(0.5)
    assert a.calls.outcomes == {"result": 2, "panic: it fails": 1, "noconnection": 1}
    # Kill the process that executes one call, and crash the node that executes another.
    b.exit(max(b.processes), WireReason("killed", "killed"))
    c.crash(silently=False)
    cluster.run(5.0)
    assert a.calls.outcomes == {
        "result": 2,
        "panic: it fails": 1,
        "noconnection": 2,
        "exit: killed": 1,
    }
    # A reply that arrives after the timeout is ignored.
    a.calls.call(1, "b@h", "returns", delay=1.0, timeout=0.5)
    cluster.run(5.0)
    assert a.calls.outcomes["timeout"] == 1
    assert a.calls.outcomes["result"] == 2


def test_service_calls_do_not_overtake_earlier_messages() -> None:
    cluster = full_mesh("a@h", "b@h")
    a, b = cluster.living()
    pid = b.pid(1)
    for size in (0, 200_000, 0, 70_000, 5):
        a.send(1, pid, "x" * size)
        a.services.ask(1, pid, 1.0)
    a.services.ask(1, b.pid(77), 1.0)
    a.services.ask(1, PidTriple("b@h", 99, 1), 1.0)
    cluster.settle()
    assert a.services.outcomes == {"answer": 5, "noproc": 1, "noconnection": 1}
    cluster.audit()


@pytest.mark.parametrize("seed", sampled(range(10), 4))
def test_simultaneous_discovery_connects_each_pair_once(seed: int) -> None:
    cluster = SimulatedCluster(seed)
    nodes = cluster.start(*(f"n{i}@h" for i in range(5)))
    for node in nodes:
        for other in nodes:
            if other is not node:
                node.later(cluster.rng.random() * 0.05, lambda n=node, o=other: n.discover(o.name))  # type: ignore[misc]
    cluster.settle(60.0)
    cluster.audit()
    for node in nodes:
        # Each peer has only the initial nodedown, followed by one nodeup.
        assert all(events == ["nodedown", "nodeup"] for events in node.node_events.values())
        # No pair established a second connection and then lost it.
        assert not [line for line in node.reports if line.startswith("lost")]


def test_permanently_broken_connection_causes_bounded_traffic() -> None:
    cluster = SimulatedCluster(1, 0.001)
    a, b, c = cluster.start("a@h", "b@h", "c@h")
    cluster.network.cut("b@h", "c@h")
    for node in (b, c):
        node.connect("a@h")
        cluster.run(1.0)
    cluster.run(600.0)
    assert a.cluster.nodes() == ["b@h"]
    # The count excludes heartbeats.
    assert cluster.network.messages < 200
    cluster.network.heal()
    cluster.settle()
    cluster.audit()


def test_stopping_during_a_handshake_leaves_no_session() -> None:
    stopped_in_time = 0
    for moment in range(20):
        cluster = SimulatedCluster(1)
        a, b = cluster.start("a@h", "b@h")
        codes: list[int] = []
        b.connect("a@h", codes.append)
        cluster.run(moment * 0.005)
        if codes:
            continue
        a.stop()
        stopped_in_time += 1
        cluster.run(1.0)
        assert a.cluster.nodes() == b.cluster.nodes() == []
        assert b.node_events["a@h"] in (["nodedown"], ["nodedown", "nodeup", "nodedown"])
    assert stopped_in_time > 3


@pytest.mark.slow
def test_duplicate_nodes_joining_through_different_members_cause_no_loss() -> None:
    """Each member stays connected to the duplicate that it met first."""
    cluster = SimulatedCluster(1)
    a, c = cluster.start("a@h", "c@h")
    twins = [cluster.start_twin("b@h") for _ in range(2)]
    for twin, member in zip(twins, (a, c), strict=True):
        twin.connect(member.name)
    cluster.run(1.0)
    a.connect("c@h")
    cluster.run(1.0)
    twins[0].connect("c@h")
    cluster.run(600.0)
    assert a.cluster.nodes() == ["b@h", "c@h"]
    assert c.cluster.nodes() == ["a@h", "b@h"]
    assert [len(node.reports) for node in (a, c, *twins)] == [0, 1, 1, 0]
    assert cluster.network.messages < 100
