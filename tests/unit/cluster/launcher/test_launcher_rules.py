"""Tests of the launcher's restart policy, node settings, output labels and shared ports."""

import errno
import fcntl
import json
import os
import select
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from itertools import count
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from meshrt.cluster.formation.bootstrap import BadEnvironment, Plan
from meshrt.cluster.launcher.output import Output, Pipe, label_line
from meshrt.cluster.launcher.restarts import RestartPolicy
from meshrt.cluster.launcher.settings import (
    node_count,
    node_plans,
    set_node_variables,
    with_private_cookie,
)
from meshrt.process.sockets import listener
from meshrt.process.sockets.reactor import READ
from meshrt.process.sockets.rotation import PATIENCE, PORTS, Rotation, remove_node, shared_times
from meshrt.process.sockets.sharing import PortClient, SharedPorts
from meshrt.system.settings import WORKFLOW_DRAIN_MS
from tests.support.environment import only_variables
from tests.support.free_ports import free_ports

SEEDED = {"MESH_CLUSTER_COOKIE": "secret", "MESH_DISCOVERY_SEED": "seed"}


def test_backoff_doubles_up_to_ten_seconds_and_a_stable_run_resets_it() -> None:
    policy = RestartPolicy()
    delays = [policy.record_failure(code, 1) for code in (-9, 1, 1, -11, 1)]
    assert (delays, policy.verdict) == ([0.1, 0.2, 0.4, 0.8, 1.6], "")
    assert [policy.record_failure(1, 1) for _ in range(2000)][:4] == [3.2, 6.4, 10, 10]
    assert policy.verdict == "after 2004 restarts in a row"
    assert (policy.record_failure(1, 10), policy.verdict) == (0.1, "")


@pytest.mark.parametrize(("code", "verdict"), [(-9, ""), (143, ""), (1, "during start-up")])
def test_early_error_is_a_failed_start_but_a_signal_is_not(code: int, verdict: str) -> None:
    policy = RestartPolicy()
    assert (policy.record_failure(code, 9), policy.verdict) == (0.1, verdict)


def test_nodes_divide_the_cores_and_have_their_own_admin_ports() -> None:
    with only_variables(MESH_CORES="7", MESH_ADMIN="[::1]:9464"):
        assert node_count("auto") == 7
        set_node_variables(2, 3)
        assert os.environ.pop("MESH_WORKFLOW_DRAIN_MS")
        assert os.environ == {"MESH_NODE_INDEX": "3", "MESH_CORES": "2", "MESH_ADMIN": "[::1]:9467"}
    with only_variables(MESH_CORES="7", MESH_ADMIN="0"):
        set_node_variables(1, 8)
        assert os.environ.pop("MESH_WORKFLOW_DRAIN_MS")
        assert os.environ == {"MESH_NODE_INDEX": "2", "MESH_CORES": "1", "MESH_ADMIN": "0"}


@pytest.mark.parametrize(
    ("variables", "drain"),
    [
        ({}, "20000"),
        ({"MESH_SHUTDOWN_TIMEOUT_MS": "90000"}, "30000"),
        ({"MESH_WORKFLOW_DRAIN_MS": "60000"}, "60000"),
    ],
)
def test_default_wait_for_steps_is_over_before_the_launcher_kills_the_node(
    variables: dict[str, str], drain: str
) -> None:
    with only_variables(**variables):
        set_node_variables(0, 1)
        assert WORKFLOW_DRAIN_MS.get() == int(drain)


def plans_with(environment: dict[str, str], host_name: str, nodes: int) -> list[Plan]:
    with only_variables(**environment):
        return node_plans(host_name, nodes)


@pytest.mark.parametrize(("host", "name"), [("localhost", "node1@127.0.0.1"), ("db", "vm-1@vm")])
def test_names_are_reachable_for_the_static_peers(host: str, name: str) -> None:
    environment = {"MESH_CLUSTER_COOKIE": "c", "MESH_PEERS": f"a@{host}:1"}
    assert plans_with(environment, "vm", 2)[0].name == f"{name}:4370"


def test_names_follow_the_machine_if_there_is_a_seed() -> None:
    assert plans_with({}, "vm", 2)[0].peers == ("node1@127.0.0.1:4370", "node2@127.0.0.1:4371")
    plans = plans_with(SEEDED | {"MESH_NODE_HOST": "fd00::1"}, "vm", 2)
    assert [plan.name for plan in plans] == ["vm-1@[fd00::1]:4370", "vm-2@[fd00::1]:4371"]


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("MESH_CLUSTER_PORT", "65535"),
        ("MESH_ADMIN", "65534"),
        ("MESH_NODE_BIND", "[::]:1"),
        ("MESH_DISCOVERY_SEED", "a"),
        ("MESH_PEERS", "a"),
        ("MESH_PEERS", "a@localhost:1"),
    ],
)
def test_unusable_configuration_is_rejected(name: str, value: str) -> None:
    with pytest.raises(BadEnvironment, match=name):
        plans_with({name: value}, "vm", 2)


def test_second_launcher_cannot_replace_a_cookie(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    with ExitStack() as files:
        plans = with_private_cookie(plans_with({}, "vm", 2), files, files)
        with pytest.raises(BadEnvironment, match="another local cluster uses port 4371"):
            with_private_cookie(plans[1:], files, files)
        assert [path.read_text() for path in tmp_path.glob("*/*")] == [plans[0].cookie] * 2
    (directory,) = tmp_path.iterdir()
    assert not list(directory.iterdir())
    directory.chmod(0o777)
    with pytest.raises(BadEnvironment, match="not a private directory"):
        with_private_cookie(plans, files, files)


def test_cookie_is_not_saved_in_a_file_that_another_launcher_has_deleted(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    plans = plans_with({}, "vm", 1)
    lock = fcntl.flock
    with ExitStack() as first, ExitStack() as second:
        with_private_cookie(plans, first, first)

        def lock_after_first_has_exited(descriptor: int, operation: int) -> None:
            first.close()
            lock(descriptor, operation)

        monkeypatch.setattr(fcntl, "flock", lock_after_first_has_exited)
        with pytest.raises(BadEnvironment, match="another local cluster uses port 4370"):
            with_private_cookie(plans, second, second)


def test_json_lines_stay_valid(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", "json")
    found = [json.loads(label_line(line, "a@h:1")) for line in (b"{}", b'{"n":1} ', b'{"node":2}')]
    assert found == [{"node": "a@h:1"}, {"n": 1, "node": "a@h:1"}, {"node": 2}]
    assert label_line(b"{\xff", "a@h:1") == b"[a] {\xff\n"


def test_incomplete_line_waits_until_the_node_exits(capfd: pytest.CaptureFixture[str]) -> None:
    pipe = Pipe("a@h:1", 1, Output())
    with open(pipe.reader, "rb"), open(pipe.writer, "wb", buffering=0) as writer:
        for data in (b"o", b"ne\ntw", b"o"):
            writer.write(data)
            pipe.forward()
        pipe.forward(is_last=True)
    assert capfd.readouterr().out == "[a] one\n[a] two\n"


def test_port_is_exclusive_and_closes_with_its_last_user() -> None:
    ports, times = SharedPorts(), shared_times(2)
    with ExitStack() as stack, ThreadPoolExecutor(1) as launcher:
        stack.callback(ports.release, None)
        pairs = [socket.socketpair(type=socket.SOCK_DGRAM) for _ in range(2)]
        for end in (*pairs[0], *pairs[1]):
            stack.enter_context(end).settimeout(60)
        clients = [PortClient(far, times, node) for node, (_, far) in enumerate(pairs)]

        def listen(node: int, port: int) -> socket.socket:
            served = launcher.submit(ports.serve, pairs[node][0])
            try:
                return stack.enter_context(clients[node].listen(port, "127.0.0.1"))
            finally:
                served.result()

        first, other, same = listen(0, 0), listen(0, 0), listen(1, 0)
        assert first.getsockname() == same.getsockname() != other.getsockname()
        (port,) = free_ports(1)
        streams = [listen(0, port), listen(1, port)]
        with pytest.raises(OSError, match=f"Errno {errno.EADDRINUSE}"):
            listen(0, port)
        with pytest.raises(OverflowError):
            listen(0, 70000)
        for node, stream in enumerate(streams):
            with pytest.raises(OSError, match=f"Errno {errno.EADDRINUSE}"):
                socket.create_server(("127.0.0.1", port), reuse_port=True)
            assert times[port::PORTS][node]
            stream.close()
            assert not times[port::PORTS][node]
            ports.serve(pairs[node][0])
        socket.create_server(("127.0.0.1", port)).close()

        # During a shutdown, a port closes with its last node, unless a node may still ask for it.
        ports.hand_over({channel for channel, _ in pairs})
        shared, single = first.getsockname(), other.getsockname()
        for stream in (first, other, same):
            stream.close()
        socket.create_server(shared).close()
        with pytest.raises(OSError, match=f"Errno {errno.EADDRINUSE}"):
            socket.create_server(single)


def test_node_that_asks_first_does_not_take_a_whole_burst(monkeypatch: pytest.MonkeyPatch) -> None:
    class Shared(socket.socket):
        rotation: Rotation

    monkeypatch.setattr(listener, "monotonic", count(10, 1e-6).__next__)
    times = shared_times(4)[::PORTS]
    accepted: list[int] = []

    def connected(node: int, stream: socket.socket) -> None:
        accepted.append(node)
        stream.close()

    with ExitStack() as stack:
        server = stack.enter_context(listener.listen(0, "127.0.0.1"))
        listeners = []
        for node in range(3):
            shared = stack.enter_context(Shared(fileno=server.dup().detach()))
            shared.rotation = Rotation(times, node, node + 1)
            listeners.append(listener.Listener(MagicMock(), shared, partial(connected, node)))
        for _ in range(6):
            stack.enter_context(socket.create_connection(server.getsockname()))
            assert select.select([server], [], [], 60)[0]
            for each in reversed(listeners):
                each.ready(READ)
    assert accepted == [0, 1, 2, 0, 1, 2]


def test_stalled_node_delays_connections_once_per_second() -> None:
    times = shared_times(2)[::PORTS]
    _stalled, node = Rotation(times, 0, 1), Rotation(times, 1, 2)
    for start in (10, 11):
        answers = [node.may_accept(start + PATIENCE * part) for part in (0, 0.9, 1.1, 40)]
        assert answers == [False, False, True, True]


def test_node_that_has_exited_is_not_awaited() -> None:
    times = shared_times(3)
    *_, last = [Rotation(times[80::PORTS], node, node + 1) for node in range(3)]
    remove_node(times, 1)
    assert not last.may_accept(10)
    remove_node(times, 0)
    assert last.may_accept(10)
