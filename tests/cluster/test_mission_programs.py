"""The canonical distributed actor examples, in clusters of two, three and five real nodes.

Each example runs in its own OS process, with only its port numbers changed. It names at most one
partner, and meets the other members through that node.
"""

import signal
import socket
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import TIMEOUT, Program, Programs, describe_all, programs_of


class Cluster:
    """The nodes around an example. `size` includes the example's node, `app`."""

    def __init__(self, programs: Programs, size: int) -> None:
        self.start, self.ports, self.size = programs.start, programs.ports, size
        self.app = f"app@localhost:{self.ports[0]}"
        self.worker = f"worker@localhost:{self.ports[1]}"
        self.member_names: list[str] = []

    def add_member(self, entry: str, **variables: str) -> Program:
        """Start a node, and wait until it has joined through the node `entry`."""
        defaults = {"NAME": "member@localhost:0", "COOKIE": "my_cookie", "DATABASE": ""}
        member = self.start("partner_member", defaults | {"ENTRY": entry} | variables)
        self.member_names.append(member.first_line())
        return member

    def start_worker(self) -> Program:
        """Start all nodes except for the example, and return its partner."""
        partner = self.start("partner")
        assert partner.line() == "partner is up"
        for _ in range(self.size - 2):
            self.add_member(self.worker)
        return partner

    def join_app(self, **variables: str) -> None:
        """Add the other nodes to the example. Each must see all earlier ones, and no name."""
        for count in range(1, self.size):
            assert self.add_member(self.app, **variables).line() == f"{count} [<0.0>, <0.0>]"


@pytest.fixture
def programs(tmp_path: Path) -> Iterator[Programs]:
    with programs_of(Path(__file__).parent / "mission", tmp_path) as found:
        yield found


@pytest.fixture(params=[2, 3, pytest.param(5, marks=pytest.mark.slow)])
def cluster(programs: Programs, request: pytest.FixtureRequest) -> Cluster:
    return Cluster(programs, request.param)


@pytest.mark.slow
def test_starting_a_node(cluster: Cluster) -> None:
    app = cluster.start("start")
    assert app.line() == "Node started"
    cluster.join_app(COOKIE="secret_cookie")
    app.stop()


@pytest.mark.slow
def test_connecting_nodes(cluster: Cluster) -> None:
    partner = cluster.start_worker()
    app = cluster.start("connect")
    assert app.line() == "Connected to worker"
    app.stop()
    partner.stop()


@pytest.mark.slow
def test_different_cookie_is_rejected(programs: Programs) -> None:
    partner = programs.start("partner_stranger")
    assert partner.line() == "partner is up"
    app = programs.start("query")
    assert app.line() == f"I am: app@localhost:{programs.ports[0]}"
    assert app.line() == "Connected nodes: []"
    assert app.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
    assert partner.process.poll() is None


@pytest.mark.slow
def test_querying_the_cluster(cluster: Cluster) -> None:
    partner = cluster.start_worker()
    app = cluster.start("query")
    assert app.line() == f"I am: {cluster.app}"
    names = ", ".join(sorted([*cluster.member_names, cluster.worker]))
    assert app.line() == f"Connected nodes: [{names}]"
    app.stop()
    partner.stop()


@pytest.mark.slow
def test_spawning_on_a_remote_node(cluster: Cluster) -> None:
    partner = cluster.start_worker()
    app = cluster.start("spawn")
    assert partner.line() == "Remote worker got: hello from app node"
    app.stop()
    partner.stop()


@pytest.mark.slow
def test_spawning_with_links(cluster: Cluster) -> None:
    partner = cluster.start_worker()
    app = cluster.start("spawn_link")
    assert partner.line() == "task completed"
    app.stop()
    partner.stop()


@pytest.mark.slow
def test_spawning_with_links_fails_without_the_partner(programs: Programs) -> None:
    status, _, errors = programs.start("spawn_link").end()
    assert status == 101
    assert "main received the exit signal noconnection" in errors


def test_registering_a_name(cluster: Cluster) -> None:
    app = cluster.start("register")
    assert app.line() == "Registered as db_service"
    assert "continues without its global name `db_service`" in app.error_line()
    cluster.join_app()


@pytest.mark.slow
def test_looking_up_a_name(cluster: Cluster) -> None:
    # The last node owns the name. With more than two nodes, the example does not name that one.
    entry = f"db@localhost:{cluster.ports[1]}"
    *others, last = [entry] + ["member@localhost:0"] * (cluster.size - 2)
    for name in others:
        cluster.add_member(entry, NAME=name)
    owner = cluster.add_member(entry, NAME=last, DATABASE="1")
    app = cluster.start("whereis")
    owner.expect("asked: query")
    app.stop()


@pytest.mark.slow
def test_unregistering_a_name(cluster: Cluster) -> None:
    app = cluster.start("unregister")
    _wait_for_listener(int(cluster.ports[0]))
    cluster.join_app()
    # Without `unregister`, the node would have warned that the name ended with `main`.
    app.stop()


@pytest.mark.slow
def test_node_monitoring(cluster: Cluster) -> None:
    partner = cluster.start_worker()
    app = cluster.start("monitor")
    assert f"continues without its monitor of {cluster.worker}" in app.error_line()
    partner.kill()
    assert app.error_line().startswith(f"mesh node: lost {cluster.worker}")
    assert app.end(signal.SIGTERM)[:2] == (128 + signal.SIGTERM, [])


@pytest.mark.slow
def test_watcher_receives_nodedown_for_a_killed_node(cluster: Cluster) -> None:
    partner = cluster.start_worker()
    app = cluster.start("watched")
    assert app.line() == "watching"
    partner.kill()
    assert app.line() == f"Node disconnected: {cluster.worker}"
    assert app.error_line().startswith(f"mesh node: lost {cluster.worker}")
    assert app.end(signal.SIGTERM)[:2] == (128 + signal.SIGTERM, [])


def _wait_for_listener(port: int) -> None:
    """Poll until the port accepts connections. Fail the test on timeout."""
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        try:
            socket.create_connection(("localhost", port), TIMEOUT).close()
            return
        except OSError:
            time.sleep(0.02)
    pytest.fail(f"nothing listens on port {port}\n{describe_all()}")
