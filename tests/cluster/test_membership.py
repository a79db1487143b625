"""Starting, connecting, disconnecting and stopping nodes that run in separate OS processes."""

import signal
import socket
import sys
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Member, Program, killing_programs
from tests.support import forking

pytestmark = pytest.mark.slow


def test_start_and_stop_return_codes(member: type[Member], port: int) -> None:
    a = member("a")
    assert a.call("self") == a.name
    assert a.nodes() == []
    assert a.call("start", "other@127.0.0.1:0", "cookie") == f"-1 {a.name}"
    a.error("already started")
    assert a.call("stop") == "0"
    assert a.call("self") == ""
    with socket.create_server(("127.0.0.1", port)):
        assert a.call("start", f"a@127.0.0.1:{port}", "cookie") == "-2 "
    a.error("cannot listen")
    for name in ("a", "a@", "@h", "a@127.0.0.1:99999", "a@b@c:1"):
        assert a.call("start", name, "cookie") == "-3 "
    assert a.call("start", f"a@127.0.0.1:{port}", "") == "-3 "
    a.error("the cookie is empty")
    assert a.call("stop") == "1"
    assert a.call("start", f"a@127.0.0.1:{port}", "cookie") == f"0 a@127.0.0.1:{port}"


def test_connect_and_disconnect_return_codes(member: type[Member], port: int) -> None:
    a, b = member("a"), member("b")
    assert a.call("connect", f"nobody@127.0.0.1:{port}") == "-2"
    a.error("cannot connect to nobody@")
    assert a.call("connect", "nonsense") == "-3"
    assert a.call("connect", a.name) == "0"
    assert a.nodes() == []
    port_of_b = b.name.rpartition(":")[2]
    assert a.call("connect", f"other@127.0.0.1:{port_of_b}") == "-3"
    assert a.call("connect", b.name) == "0"
    assert a.call("connect", b.name) == "0"
    assert (a.nodes(), b.nodes()) == ([b.name], [a.name])
    assert b.call("connect", a.name) == "0"
    # An alias of the peer's name is rejected even while the two nodes are connected.
    assert a.call("connect", f"b@localhost:{port_of_b}") == "-3"
    a.error(f"the node at b@localhost:{port_of_b} is {b.name}")
    assert a.call("disconnect", b.name) == "0"
    assert a.nodes() == []
    assert a.call("disconnect", b.name) == "1"
    assert a.call("stop") == "0"
    assert a.call("connect", b.name) == "-1"


def test_cookie_mismatch_leaves_both_nodes_unaffected(member: type[Member]) -> None:
    a, b, stranger = member("a"), member("b"), member("s", cookie="another")
    assert a.call("connect", stranger.name) == "-3"
    assert stranger.call("connect", a.name) == "-3"
    a.error("cookie mismatch")
    stranger.error("cookie mismatch")
    assert a.nodes() == stranger.nodes() == []
    assert a.call("connect", b.name) == "0"
    assert a.nodes() == [b.name]


def test_simultaneous_connects_create_one_session(member: type[Member]) -> None:
    a, b = member("a"), member("b")
    a.agent("w")
    a.tell("w", "watch", b.name)
    a.expect(f"w: nodedown {b.name}")
    for _ in range(5):
        a.tell("main", "connect", b.name)
        b.tell("main", "connect", a.name)
        a.expect("main: connect 0")
        b.expect("main: connect 0")
        a.expect(f"w: nodeup {b.name}")
        assert (a.nodes(), b.nodes()) == ([b.name], [a.name])
        assert a.call("disconnect", b.name) == "0"
        a.expect(f"w: nodedown {b.name}")
        b.tell("main", "disconnect", a.name)
        b.match("main: disconnect .")
    assert not [line for line in a.unseen() if "node" in line]


def test_connecting_to_one_member_creates_a_full_mesh(member: type[Member]) -> None:
    a, b, c = (member(part) for part in "abc")
    assert b.call("connect", a.name) == "0"
    assert c.call("connect", a.name) == "0"
    c.watch(a, b)
    b.watch(a, c)
    a.watch(b, c)
    assert a.nodes() == [b.name, c.name]
    assert b.nodes() == [a.name, c.name]
    assert c.nodes() == [a.name, b.name]


def test_stopped_node_leaves_immediately_and_rejoins_on_restart(
    member: type[Member], port: int
) -> None:
    a, b = member("a"), member("b", port=port)
    assert a.call("connect", b.name) == "0"
    a.watch(b)
    assert b.call("stop") == "0"
    a.expect(f"watch: nodedown {b.name}")
    assert a.nodes() == []
    # The node rejoins without `Node.connect`: first in the same OS process, then in a new one.
    assert b.call("start", b.name, COOKIE) == f"0 {b.name}"
    a.expect(f"watch: nodeup {b.name}")
    b.end(signal.SIGTERM)
    a.expect(f"watch: nodedown {b.name}")
    again = member("b", port=port)
    a.expect(f"watch: nodeup {again.name}")
    again.watch(a)
    assert a.errors == b.errors == again.errors == []


def test_sigterm_disconnects_gracefully(member: type[Member]) -> None:
    a, b = member("a", ticktime=60.0), member("b")
    assert a.call("connect", b.name) == "0"
    a.watch(b)
    assert b.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
    a.expect(f"watch: nodedown {b.name}")
    assert a.errors == b.errors == []


def test_ping_reports_reachability_and_connects(member: type[Member], port: int) -> None:
    a, b = member("a"), member("b")
    assert a.call("ping", f"nobody@127.0.0.1:{port}") == "false"
    a.error("cannot connect to nobody@")
    assert a.call("ping", a.name) == "true"
    assert a.nodes() == []
    # A successful ping also connects the nodes.
    assert a.call("ping", b.name) == "true"
    assert (a.nodes(), b.nodes()) == ([b.name], [a.name])
    assert a.call("ping", b.name) == "true"
    assert a.call("stop") == "0"
    assert a.call("ping", b.name) == "false"


def test_node_outlives_main_unless_run_with_halt(tmp_path: Path) -> None:
    program = tmp_path / "up.mpl"
    program.write_text('fn main() do\n  Node.start("a@127.0.0.1:0", "c")\n  println("up")\nend\n')
    with killing_programs():
        staying = Program(program)
        staying.expect("up")
        staying.stop()
    command = [sys.executable, "-m", "meshc", "run", "--halt", str(program)]
    ran = forking.run(command, capture_output=True, text=True, check=False)
    assert (ran.returncode, ran.stdout, ran.stderr) == (0, "up\n", "")
