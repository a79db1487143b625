"""Failure detection for nodes that are killed, suspended, restarted or busy.

These tests need real signals. tests/simulator/test_cluster.py checks the timeouts in virtual time.
"""

import signal
import time

import pytest

from tests.cluster.mesh_programs import Member

pytestmark = pytest.mark.slow


def watching_pair(member: type[Member], ticktime: float) -> tuple[Member, Member]:
    a, b = member("a", ticktime=ticktime), member("b", ticktime=ticktime)
    assert a.call("connect", b.name) == "0"
    a.watch(b)
    return a, b


def test_sigkill_is_detected_immediately(member: type[Member]) -> None:
    # With this tick time, only the closed connection can reveal the loss.
    a, b = watching_pair(member, ticktime=3600.0)
    b.process.send_signal(signal.SIGKILL)
    a.expect(f"watch: nodedown {b.name}")
    assert a.nodes() == []
    a.error(f"lost {b.name}")


def test_node_with_an_infinite_loop_detects_a_suspended_peer(member: type[Member]) -> None:
    """The heartbeat runs only because of the timer signal. A stall causes the same timeout."""
    a, b = member("a", ticktime=0.5), member("b")
    a.call("spin")
    # A stall may close the connection before `Node.connect` returns.
    assert any(a.call("connect", b.name) == "0" for _ in range(10))
    b.process.send_signal(signal.SIGSTOP)
    a.error(f"lost {b.name}: heartbeat timeout: no data received for 0.5 s")


def test_infinite_loop_in_an_actor_does_not_delay_heartbeats(member: type[Member]) -> None:
    # Heartbeats are at most 2.25 seconds apart, so the test tolerates a stall of 3 seconds.
    a, b = watching_pair(member, ticktime=6.0)
    b.agent("x")
    b.call("register", "x", "x")
    b.call("spin")
    b.call("spin")
    time.sleep(7.6)
    assert a.nodes() == [b.name]
    a.tell("x", "say", "still answering")
    b.expect("x: still answering")
    assert a.unseen() == []
    assert a.errors == []


def test_restarted_node_is_a_new_incarnation(member: type[Member], port: int) -> None:
    a, b = member("a"), member("b", port=port)
    a.agent("m", "l")
    b.agent("old")
    assert a.call("connect", b.name) == "0"
    assert b.call("register", "old", "old") == "0"
    a.watch(b)
    a.tell("m", "monitor", "", "old")
    a.tell("l", "link", "", "old")
    a.expect("l: linked")
    a.tell("watch", "hand over", "a pid", "old")
    taken = b.match(r"old: a pid from (.+)").group(1)
    assert taken.startswith(f"<{a.name}.")
    b.kill()
    a.match(r"m: down noconnection of .* true")
    a.expect(f"watch: nodedown {b.name}")
    assert a.call("whereis", "old") == "<0.0>"
    again = member("b", port=port)
    assert again.name == b.name
    again.agent("new")
    a.expect(f"watch: nodeup {b.name}")
    assert a.call("connect", b.name) == "0"
    assert again.call("register", "new", "new") == "0"
    a.tell("new", "say", "hello again")
    again.expect("new: hello again")
    a.tell("l", "say", "not reached: linked to the old one")
    a.tell("m", "say", "end")
    a.expect("m: end")
    assert a.unseen() == []


def test_every_node_receives_one_nodedown_for_a_killed_member(member: type[Member]) -> None:
    a, b, c = (member(part) for part in "abc")
    b.agent("x")
    assert b.call("connect", a.name) == "0"
    assert c.call("connect", a.name) == "0"
    assert b.call("register", "x", "x") == "0"
    for node in (a, c):
        node.watch(b)
        assert node.call("whereis", "x") != "<0.0>"
    b.kill()
    for node in (a, c):
        node.expect(f"watch: nodedown {b.name}")
        assert node.call("whereis", "x") == "<0.0>"
    assert (a.nodes(), c.nodes()) == ([c.name], [a.name])
    assert not [line for node in (a, c) for line in node.unseen() if "nodedown" in line]


def test_demonitor_stops_nodedown_messages(member: type[Member]) -> None:
    a, b = member("a"), member("b")
    assert a.call("connect", b.name) == "0"
    a.agent("one", "other")
    for tag in ("one", "other"):
        a.tell(tag, "watch", b.name)
        a.expect(f"{tag}: watches 0")
    for code in (0, 1):
        a.tell("one", "unwatch", b.name)
        a.expect(f"one: unwatches {code}")
    b.process.kill()
    a.expect(f"other: nodedown {b.name}")
    # A nodedown message would arrive before this command.
    a.tell("one", "say", "nothing more")
    a.expect("one: nothing more")
    assert f"one: nodedown {b.name}" not in a.output
