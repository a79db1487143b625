"""The canonical distributed actor examples, run over real sockets.

Each example runs in its own OS process, with only its port numbers changed. The partner node that
it expects runs in a second OS process.
"""

from __future__ import annotations

import signal
import socket
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import TIMEOUT, Program, Programs, describe_all, programs_of

Start = Callable[[str], Program]


@pytest.fixture
def programs(tmp_path: Path) -> Iterator[Programs]:
    with programs_of(Path(__file__).parent / "mission", tmp_path) as found:
        yield found


@pytest.fixture
def ports(programs: Programs) -> list[str]:
    return programs.ports


@pytest.fixture
def start(programs: Programs) -> Start:
    return programs.start


def start_partner(start: Start, name: str = "partner") -> Program:
    partner = start(name)
    assert partner.line() == "partner is up"
    return partner


def test_starting_a_node(start: Start, ports: list[str]) -> None:
    app = start("start")
    assert app.line() == "Node started"
    with socket.create_connection(("localhost", int(ports[0])), TIMEOUT):
        app.stop()


def test_connecting_nodes(start: Start) -> None:
    partner = start_partner(start)
    app = start("connect")
    assert app.line() == "Connected to worker"
    app.stop()
    partner.stop()


def test_different_cookie_is_rejected(start: Start, ports: list[str]) -> None:
    partner = start_partner(start, "partner_stranger")
    app = start("query")
    assert app.line() == f"I am: app@localhost:{ports[0]}"
    assert app.line() == "Connected nodes: []"
    assert app.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
    assert partner.process.poll() is None


def test_querying_the_cluster(start: Start, ports: list[str]) -> None:
    partner = start_partner(start)
    app = start("query")
    assert app.line() == f"I am: app@localhost:{ports[0]}"
    assert app.line() == f"Connected nodes: [worker@localhost:{ports[1]}]"
    app.stop()
    partner.stop()


def test_spawning_on_a_remote_node(start: Start) -> None:
    partner = start_partner(start)
    app = start("spawn")
    assert partner.line() == "Remote worker got: hello from app node"
    app.stop()
    partner.stop()


def test_spawning_with_links(start: Start) -> None:
    partner = start_partner(start)
    app = start("spawn_link")
    assert partner.line() == "task completed"
    app.stop()
    partner.stop()


def test_registering_a_name(start: Start, ports: list[str]) -> None:
    app = start("register")
    assert app.line() == "Registered as db_service"
    observer = start("partner_observer")
    # `main` owned the name and has returned, so the name is unregistered.
    assert observer.line() == "db_service: <0.0>"
    assert observer.line() == "temp_worker: <0.0>"
    assert observer.line() == f"nodes: [app@localhost:{ports[0]}]"
    assert observer.end() == (0, [], "")
    assert "continues without its global name `db_service`" in app.error_line()


def test_looking_up_a_name(start: Start) -> None:
    partner = start_partner(start, "partner_database")
    app = start("whereis")
    assert partner.line() == "asked: query"
    app.stop()


def test_unregistering_a_name(start: Start, ports: list[str]) -> None:
    app = start("unregister")
    _wait_for_listener(int(ports[0]))
    observer = start("partner_observer")
    assert observer.line() == "db_service: <0.0>"
    assert observer.line() == "temp_worker: <0.0>"
    assert observer.end()[0] == 0
    app.stop()


def test_node_monitoring(start: Start, ports: list[str]) -> None:
    partner = start_partner(start)
    app = start("monitor")
    assert f"continues without its monitor of worker@localhost:{ports[1]}" in app.error_line()
    assert start("partner_bystander").line() == f"sees worker@localhost:{ports[1]}"
    partner.kill()
    # The nodedown message goes to the mailbox of `main`, which is never read. The node prints
    # nothing, logs the loss in one line and keeps running.
    assert app.error_line().startswith(f"mesh node: lost worker@localhost:{ports[1]}")
    assert app.end(signal.SIGTERM)[:2] == (128 + signal.SIGTERM, [])


def test_watcher_receives_nodedown_for_a_killed_node(start: Start, ports: list[str]) -> None:
    partner = start_partner(start)
    app = start("watched")
    assert app.line() == "watching"
    partner.kill()
    assert app.line() == f"Node disconnected: worker@localhost:{ports[1]}"
    assert app.error_line().startswith(f"mesh node: lost worker@localhost:{ports[1]}")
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
