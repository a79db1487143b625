"""The keys of sharded services for Python programs, Mesh clients, tokens and the command line."""

import asyncio
import os
import re
import shutil
import signal
import sys
import threading
import time
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from datetime import timedelta
from importlib import import_module
from itertools import count, cycle, islice
from pathlib import Path
from typing import Any, Final

import pytest

import meshc.importer
from meshc.cli import main
from meshrt.cluster.remote.sharding_interface import SHARDING
from meshrt.cluster.terms.codec import KEY_PID
from meshrt.cluster.wire import statuses
from meshrt.cluster.wire.messages import ClientRequest
from meshrt.python import (
    CallInDoubt,
    CallRejected,
    CallUnavailable,
    IdReused,
    NotConnected,
    PermissionDenied,
    connect,
    disconnect,
    running,
    stop,
)
from tests.clients.bank_nodes import COOKIE
from tests.clients.token_fuzzer import pack, replies, request, token_for
from tests.cluster.mesh_programs import Program, killing_programs
from tests.cluster.observed_rooms import block_rooms, older_node
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.support.proxy import Proxy
from tests.support.python_host import python_host

ROOMS: Final = Path(__file__).with_name("rooms")
PATIENCE: Final = 60_000
ADD: Final = ("Main.Room", "add", "(Int) -> Int")
DROP: Final = ("Main.Sink", "drop", "(String)")
# This counts as a quarter of the backlog for busy receivers.
LARGE: Final = "x" * (3 << 20)
IS: Final = "(Pid<Int>) -> Bool"


class RoomNode(Program):
    """A running node on `port`, which joins the nodes on `ports`."""

    def __init__(self, port: int, ports: list[int]) -> None:
        self.port, self.address = port, f"127.0.0.1:{port}"
        self.name = f"n{port}@{self.address}"
        super().__init__(
            ROOMS,
            MESH_NODE_NAME=self.name,
            MESH_PEERS=",".join(f"n{peer}@127.0.0.1:{peer}" for peer in ports),
            MESH_CLUSTER_COOKIE=COOKIE,
            MESH_CORES="1",
            MESH_REPL="allow",
        )
        self.match("ready .*")


@pytest.fixture(scope="module")
def nodes() -> Iterator[list[RoomNode]]:
    """Two connected nodes. Each test must use keys of its own."""
    with reserved_ports(2) as (first, second):
        started = [RoomNode(first, [first]), RoomNode(second, [first])]
        yield started
        for node in started:
            node.kill()


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(ROOMS)


@pytest.fixture(autouse=True)
def _disconnect(package: Any) -> Iterator[None]:
    yield
    disconnect()
    stop()


@pytest.fixture
def rooms(package: Any, nodes: list[RoomNode]) -> Any:
    """The package, in a client of the first node."""
    connect(nodes[0].address, cookie=COOKIE, timeout=PATIENCE)
    return package


def test_python_program_runs_keys_only_if_it_has_chosen_to(package: Any) -> None:
    for attempt in (package.Room.keys, lambda: package.Room.put("red", 1)):
        with pytest.raises(NotConnected, match=r"with meshrt\.python\.running"):
            attempt()
    with running():
        package.Room.put("red", 1)
        assert package.Room.add(key="red", number=2, timeout=PATIENCE) == 2
        assert asyncio.run(import_module("rooms.aio").Room.read("red")) == [1, 2]
        assert package.Room.hold("blue", key_=7, timeout_=0) == 7
        assert package.Room.keys() == ["blue", "red"]


def test_client_calls_the_keys_of_both_nodes(rooms: Any, nodes: list[RoomNode]) -> None:
    keys, aio = [f"both-{n}" for n in range(30)], import_module("rooms.aio")
    for key in keys:
        rooms.Room.put(key, 1)
        asyncio.run(aio.Room.put(key, 2))
        assert asyncio.run(aio.Room.add(key, 3)) == 3
    assert {rooms.Room.host(key) for key in keys} == {node.name for node in nodes}
    assert [rooms.Seat.number(n) for n in (0, -5, 2**63 - 1)] == [0, -5, 2**63 - 1]
    connect(nodes[1].address, cookie=COOKIE, timeout=PATIENCE)
    assert all(rooms.Room.read(key) == [1, 2, 3] for key in keys)
    assert set(keys) <= set(rooms.Room.keys())
    assert asyncio.run(aio.Seat.keys()) == [-5, 0, 2**63 - 1]
    assert rooms.Room.read("") == []
    assert SHARDING.value is None


def test_client_passes_ids_and_delays(rooms: Any) -> None:
    for key in (f"options-{n}" for n in range(6)):
        for _ in range(2):
            rooms.Room.put(key, 1, id="cast")
            rooms.Room.put(key, 0, after=timedelta(hours=1))
            assert rooms.Room.add(key, 2, id="call") == 2
        with pytest.raises(IdReused):
            rooms.Room.add(key, 3, id="call")
        rooms.Room.put(key, 4, after=1)
        deadline = time.monotonic() + PATIENCE / 1000
        while (numbers := rooms.Room.read(key)) == [1, 2]:
            assert time.monotonic() < deadline
        assert numbers == [1, 2, 4]
    rooms.Total.put(1)
    assert [rooms.Total.add(2, id="once") for _ in range(2)] == [3, 3]


def remote_sinks(rooms: Any, node: RoomNode, prefix: str) -> Iterator[str]:
    """Yield keys that run on `node`."""
    keys = (f"{prefix} {number}" for number in count())
    return (key for key in keys if rooms.Sink.host(key, timeout=PATIENCE) == node.name)


def pause(rooms: Any, node: RoomNode, key: str, gate: Path) -> None:
    """Keep a key busy until the file `gate` exists."""
    rooms.Sink.pause(key, str(gate), timeout=PATIENCE)
    node.match(re.escape(f"waiting for {gate}"))


def accepted(node: RoomNode, token: str, requests: Iterable[ClientRequest]) -> int:
    """Repeat `requests` until the backlog of `token` is full. Return the number of successes."""
    secret = token_for("Sink", "Group", name=token)
    successes = 0
    for sent in islice(cycle(requests), 200):
        (reply,) = replies(node.address, secret, replace(sent, timeout_ms=200))
        if "MiB of unhandled messages" in str(reply.value):
            return successes
        successes += reply.status == statuses.OK
        assert successes < 10
    raise AssertionError("no request was refused")


@pytest.mark.parametrize("way", ["cast", "delayed", "publication"])
def test_backlog_of_a_token_is_limited_on_the_node_of_its_keys(
    rooms: Any, nodes: list[RoomNode], tmp_path: Path, way: str
) -> None:
    keys = [*islice(remote_sinks(rooms, nodes[1], way), 3)]
    options = (None, 3_600_000) if way == "delayed" else ()
    flood = [request(0, "service.cast", key, DROP, pack([LARGE]), *options) for key in keys]
    if way == "publication":
        flood = [request(0, "group.publish", "sinks", "String", pack(LARGE))]
    for key in () if options else keys:
        pause(rooms, nodes[1], key, tmp_path / key)
    # A gateway would not wait for the verdict of a peer that a loaded machine delays.
    assert accepted(nodes[way == "publication"], way, flood) <= 4
    if not options:
        poll = request(0, "watch.get", ("Main.Sink", "watch count", "() -> Int"), keys[0], pack([]))
        assert accepted(nodes[0], way, [poll]) == 0
        for key in keys:
            (tmp_path / key).touch()
        sent = [replace(flood[0], timeout_ms=PATIENCE)] * 5
        later = replies(nodes[0].address, token_for("Sink", "Group", name=way), *sent)
        assert {reply.status for reply in later} == {statuses.OK}


def test_backlog_of_a_token_survives_the_deletion_of_its_key(
    rooms: Any, nodes: list[RoomNode], tmp_path: Path
) -> None:
    key = next(remote_sinks(rooms, nodes[1], "deleted"))
    pause(rooms, nodes[1], key, tmp_path / "first")
    rooms.Sink.close(key, timeout=PATIENCE)
    rooms.Sink.pause(key, str(tmp_path / "second"), timeout=PATIENCE)
    flood = [request(0, "service.cast", key, DROP, pack([LARGE]))]
    accepted(nodes[0], "deleted", flood)
    (tmp_path / "first").touch()
    nodes[1].match("waiting for .*second")
    assert accepted(nodes[0], "deleted", flood) == 0
    (tmp_path / "second").touch()


@pytest.mark.parametrize("options", [(1, None), ("x" * 513, None), (None, 5), ("x",)])
def test_gateway_rejects_invalid_options(
    rooms: Any, nodes: list[RoomNode], options: tuple[object, ...]
) -> None:
    sent = request(0, "service.call", "invalid", ADD, pack([1]), *options)
    assert replies(nodes[0].address, token_for("Room"), sent)[0].status == statuses.INCOMPATIBLE
    assert rooms.Room.keys().count("invalid") == 0


def test_failures_say_whether_the_request_can_have_run(rooms: Any) -> None:
    with pytest.raises(CallRejected, match="division by zero"):
        rooms.Room.divide("failing", 0)
    with pytest.raises(CallInDoubt, match=r"Room\.hold timed out after 50 ms"):
        rooms.Room.hold("failing", 0, 300, timeout=50)
    assert rooms.Room.add("failing", 1, timeout=PATIENCE) == 1
    with pytest.raises(CallUnavailable, match="no connected node hosts Attic"):
        rooms.Attic.store("failing", 1)
    with pytest.raises(CallInDoubt, match="function"):
        rooms.Room.scale("failing")
    with pytest.raises(TypeError, match="int"):
        rooms.Room.read(1)
    with pytest.raises(CallRejected, match="it has 5000 bytes, and the limit is 4096"):
        rooms.Room.put("k" * 5000, 1)


@pytest.mark.parametrize(
    ("grant", "allowed"),
    [("Room.add", "add"), ("Room.keys", "keys"), ("Seat", ""), ("Room", "add put keys")],
)
def test_token_allows_only_its_grants(
    package: Any, nodes: list[RoomNode], grant: str, allowed: str
) -> None:
    connect(nodes[0].address, token=token_for(grant), timeout=PATIENCE)
    for name, arguments in ("add", ("token", 1)), ("put", ("token", 1)), ("keys", ()):
        if name in allowed:
            getattr(package.Room, name)(*arguments)
        else:
            with pytest.raises(PermissionDenied, match=f"does not allow `Room.{name}`"):
                getattr(package.Room, name)(*arguments)


@pytest.mark.parametrize("has_token", [False, True])
def test_invalid_requests_start_no_key(rooms: Any, nodes: list[RoomNode], has_token: bool) -> None:
    queries = ("(find)", "(start)", "(keys)", "(message)", "(deliver)", "Service", "stop", "gone")
    handlers = [("Main.Room", name, "") for name in queries]
    handlers += [("Service", "stop", ""), ("Process", "deliver", ""), ("Main.Room", "add", "()")]
    sent = [
        request(0, operation, "hostile", handler, pack([]))
        for operation in ("service.call", "service.cast")
        for handler in [*handlers, None]
    ]
    sent += [request(0, "service.keys", name) for name in ("Main.Gone", 1)]
    sent += [request(0, "service.call", key, ADD, pack([1])) for key in (1.5, True, 7)]
    secret = token_for("Room") if has_token else COOKIE
    received = replies(nodes[0].address, secret, *sent)
    assert [reply.status for reply in received] == [statuses.INCOMPATIBLE] * len(sent)
    assert "the keys of Room have the type String" in received[-1].value
    (long,) = replies(
        nodes[0].address, secret, request(0, "service.call", "k" * 5000, ADD, pack([1]))
    )
    assert long.status != statuses.OK and "the limit is 4096" in long.value
    assert rooms.Room.keys().count("hostile") == 0


def test_token_cannot_send_an_ill_typed_argument(nodes: list[RoomNode]) -> None:
    sent = request(0, "service.call", "typed", ADD, pack(["one"]))
    assert replies(nodes[0].address, token_for("Room"), sent)[0].status == statuses.FORBIDDEN


def test_client_compares_uses_and_returns_the_pids_of_keys(
    rooms: Any, nodes: list[RoomNode]
) -> None:
    keys = [f"pid-{n}" for n in range(12)]
    pids = [rooms.Room.address(key) for key in keys]
    assert {rooms.Room.host(key) for key in keys} == {node.name for node in nodes}
    assert len(set(pids)) == len(keys) and set(pids) <= set(rooms.members())
    for key, pid in zip(keys, pids, strict=True):
        assert pid == rooms.Room.address(key) and repr(pid).startswith(f'<Room("{key}").')
        assert rooms.Room.is_(key, pid) and not rooms.Room.is_("pid-other", pid)
        pid.send(7)
        assert rooms.Room.read(key) == [7] and rooms.is_alive(pid)
        rooms.close(pid)
        pid.send(8)
        assert not rooms.is_alive(pid) and key not in rooms.Room.keys()  # noqa: SIM118
        assert rooms.Room.address(key) != pid


def test_python_program_sends_to_the_pid_of_its_own_key(package: Any) -> None:
    with running():
        pid = package.Room.address("red")
        pid.send(1)
        assert package.Room.is_("red", pid) and package.members() == [pid]
        assert package.Room.read("red") == [1]


def test_token_cannot_use_or_pass_the_pid_of_a_key(rooms: Any, nodes: list[RoomNode]) -> None:
    pid = rooms.Room.address("forged").pid.target
    term = {KEY_PID: [pid.service, pid.key, pid.id]}
    sent = [
        request(0, "service.cast", pack(term), None, pack([1])),
        request(0, "service.call", pack(term), ("Service", "stop", ""), pack([])),
        request(0, "service.cast", pack(term), ADD, pack([1])),
        request(0, "service.call", "forged", ("Main.Room", "is", IS), pack([term])),
        request(0, "service.call", "forged", ADD, pack([term])),
    ]
    received = replies(nodes[0].address, token_for("Room"), *sent)
    assert [reply.status for reply in received] == [statuses.FORBIDDEN] * len(sent)
    assert rooms.Room.read("forged") == []
    assert replies(nodes[0].address, COOKIE, sent[0], sent[3])[1].status == statuses.OK
    assert rooms.Room.read("forged") == [1]


def test_blocked_key_is_unavailable_but_alive(package: Any) -> None:
    with reserved_ports(2) as (first, second), killing_programs():
        older = older_node(f"n{first}@127.0.0.1:{first}", COOKIE)
        node = RoomNode(second, [first])
        block_rooms(older, node.name, COOKIE)
        connect(node.address, cookie=COOKIE, timeout=PATIENCE)
        for attempt in package.Room.add, package.Room.put:
            with pytest.raises(CallUnavailable, match=r'Room\("room 1"\) is blocked.* its state$'):
                attempt("room 1", 1, timeout=PATIENCE)
        assert package.is_alive(package.members()[0])


def test_call_command_takes_the_key_first(
    nodes: list[RoomNode], monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MESH_CONNECT", nodes[0].address)
    monkeypatch.setenv("MESH_CLUSTER_COOKIE", COOKIE)
    monkeypatch.chdir(ROOMS)
    for line, status, printed in (
        ("Room.put shell 4", 0, "null\n"),
        ("Room.read shell", 0, "[4]\n"),
        ("Room.add shell 5 --id once", 0, "2\n"),
        ("Room.add shell 5 --id once", 0, "2\n"),
        ("Room.put shell 6 --after-ms 3600000", 0, "null\n"),
        ("Room.read shell", 0, "[4,5]\n"),
        ("Total.add 0", 0, ""),
        ("Room.keys", 0, '"shell"'),
        ("", 0, "Room.add(key :: String, number :: Int) -> Int"),
        ("Seat.number shell", 2, "Int"),
        ("Room.read shell --name red", 2, "--name does not apply to the sharded call"),
        ("Room.monitor shell", 2, "no handler"),
        ("Attic.store shell 1", 1, "no connected node hosts Attic"),
        ("Room.divide shell 0", 1, "division by zero"),
    ):
        assert main(["call", *line.split()]) == status, line
        assert printed in "".join(capsys.readouterr()), line


@pytest.mark.slow
def test_repl_calls_keys_on_a_node_and_as_a_client(nodes: list[RoomNode]) -> None:
    def evaluate(text: str, *options: str) -> str:
        command = [sys.executable, "-m", "meshc", "repl", *options]
        done = forking.run(
            command, input=text, cwd=ROOMS, capture_output=True, text=True, timeout=60, check=False
        )
        return str(done.stdout + done.stderr)

    calls = 'from Desks import Desk\nDesk.add("repl")\nDesk.keys()\n'
    remote = evaluate(calls, "--node", nodes[0].name, "--cookie", COOKIE)
    assert '1 :: Int\n["repl"] :: List<String>' in remote
    client = evaluate(f'Node.start_client("{nodes[1].address}", "{COOKIE}")\n{calls}')
    assert '2 :: Int\n["repl"] :: List<String>' in client


@pytest.mark.slow
def test_stubs_declare_the_key_and_the_timeout(tmp_path: Path) -> None:
    done = forking.meshc(["stubs", str(ROOMS), "-o", "out"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stderr
    for stub, keyword in ("__init__", "def"), ("aio/__init__", "async def"):
        text = (tmp_path / f"out/rooms/{stub}.pyi").read_text()
        options = "*, id: str | None=None, timeout: int | timedelta | None=None"
        assert f"    {keyword} add(key: str, number: int, {options}) -> int" in text
        assert f"    {keyword} keys() -> list[int]" in text
        assert "monitor" not in text and "named" not in text


def mesh_program(folder: Path, body: str, **environment: str) -> tuple[int, list[str], str]:
    """Run the project with another `main` to its end."""
    path = shutil.copytree(ROOMS, folder / "client")
    definitions = (ROOMS / "main.mpl").read_text().partition("fn main() do")[0]
    (path / "main.mpl").write_text(f"{definitions}fn main() do\n{body}\nend\n")
    return Program(path, **environment).end()


@pytest.mark.slow
def test_mesh_client_calls_keys_and_cannot_monitor_them(
    rooms: Any, nodes: list[RoomNode], tmp_path: Path
) -> None:
    body = """
      Node.start_client_from_env().unwrap()
      Room.put("mesh", 1)
      println("${Room.add("mesh", 2)} ${Room.add("mesh", 3, timeout: :infinity)}")
      println("${List.contains(Room.keys(), "mesh")}")
      let pid = Room.address("mesh")
      send(pid, 4)
      println("${Process.alive(pid)} ${Room.is("mesh", pid)} ${members().contains(pid)}")
      Room.monitor("mesh", 0)
    """
    environment = {"MESH_CONNECT": nodes[0].address, "MESH_CLUSTER_COOKIE": COOKIE}
    _, lines, errors = mesh_program(tmp_path, body, **environment)
    assert lines == ["2 3", "true", "true true true"]
    assert "a client cannot monitor a key" in errors
    assert rooms.Room.read("mesh") == [1, 2, 3, 4]


@pytest.mark.parametrize(
    ("rest", "environment"), [("Node.start_client_from_env()", {}), ("", {"MESH_CONNECT": "a:1"})]
)
def test_mesh_program_that_may_be_a_client_runs_no_key(
    tmp_path: Path, rest: str, environment: dict[str, str]
) -> None:
    status, _, errors = mesh_program(tmp_path, f'Room.put("early", 1)\n{rest}', **environment)
    assert status == 101 and "Call `Node.start_client_from_env()` or" in errors


@pytest.mark.slow
def test_standalone_server_runs_keys_although_a_cluster_is_configured(tmp_path: Path) -> None:
    body = 'Node.start_from_env().unwrap()\nprintln("${Seat.number(3)}")'
    assert mesh_program(tmp_path, body, MESH_CONNECT="a:1")[:2] == (0, ["3"])


@pytest.mark.slow
def test_call_is_not_repeated_after_a_lost_connection(package: Any, nodes: list[RoomNode]) -> None:
    with closing(Proxy(nodes[0].port)) as proxy, ThreadPoolExecutor() as pool:
        connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE, timeout=PATIENCE)
        name = package.Room.host("lost")
        host = next(node for node in nodes if node.name == name)
        call = pool.submit(package.Room.hold, "lost", 5, 2000, timeout=PATIENCE)
        host.expect("holding 5")
        proxy.disconnect()
        with pytest.raises(CallInDoubt, match="was lost"):
            call.result()
        assert package.Room.read("lost", timeout=PATIENCE) == []
        assert "holding 5" not in host.unseen()


@pytest.mark.slow
def test_rolling_restart_fails_repeats_and_reorders_no_request(package: Any) -> None:
    room, done = package.Room, threading.Event()

    def play(key: str) -> int:
        count = 0
        while not done.wait(0.005):
            room.put(key, count, timeout=PATIENCE)
            assert room.add(key, count + 1, timeout=PATIENCE) == count + 2
            count += 2
        return count

    with reserved_ports(3) as ports, killing_programs(), ThreadPoolExecutor(8) as pool:
        started = [RoomNode(port, ports[: at + 1]) for at, port in enumerate(ports)]
        connect(",".join(node.address for node in started), cookie=COOKIE, timeout=PATIENCE)
        players = {key: pool.submit(play, key) for key in "abcdefgh"}
        try:
            for node in started:
                node.end(signal.SIGTERM)
                RoomNode(node.port, [*ports])
        finally:
            done.set()
        for key, player in players.items():
            count = player.result()
            assert count and room.read(key) == list(range(count))
