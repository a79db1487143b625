"""A node and a client that pretend to be a later release work with those of this release."""

import signal
import threading
from collections.abc import Iterator
from contextlib import chdir, contextmanager, nullcontext
from itertools import count
from pathlib import Path
from typing import Any, Final
from unittest.mock import patch

import pytest

import meshc.importer
from meshrt.cluster.admin.admin_client import query_subject
from meshrt.python import connect, disconnect
from tests.clients.bank_nodes import COOKIE
from tests.cluster.mesh_programs import Program, killing_programs
from tests.cluster.store_cluster import wait_until
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.support.python_host import python_host
from tests.upgrade.newer_release import COMMAND, pretending

pytestmark = pytest.mark.slow

PROJECT: Final = Path(__file__).with_name("newer_peer")
PATIENCE: Final = 60_000

_keys = count(1000)


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(PROJECT)


@pytest.fixture(autouse=True)
def _disconnect() -> Iterator[None]:
    yield
    disconnect()


class Node(Program):
    """A running node on `port`, which joins the node on `peer`."""

    def __init__(self, folder: Path, port: int, peer: int) -> None:
        self.address = f"127.0.0.1:{port}"
        self.name = f"n{port}@{self.address}"
        super().__init__(
            PROJECT,
            MESH_NODE_NAME=self.name,
            MESH_PEERS=f"n{peer}@127.0.0.1:{peer}",
            MESH_CLUSTER_COOKIE=COOKIE,
            MESH_STORE=f"sqlite:{folder}/store.db",
            MESH_CORES="1",
        )
        self.match("ready .*")


def start_newer(folder: Path, port: int, peer: int) -> Node:
    with patch.object(forking, "meshc_with", return_value=COMMAND), chdir(forking.ROOT):
        return Node(folder, port, peer)


@contextmanager
def limited(watch: Any) -> Iterator[Any]:
    """Subscribe, and close the watch after a while, so that a test cannot hang."""
    timer = threading.Timer(PATIENCE / 1000, watch.close)
    timer.start()
    try:
        with watch:
            yield watch
    finally:
        timer.cancel()


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Node]]:
    """A node of each release. Neither may lose its connection to the other."""
    folder = tmp_path_factory.mktemp("store")
    with reserved_ports(2) as (first, second), killing_programs():
        started = {
            "this": Node(folder, first, first),
            "newer": start_newer(folder, second, first),
        }
        yield started
        for node in started.values():
            assert_no_complaints(node)


def assert_no_complaints(node: Node) -> None:
    words = "protocol error", "malformed", "lost", "dropped", "Traceback"
    assert [line for line in node.errors if any(word in line for word in words)] == []


def assert_extended(node: Node, *names: str) -> None:
    """Check that the test has made the newer node send each of these with a further field."""
    for name in names:
        wait_until(lambda name=name: f"extended {name}" in node.output, f"{name} is extended")


def key_on(service: Any, node: Node) -> int:
    """Return an unused key that runs on `node`."""
    return wait_until(
        lambda: service.host(key := next(_keys)) == node.name and key, f"{node.name} has a key"
    )


def test_processes_work_in_both_directions(nodes: dict[str, Node]) -> None:
    for node, peer in (nodes.values(), reversed(nodes.values())):
        node.write(f"processes {peer.name}")
        for line in "called Ok(7)", "asked 4950", "registered 0", "heard 7", "down enough":
            node.expect(line)
        node.match(r"members Ok\([12]\)")
    assert_extended(
        nodes["newer"],
        *("Call", "CallReply", "Spawn", "SendMany", "Monitor", "MonitorExit", "WireReason"),
        *("Entry", "ask", "publication", "group members", "term -9", "term -13"),
    )


@pytest.mark.parametrize(("gateway", "owner"), [("this", "newer"), ("newer", "this")])
@pytest.mark.parametrize("name", ["Tally", "Account"])
def test_keys_entities_and_their_watches_work_in_both_directions(
    nodes: dict[str, Node], package: Any, name: str, gateway: str, owner: str
) -> None:
    connect(nodes[gateway].address, cookie=COOKIE, timeout=PATIENCE)
    service = getattr(package, name)
    key = key_on(service, nodes[owner])
    assert [service.add(key, 2, id="once") for _ in range(2)] == [2, 2]
    with limited(service.total(key)) as watch:
        assert next(watch) == 2
        assert service.add(key, 3) == next(watch) == 5
    if name == "Tally":
        nodes[gateway].write(f"kill {key}")
        nodes[gateway].expect("down enough")
    expected = {
        ("Tally", "newer"): ("poll of a key", "operation invoke_with_options", "operation exit"),
        ("Tally", "this"): ("term -14",),
        ("Account", "newer"): ("poll of an entity", "entity Request"),
        ("Account", "this"): ("entity Reply",),
    }
    assert_extended(nodes["newer"], *expected[name, gateway])


@pytest.mark.parametrize("gateway", ["this", "newer"])
def test_client_works_with_a_node_of_the_other_release(
    nodes: dict[str, Node], package: Any, gateway: str
) -> None:
    sent: set[str] = set()
    node, grant, key = nodes[gateway], package.grant, next(_keys)
    with pretending(sent.add) if gateway == "this" else nullcontext():
        connect(node.address, cookie=COOKIE, timeout=PATIENCE)
        for service in package.Tally, package.Account:
            assert service.add(key, 4) == service.total(key).get() == 4
            with limited(service.total(key)) as watch:
                assert next(watch) == 4
                assert service.add(key, 1) == next(watch) == 5
        assert key in [*package.Tally.keys()]

        (other,) = {*nodes.values()} - {node}
        ledger = package.Ledger.named(f"ledger of {other.name}")
        ledger.add(3)
        assert ledger.total() == 3

        grant.start(f"{gateway} cancels", 1).cancel()
        run = grant.start(gateway, 7, tags={"gateway": gateway})
        assert [listed.handle for listed in grant.runs(tags={"gateway": gateway})] == [run]
        assert grant.count(tags={"gateway": gateway}) == 1
        run.signal(package.approval(), True)
        assert run.result(PATIENCE) == 7
        assert len([*run.read(package.progress())]) == 1
        grant.schedule(gateway, 1, cron="0 0 29 2 *")
        assert [info.name for info in grant.schedules("", 10)] == [gateway]
        grant.unschedule(gateway)

        assert query_subject("clients", "", 10, node.name, COOKIE, PATIENCE / 1000)["total"] >= 1
        disconnect()
    if gateway == "this":
        assert {"service.call", "entity.call", "watch.next", "workflow.change", "Call"} <= sent
    else:
        assert_extended(node, "reply to workflow.list", "reply to workflow.stream", "ClientEvent")
        assert_extended(node, "delivery")


def test_keys_keep_their_states_while_they_move_to_a_newer_node_and_back(
    package: Any, tmp_path: Path
) -> None:
    tally, keys = package.Tally, range(40)
    with reserved_ports(2) as (first, second):
        node = Node(tmp_path, first, first)
        connect(node.address, cookie=COOKIE, timeout=PATIENCE)
        for key in keys:
            tally.add(key, key, id="first")
        newer = start_newer(tmp_path, second, first)
        wait_until(lambda: newer.name in map(tally.host, keys), "a key has moved")
        assert [tally.add(key, 1) for key in keys] == [key + 1 for key in keys]
        assert newer.end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
        assert [tally.add(key, 1) for key in keys] == [key + 2 for key in keys]
        assert_extended(newer, "ShardView", "ShardMember", "ShardKeys", "Goodbye")
        assert_no_complaints(node)
