"""Timeouts, partitions and failover of the cluster runtime, in virtual time.

The assertions are in `programs/cluster`. This module adds those about log lines, which a simulated
program cannot read. `tests/cluster` covers TLS, real sockets and real signals.
"""

import re
import shutil
from pathlib import Path

import pytest

from tests.simulator.running import PROGRAMS, traces

pytestmark = pytest.mark.slow

MEMBERSHIP = "cluster/membership.test.mpl"
JOINING = "cluster/joining.test.mpl"
COOKIES = "cluster/cookies.test.mpl"
WORK = "cluster/work.test.mpl"

# Every node of a program with an entity type joins the store, and dials the store's other members.
ENTITIES = """
@entity service Counter do
  fn init(_key :: Int) -> Int = 0

  call Next() :: Int do |n|
    (n + 1, n + 1)
  end
end

fn count(machine :: String) -> List<Int> = on(machine, fn -> (0..8).to_list().map(Counter.next) end)

test("nodes meet through the store, and calls resume after a partial partition") do
  Sim.run(fn ->
    let machines = ["a", "b", "c"]
    for machine in machines do
      start(machine, %{"MESH_NET_TICKTIME_MS" => "2000", "MESH_LEASE_MS" => "5000"})
    end
    Sim.eventually("all meet", 5000, fn -> machines.all(fn m -> peers(m).length() == 2 end) end)
    assert(count("a").all(fn n -> n == 1 end))
    Sim.cut("b", "c")
    Sim.eventually("c is dropped", 15000, fn -> peers("c").is_empty() end)
    for _ in 0..4 do
      Timer.sleep(500)
      assert_eq(machines.map(peers), [[node("b")], [node("a")], []])
    end
    Sim.heal()
    Sim.eventually("c returns", 15000, fn -> peers("c").length() == 2 end)
    assert(count("c").all(fn n -> n == 2 end))
  end)
end
"""


def test_nodes_detect_failures_and_recover() -> None:
    trace = traces(MEMBERSHIP, "--sim-seed", "0")
    assert (
        "lost b@b:4370: heartbeat timeout: no data received for 15 s"
        in trace["an unresponsive node is lost after the tick time and reconnects"]
    )
    assert (
        "lost b@b:4370: unresponsive, and replaced by a restarted node"
        in trace["a duplicate replaces an unresponsive original before the heartbeat timeout"]
    )


def test_short_stalls_and_different_tick_times_close_no_connection() -> None:
    traces("cluster/heartbeats.test.mpl", "--sim-seed", "0")


def test_subscribers_follow_the_members_of_groups_and_of_the_cluster() -> None:
    traces("cluster/subscriptions.test.mpl", "--sim-seed", "0")


def test_supervisors_back_off_and_survive_the_loss_of_a_node() -> None:
    trace = "".join(traces("cluster/supervisors.test.mpl", "--sim-seed", "0").values())
    for cause in ("timeout", "noconnection"):
        assert f"did not start: spawn on b@b:4370 failed: {cause}" in trace
    assert re.search("Clients gave up: .*b@b:4370", trace)


@pytest.mark.parametrize("seed", ["0", pytest.param("1", marks=pytest.mark.slow)])
def test_singleton_runs_once_and_moves(seed: str) -> None:
    trace = "".join(traces("cluster/singleton.test.mpl", "--sim-seed", seed).values())
    assert "singleton desk is still starting after 10 s" in trace
    assert "lost. Any instance on this node was killed" in trace
    # The periodic checks of a manager are not events.
    assert not re.search(r"b -> b <0\.\d+>: \(\)|timed out after 1000 ms", trace)


def test_only_peers_without_a_current_cookie_are_disconnected() -> None:
    trace = traces(COOKIES, "--sim-seed", "0")
    assert "lost" not in trace["a slow rotation closes no connection"]
    removal = trace["removing a cookie closes every connection that knows only that one"]
    for peer in ("lost b@b:4370", "lost c@c:4370", "@x closed"):
        assert f"{peer}: its cookie was removed" in removal


def test_weak_cookie_gets_one_warning_unless_the_node_is_bound_to_loopback() -> None:
    trace = "".join(traces(COOKIES, "--sim-seed", "0").values())
    assert re.findall(r"on (\S+) with a cookie that is (\w+).*openssl rand -hex 32", trace) == [
        ("10.0.0.1", "published"),
        ("10.0.0.3", "shorter"),
        ("0.0.0.0", "shorter"),
    ]


def test_dialling_node_logs_both_cluster_names() -> None:
    trace = "".join(traces(COOKIES, "--sim-seed", "0").values())
    assert re.search("a@a:4370.* is `live` on that node and `staging` here", trace)


def test_typed_monitors_work_across_nodes() -> None:
    traces("cluster/monitors.test.mpl", "--sim-seed", "0")


def test_actors_and_names_under_single_faults() -> None:
    traces("cluster/faults.test.mpl")


def test_static_peers_are_dialled_until_they_are_up() -> None:
    trace = traces("cluster/static_peers.test.mpl", "--sim-seed", "0")
    line = "(MESH_PEERS), still trying: "
    assert {name: text.count(line) for name, text in trace.items() if line in text} == {
        "a peer is dialled until it starts, and again after a loss": 2,
        "a peer rejects the node": 1,
    }
    assert "start: MESH_PEERS has an invalid entry" in trace["an invalid entry fails the start"]


def test_starting_node_waits_for_its_peers() -> None:
    trace = traces(JOINING, "--sim-seed", "0")
    line = "start: continuing without 10.0.0.1 after 15 s (MESH_JOIN_TIMEOUT_MS)"
    assert {name: text.count(line) for name, text in trace.items() if "continuing" in text} == {
        "a node continues without a peer that never starts": 1
    }


def test_cold_start_has_one_leader_under_other_schedules() -> None:
    traces(JOINING, "-k", "cold start", "--sim-seeds", "10")


def test_nodes_recover_under_priority_scheduling() -> None:
    traces(MEMBERSHIP, "--sim-seed", "1")


@pytest.mark.parametrize(
    "tests", ["the store", pytest.param("", marks=pytest.mark.release, id="all")]
)
def test_nodes_recover_with_entities(tests: str, tmp_path: Path) -> None:
    shutil.copy(PROGRAMS / "cluster/nodes.mpl", tmp_path)
    file = tmp_path / "membership.test.mpl"
    file.write_text((PROGRAMS / MEMBERSHIP).read_text() + ENTITIES)
    traces(str(file), "-k", tests, "--sim-seed", "0", ENTITIES="1")


def test_clustered_work_fails_over() -> None:
    traces(WORK, "--sim-seeds", "2")


def test_clustered_work_that_crashes_its_node_is_rejected_alone() -> None:
    traces("cluster/crashes.test.mpl", "--sim-seed", "0")


def test_members_have_roles_and_leave_the_list_before_their_processes_exit() -> None:
    traces("cluster/node_list.test.mpl", "--sim-seed", "0")
