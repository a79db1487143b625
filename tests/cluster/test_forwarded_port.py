"""The tools reach all nodes of a cluster through the forwarded port of one of them."""

import json
import os
import socket
import sys
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from meshc.tools.dashboard.monitor import Monitor
from meshc.tools.dashboard.observe_client import query_process
from meshrt.cluster.admin.admin_client import AdminRequestError, query_status, query_subject
from meshrt.cluster.wire import dialling
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Member, killing_programs
from tests.support import forking
from tests.support.certificates import TestAuthority
from tests.support.proxy import Proxy


class Cluster(NamedTuple):
    """Three nodes with mutual TLS. `address` leads to `a`, and only `b` allows the REPL."""

    a: Member
    b: Member
    c: Member
    address: str
    tls: dict[str, str]


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    authority = TestAuthority(tmp_path_factory.mktemp("tls") / "ours")
    with killing_programs():
        a = Member("a", **authority.environment("a"))
        b = Member("b", **authority.environment("b"), MESH_REPL="allow")
        c = Member("c", **authority.environment("c"))
        assert [a.call("connect", b.name), a.call("connect", c.name)] == ["0", "0"]
        with closing(Proxy(int(a.name.rpartition(":")[2]))) as proxy:
            yield Cluster(a, b, c, f"127.0.0.1:{proxy.port}", authority.environment("tool"))


@pytest.fixture
def cluster(running: Cluster, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    """Provide the cluster, of which this OS process can reach only the forwarded port."""
    connect = dialling._connect

    async def firewall(host: str, port: int) -> socket.socket:
        if f"{host}:{port}" != running.address:
            raise ConnectionRefusedError("blocked by the test")
        return await connect(host, port)

    monkeypatch.setattr(dialling, "_connect", firewall)
    for name, value in running.tls.items():
        monkeypatch.setenv(name, value)
    return running


def test_address_selects_its_node_and_via_selects_any_node(cluster: Cluster) -> None:
    assert query_status(cluster.address, COOKIE, TIMEOUT).name == cluster.a.name
    for node in (cluster.a, cluster.b, cluster.c):
        status = query_status(f"{node.name} via {cluster.address}", COOKIE, TIMEOUT)
        assert status.name == node.name


def test_name_must_be_that_of_the_node(cluster: Cluster) -> None:
    with pytest.raises(AdminRequestError, match=f"is {cluster.a.name}. To accept it.* omit `b@`"):
        query_status(f"b@{cluster.address}", COOKIE, TIMEOUT)


def test_relay_needs_the_cookie_and_a_certificate(
    cluster: Cluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    target = f"{cluster.b.name} via {cluster.address}"
    with pytest.raises(AdminRequestError, match="do the cookies differ"):
        query_status(target, "wrong", TIMEOUT)
    for name in cluster.tls:
        monkeypatch.delenv(name)
    with pytest.raises(AdminRequestError, match=f"handshake with {cluster.address} failed"):
        query_status(target, COOKIE, TIMEOUT)


def test_node_relays_only_to_its_peers(cluster: Cluster, port: int) -> None:
    with pytest.raises(AdminRequestError, match=f"{cluster.a.name} has no peer with the full name"):
        query_status(f"x@127.0.0.1:{port} via {cluster.address}", COOKIE, TIMEOUT)


def test_relay_cannot_be_nested(cluster: Cluster) -> None:
    with pytest.raises(AdminRequestError, match="closed the connection without a reply"):
        query_subject("relay", "", 1, f"{cluster.b.name} via {cluster.address}", COOKIE, TIMEOUT)


def test_global_name_leads_to_a_process_on_another_node(cluster: Cluster) -> None:
    cluster.c.agent("far")
    assert cluster.c.call("register", "distant", "far") == "0"
    assert query_process("distant", cluster.address, COOKIE, TIMEOUT).node == cluster.c.name


def test_dashboard_shows_all_nodes(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshc.tools.dashboard.monitor.INTERVAL", 0.05)
    monitor = Monitor(lambda: COOKIE, TIMEOUT)
    monitor.start(cluster.address)
    expected = dict.fromkeys([cluster.a.name, cluster.b.name, cluster.c.name], "up")
    deadline = time.monotonic() + TIMEOUT
    try:
        while {node.name: node.state for node in monitor.view(0).nodes} != expected:
            assert time.monotonic() < deadline, monitor.view(0)
            assert not any("blocked" in node.error for node in monitor.view(0).nodes)
            time.sleep(0.02)
    finally:
        monkeypatch.setattr("meshc.tools.dashboard.monitor.IDLE_TIMEOUT", 0)
        for node in list(monitor._nodes.values()):
            assert node.thread is not None
            node.thread.join()


@pytest.mark.parametrize(
    ("target", "advice"),
    [
        ("a@h", "without a port means port 9000. Write NAME@HOST:PORT"),
        ("a@fd00::1:4370", "Put an IPv6 address in brackets"),
        ("a@[fd00::1]:4370", "blocked by the test$"),
    ],
)
def test_failed_dial_explains_a_missing_port(cluster: Cluster, target: str, advice: str) -> None:
    with pytest.raises(AdminRequestError, match=advice):
        query_status(target, COOKIE, TIMEOUT)


@pytest.mark.slow
def test_node_logs_why_a_name_is_invalid(cluster: Cluster) -> None:
    assert cluster.c.call("connect", "a@::1:43700") == "-3"
    cluster.c.error("connect: not a node name: malformed IPv6 .* in brackets")


@pytest.mark.slow
def test_commands_accept_a_forwarded_port(cluster: Cluster, tmp_path: Path) -> None:
    def meshc(*arguments: str) -> Any:
        return forking.run(
            [sys.executable, "-m", "meshc", *arguments, "--cookie", COOKIE],
            input="Node.self()\n",
            cwd=tmp_path,
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
            check=False,
            env=dict(os.environ),
        )

    options = "--json", "--timeout-ms", "60000"
    status = json.loads(meshc("cluster", "status", cluster.address, *options).stdout)
    assert status["membership"]["local_node"] == cluster.a.name
    assert json.loads(meshc("observe", cluster.address, *options).stdout)["total"] > 0
    allowed = meshc("repl", "--node", f"{cluster.b.name} via {cluster.address}")
    assert allowed.stdout == f'"{cluster.b.name}" :: String\n'
    denied = meshc("repl", "--node", f"{cluster.c.name} via {cluster.address}")
    assert "must be started with MESH_REPL=allow" in denied.stderr
