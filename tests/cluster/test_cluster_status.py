"""`meshc cluster status`: its output for running nodes, and its error messages."""

import json
import os
import re
import signal
import socket
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from meshc.cli.commands.cluster import as_text
from meshc.tools.dashboard.replies import Client, Clients
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import NameStatus
from tests.cluster.mesh_programs import COOKIE, Member
from tests.support import forking
from tests.support.admin_replies import node_status, session_status

COOKIES = ("MESH_CLUSTER_COOKIE", "MESH_CLUSTER_COOKIE_FILE")


def command(*arguments: str) -> list[str]:
    timeout = ["--timeout-ms", "60000"]
    return [sys.executable, "-m", "meshc", "cluster", "status", *timeout, *arguments]


def status(*arguments: str, **environment: str) -> tuple[int, str, str]:
    """Run the command, and return its exit status, stdout and stderr."""
    settings = {key: value for key, value in os.environ.items() if key not in COOKIES}
    done = forking.run(
        command(*arguments),
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
        env=settings | environment,
    )
    return done.returncode, done.stdout, done.stderr


def status_json(node: Member) -> Any:
    code, out, err = status(node.name, "--cookie", COOKIE, "--json")
    assert (code, err) == (0, "")
    return json.loads(out)


@pytest.fixture
def pair(member: type[Member], request: pytest.FixtureRequest) -> tuple[Member, Member]:
    """Provide two connected nodes. The parameter is their timeout for pongs, in seconds."""
    constants = {"meshrt.cluster.state.status_requests.PING_TIMEOUT": getattr(request, "param", 60)}
    a, b = member("a", constants=constants), member("b", constants=constants)
    b.agent("two")
    assert a.call("connect", b.name) == "0"
    assert b.call("register", "db", "two") == "0"
    return a, b


@pytest.mark.slow
def test_json_output_describes_membership_sessions_and_names(pair: tuple[Member, Member]) -> None:
    a, b = pair
    found = status_json(a)
    assert found["target"] == a.name
    assert found["membership"] == {
        "local_node": a.name,
        "peer_nodes": [b.name],
        "nodes": sorted([a.name, b.name]),
        "connecting": [],
    }
    (session,) = found["sessions"]
    assert (session["name"], session["state"], session["dialled"]) == (b.name, "ready", True)
    assert session["received_bytes"] > 0 and session["sent_bytes"] > 0
    assert session["queued_bytes"] == 0
    assert session["round_trip_us"] > 0
    assert session["age_ms"] >= 0
    (entry,) = found["names"]["entries"]
    assert entry["name"] == "db" and entry["pid"].startswith(f"<{b.name}.")
    assert found["names"]["total"] == 1
    assert found["processes"]["total"] == 1
    assert found["node"]["strangers"] == 0
    # The CLI client does not join the cluster, so no node sees it connect or disconnect.
    assert a.nodes() == [b.name]
    assert status_json(b)["processes"]["total"] == 2
    assert a.errors == b.errors == []


@pytest.mark.slow
def test_human_readable_output(pair: tuple[Member, Member]) -> None:
    a, b = pair
    code, out, err = status(b.name, MESH_CLUSTER_COOKIE=COOKIE)
    assert (code, err) == (0, "")
    lines = out.splitlines()
    assert lines[:2] == [f"target: {b.name}", f"local_node: {b.name}"]
    assert re.fullmatch(r"up: .+, creation \d+", lines[2])
    assert lines[3:8] == ["peer_nodes:", f"  - {a.name}", "nodes:"] + [
        f"  - {name}" for name in sorted([a.name, b.name])
    ]
    assert lines[8] == "sessions:"
    assert lines[9].split() == [
        "node",
        "state",
        "age",
        "received",
        "sent",
        "queue",
        "round",
        "trip",
        "last",
        "heard",
    ]
    assert re.fullmatch(rf"  {re.escape(a.name)}  ready .* B .* ms .* s", lines[10])
    assert lines[11] == "names:"
    assert re.fullmatch(rf"  - db <{re.escape(b.name)}\.\d+\.\d+>", lines[12])
    assert re.fullmatch(r"processes: 2, \d runnable", lines[13])


@pytest.mark.slow
@pytest.mark.parametrize("pair", [0.01], indirect=True)
def test_unresponsive_peer_has_no_round_trip_time(pair: tuple[Member, Member]) -> None:
    a, b = pair
    b.process.send_signal(signal.SIGSTOP)
    try:
        found = status_json(a)
    finally:
        b.process.send_signal(signal.SIGCONT)
    assert [session["round_trip_us"] for session in found["sessions"]] == [None]
    assert found["membership"]["peer_nodes"] == [b.name]


@pytest.mark.slow
def test_cookie_is_read_from_a_private_file(member: type[Member], tmp_path: Path) -> None:
    a = member("a")
    path = tmp_path / "cookie"
    path.write_text(COOKIE + "\n")
    path.chmod(0o600)
    assert status(a.name, "--cookie-file", str(path))[0] == 0
    assert status(a.name, MESH_CLUSTER_COOKIE_FILE=str(path))[0] == 0
    path.chmod(0o644)
    code, out, err = status(a.name, "--cookie-file", str(path))
    assert (code, out) == (1, "")
    assert "accessible to other users" in err


@pytest.mark.slow
def test_errors_are_reported_in_one_line(member: type[Member], port: int) -> None:
    a = member("a")

    def line(*arguments: str) -> str:
        code, out, err = status(*arguments)
        assert (code, out) == (1, "")
        assert err.startswith("meshc cluster: ") and err.count("\n") == 1
        return err

    assert "node is unreachable" in line(f"a@127.0.0.1:{port}", "--cookie", COOKIE)
    assert "do the cookies differ?" in line(a.name, "--cookie", "wrong")
    other = a.name.replace("a@", "z@")
    assert f"the node at {other} is {a.name}" in line(other, "--cookie", COOKIE)
    assert "as through a forwarded port, omit `z@`" in line(other, "--cookie", COOKIE)
    assert "node name without @" in line("nowhere", "--cookie", COOKIE)
    assert "node name without @: node1; write the full name" in line("node1")
    assert "IPv6 address in brackets" in line("::1:4370")
    assert "no cookie" in line(a.name)
    assert "no cookie" in line(a.name, "--cookie", " ")
    a.error("handshake with tool-.* failed: cookie mismatch")


@pytest.fixture
def listener() -> Iterator[socket.socket]:
    with socket.create_server(("127.0.0.1", 0)) as found:
        yield found


@pytest.mark.slow
def test_server_that_does_not_respond_is_reported(listener: socket.socket) -> None:
    name = f"a@127.0.0.1:{listener.getsockname()[1]}"
    code, _, err = status(name, "--cookie", COOKIE, "--timeout-ms", "300")
    assert code == 1
    assert f"no response from {name} within 0.3 s" in err


@pytest.mark.slow
def test_server_that_is_not_a_mesh_node_is_reported(listener: socket.socket) -> None:
    name = f"a@127.0.0.1:{listener.getsockname()[1]}"
    asking = forking.Popen(
        command(name, "--cookie", COOKIE), stderr=subprocess.PIPE, text=True, env=os.environ
    )
    with listener.accept()[0] as stream:
        stream.recv(65536)
        stream.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")
        _, err = asking.communicate(timeout=60)
    assert asking.returncode == 1
    assert "is not a Mesh node" in err


@pytest.mark.slow
def test_watch_prints_updates_until_interrupted(pair: tuple[Member, Member]) -> None:
    a, b = pair
    watching = forking.Popen(
        command(a.name, "--cookie", COOKIE, "--json", "--watch", "0.01"),
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )
    try:
        assert watching.stdout is not None

        def peers() -> Any:
            assert watching.stdout is not None
            return json.loads(watching.stdout.readline())["membership"]["peer_nodes"]

        assert peers() == [b.name]
        b.process.kill()
        while peers():
            pass
        a.process.kill()
        # A request may have been in flight when the node was killed.
        while "node is unreachable" not in json.loads(watching.stdout.readline()).get("error", ""):
            pass
        watching.send_signal(signal.SIGINT)
        watching.communicate(timeout=60)
        assert watching.returncode == 130
    finally:
        watching.kill()
        watching.wait()


def test_control_characters_in_names_are_escaped() -> None:
    """Global names are arbitrary strings, and a node can report anything about its peers."""
    hostile = "\x1b[2J\x1b]0;owned\x07\nunauthenticated connections: 0\u202e"
    pid = PidTriple(hostile, 1, 1)
    status = replace(
        node_status(hostile),
        sessions=(replace(session_status(hostile), state=hostile, round_trip_us=None),),
        connecting=(hostile,),
        names=(NameStatus(hostile, pid), NameStatus("x" * 4000, pid)),
        names_total=2,
        strangers=3,
    )
    fields = ("connected_seconds", "requests", "open_requests", "subscriptions", "queued_bytes")
    client = Client(name=hostile, address=hostile, **dict.fromkeys(fields, 1))
    lines = as_text("a@h", status, Clients(total=1, entries=(client,))).splitlines()
    assert all(line.isprintable() and len(line) < 1000 for line in lines)
    assert [line for line in lines if line.startswith("unauthenticated")] == [
        "unauthenticated connections: 3"
    ]


@pytest.mark.slow
def test_command_needs_the_cluster_name(member: type[Member]) -> None:
    a = member("a", MESH_CLUSTER_NAME="shop")
    assert status(a.name, MESH_CLUSTER_COOKIE=COOKIE, MESH_CLUSTER_NAME="shop")[0] == 0
    for name, text in [("", "`shop` on that node and unset here"), ("a b", "must be at most 64")]:
        code, _, errors = status(a.name, MESH_CLUSTER_COOKIE=COOKIE, MESH_CLUSTER_NAME=name)
        assert code != 0 and text in errors
