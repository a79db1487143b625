"""Partial partitions: every connectivity graph of five nodes, faulty nodes and slow nodes."""

from collections.abc import Iterable, Sequence
from itertools import combinations, compress, product

import pytest

from meshrt.cluster.state.membership import GIVE_UP_AFTER
from meshrt.cluster.state.settings import Settings
from tests.cluster_model.breakage import Breakage
from tests.cluster_model.simulated_cluster import SimulatedCluster
from tests.support.tiers import sampled_seeds

DEFAULTS = Settings()
TICKTIME = DEFAULTS.ticktime
FAILED_DIALS = 6 * DEFAULTS.connect_time
"""The time that a node may need to report a peer that it has never reached, at any tick time."""
EDGES = list(combinations(range(5), 2))
GRAPHS = [list(compress(EDGES, bits)) for bits in product((0, 1), repeat=len(EDGES))]
"""The missing connections of each graph. The nodes are numbered in the order of joining."""
ORDERS = ("abcde", "edcba", "cebda")
BATCHES = 128


def nodes(letters: str) -> list[str]:
    return [f"{letter}@h" for letter in letters]


def joined_in_order(names: Sequence[str], seed: int = 1) -> SimulatedCluster:
    """Return a cluster with the default settings, whose nodes have joined one after another."""
    cluster = SimulatedCluster(seed, settings=DEFAULTS)
    cluster.start(names[0])
    for name in names[1:]:
        cluster.start(name)[0].connect(names[0])
        cluster.settle_until(cluster.complete, 10.0)
    return cluster


def losses(cluster: SimulatedCluster, names: Iterable[str]) -> list[tuple[str, str]]:
    """Return the pairs among `names` whose connection has ever closed."""
    pairs = combinations(names, 2)
    return [pair for pair in pairs if len(cluster.nodes[pair[0]].node_events[pair[1]]) > 2]


def heal(cluster: SimulatedCluster) -> None:
    cluster.network.heal()
    cluster.settle_until(cluster.complete, 2 * TICKTIME)
    cluster.run(6.0)
    cluster.audit()


@pytest.mark.slow
@pytest.mark.parametrize("order", ORDERS)
@pytest.mark.parametrize("batch", sampled_seeds(range(BATCHES), BATCHES))
def test_every_connectivity_graph_yields_full_meshes_and_heals(order: str, batch: int) -> None:
    names = nodes(order)
    for seed in range(batch, len(GRAPHS), BATCHES):
        print("missing connections:", missing := GRAPHS[seed])
        cluster = joined_in_order(names, seed)
        # Traffic on some connections spreads the heartbeat timeouts.
        cluster.run(cluster.rng.random() * TICKTIME / 2)
        for one, other in cluster.rng.sample(EDGES, 4):
            cluster.nodes[names[one]].send(1, cluster.nodes[names[other]].pid(1))
            cluster.nodes[names[other]].send(1, cluster.nodes[names[one]].pid(1))
        cluster.run(1.0)
        for one, other in missing:
            cluster.network.cut(names[one], names[other])
        cluster.run(4 * TICKTIME + FAILED_DIALS)
        groups = cluster.lasting_groups(2 * TICKTIME)
        for group in groups:
            assert all(cluster.network.reachable(*pair) for pair in combinations(group, 2))
        faulty = [node for node in range(5) if all(node in edge for edge in missing)]
        if missing and faulty:
            healthy = sorted(set(names) - {names[faulty[-1]]})
            if missing == [(0, 1)]:
                # The first two nodes have joined at the same time, so either may be dropped.
                healthy = max(groups, key=len)
            assert len(healthy) == 4
            assert healthy in groups
            assert losses(cluster, healthy) == []
        heal(cluster)


@pytest.mark.parametrize("unreachable", ["e", "b", "de", "bce"])
def test_badly_connected_newcomers_do_not_separate_the_members(unreachable: str) -> None:
    members = nodes("bcde")
    cluster = joined_in_order(members)
    # A dead newcomer does not count against the members that it could not reach.
    for name in ("z@h", "a@h", "a@h"):
        for member in nodes(unreachable):
            cluster.network.cut(name, member)
        (newcomer,) = cluster.start(name)
        newcomer.connect(min(set(members) - set(nodes(unreachable))))
        cluster.run(2 * TICKTIME + FAILED_DIALS)
        assert cluster.lasting_groups(TICKTIME) == sorted([[name], members])
        newcomer.crash(silently=False)
    assert losses(cluster, members) == []


@pytest.mark.parametrize("seed", range(3))
def test_second_break_of_an_old_member_brings_back_the_node_that_it_displaced(seed: int) -> None:
    cluster = joined_in_order(nodes("abcde"), seed)
    cluster.network.cut("a@h", "e@h")
    cluster.run(2 * TICKTIME)
    assert cluster.groups() == [nodes("abcd"), nodes("e")]
    # This witness has not seen the first break.
    cluster.start("f@h")[0].connect("b@h")
    cluster.network.cut("a@h", "d@h")
    cluster.run(3 * TICKTIME)
    assert cluster.lasting_groups(TICKTIME) == [nodes("a"), nodes("bcdef")]
    assert losses(cluster, nodes("bcdf")) == []
    heal(cluster)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [83, 151])
def test_many_faulty_nodes_stop_displacing_each_other(seed: int) -> None:
    Breakage(seed, 7, 8).play()


def test_earlier_drops_of_healthy_members_do_not_favour_one_faulty_node() -> None:
    cluster = joined_in_order(nodes("abcde"))
    for victim in nodes("cde"):
        cluster.network.cut("a@h", victim)
        cluster.run(2 * TICKTIME)
        heal(cluster)
    for member in nodes("de"):
        cluster.network.cut("a@h", member)
    cluster.run(3 * TICKTIME)
    assert cluster.lasting_groups(TICKTIME) == [nodes("a"), nodes("bcde")]


def test_partial_partition_heals_after_its_ends_have_stopped_dialling() -> None:
    cluster = joined_in_order(nodes("abc"))
    cluster.network.cut("b@h", "c@h")
    cluster.run(1.2 * GIVE_UP_AFTER)
    assert cluster.groups() == [nodes("ab"), nodes("c")]
    heal(cluster)


def test_dropped_node_rejoins_a_static_peer_only_after_that_has_restarted() -> None:
    cluster = joined_in_order(nodes("abc"))
    a, b, c = cluster.living()
    c.cluster.join("a@h", c.now)
    cluster.network.cut("b@h", "c@h")
    cluster.run(2 * TICKTIME)
    assert cluster.lasting_groups(TICKTIME) == [nodes("ab"), nodes("c")]
    a.crash(silently=False)
    b.crash(silently=False)
    cluster.start("a@h")
    cluster.settle_until(cluster.complete, 15.0)


@pytest.mark.parametrize(
    ("size", "seconds_per_event", "ticktime"),
    [
        (8, 0.6, TICKTIME),
        (8, 0.6, 60.0),
        pytest.param(32, 0.06, TICKTIME, marks=pytest.mark.slow),
        # With the default tick time, the heartbeats alone would take more than all the CPU time.
        pytest.param(32, 0.15, 60.0, marks=pytest.mark.slow),
    ],
)
def test_nodes_that_are_starved_of_cpu_form_a_mesh(
    size: int, seconds_per_event: float, ticktime: float
) -> None:
    cluster = SimulatedCluster(1, settings=Settings(ticktime=ticktime))
    for node in cluster.start(*(f"n{number:02}@h" for number in range(size))):
        node.slowness = seconds_per_event
        for name in cluster.nodes:
            node.cluster.join(name, node.now)
        node.flush()
    cluster.settle(120.0)
    assert losses(cluster, cluster.nodes) == []
