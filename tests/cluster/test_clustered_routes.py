"""`HTTP.clustered` on several nodes."""

import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from meshrt.cluster.admin.admin_client import query_status, query_subject
from meshrt.cluster.wire.transport import HIGH_WATER
from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, killing_programs
from tests.support.free_ports import reserved_ports

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "clustered.mpl"


class Worker(Program):
    """A node that runs `programs/clustered.mpl`."""

    def __init__(self, name: str, peers: list[str], directory: Path) -> None:
        # Use a long timeout, because the machine may be slow.
        constants = {"meshrt.durable.continuity.routes._RESPONSE_TIMEOUT": 60.0}
        arguments = name, ",".join(peers), str(directory)
        store = f"sqlite:{directory}/db"
        super().__init__(PROGRAM, *arguments, constants=constants, MESH_STORE=store)
        self.name = name

    def who(self, key: str, text: str = "") -> str:
        """Send a request to the clustered route, and return the response body."""
        self.write(f"who|{key}|{text}")
        return self.match("who (.*)")[1]


@pytest.fixture
def workers(tmp_path: Path) -> Iterator[list[Worker]]:
    """Start three nodes, and wait until each one routes requests to all three."""
    with reserved_ports(3) as ports, killing_programs():
        names = [f"{part}@127.0.0.1:{port}" for part, port in zip("abc", ports, strict=True)]
        found: list[Worker] = []
        for name in names:
            worker = Worker(name, names[: len(found)], tmp_path)
            worker.expect(f"started {name}")
            worker.write("serve||")
            found.append(worker)
        for worker in found:
            met: set[str] = set()
            while len(met) < 3:
                met.add(worker.who(f"n{len(worker.output)}").split(" ")[2].rstrip(":"))
        yield found
    assert not (tmp_path / "db").exists()


def test_clustered_route_handles_text_binary_and_panics(workers: list[Worker]) -> None:
    a, b, _ = workers
    assert a.who("you", "böse {").endswith(": böse {")
    assert b.who("fail") == '{"error":"panic"}'
    b.write("get|fail|")
    b.expect("503")
    event = query_subject("diagnostics", "", 1, b.name, COOKIE, TIMEOUT)["entries"][0]
    assert {"key": "error", "value": "panic: no such name"} in event["metadata"]
    # Each request has its own key, so most of these run on another node.
    for _ in range(10):
        a.write("binary|bytes|")
        assert a.match("binary (.*)")[1] == "200 ff"
        a.write("binary|text|")
        assert a.match(r"binary (\d+) .*")[1] == "400"


def test_idempotency_key_has_the_same_effect_on_each_node(workers: list[Worker]) -> None:
    expected = {
        "k|tea": "200 1",
        "k|coffee": "422 Unprocessable Content",
        "|tea": "400 Bad Request: the header Idempotency-Key is empty",
    }
    for worker in workers * 3:
        for request, response in expected.items():
            worker.write(f"note|{request}")
            assert worker.match("note (.*)")[1] == response


def test_handler_on_another_node_gets_the_request_id_of_the_middleware(
    workers: list[Worker],
) -> None:
    nodes: set[str] = set()
    while len(nodes) < 3:
        workers[0].write("id||")
        node, in_handler, in_middleware = workers[0].match("id (.*)")[1].split()
        assert in_handler == in_middleware
        nodes.add(node)


def test_node_receives_requests_only_while_its_server_listens(tmp_path: Path) -> None:
    with reserved_ports(2) as ports, killing_programs():
        a = Worker(f"a@127.0.0.1:{ports[0]}", [], tmp_path)
        a.expect(f"started {a.name}")
        b = Worker(f"b@127.0.0.1:{ports[1]}", [a.name], tmp_path)
        b.expect(f"started {b.name}")
        assert {a.who("x") for _ in range(20)} == {f"x at {a.name}: "}
        b.write("serve||")
        while a.who("x") != f"x at {b.name}: ":
            pass
        b.write("close||")
        b.expect("closed")
        assert {a.who("x") for _ in range(20)} == {f"x at {a.name}: "}


def block_remote_worker(workers: list[Worker], name: str) -> Worker:
    """Send requests to the first node until one blocks on another node, and return that node."""
    first = workers[0]
    while True:
        first.write(f"who|{name}|{first.name}")
        what, node = first.match("(waiting|who waited) at (.*)").groups()
        if what == "waiting":
            return next(worker for worker in workers if worker.name == node)


def test_request_fails_over_when_its_node_is_killed(workers: list[Worker], tmp_path: Path) -> None:
    lost = block_remote_worker(workers, "wait")
    (tmp_path / "go").touch()
    lost.kill()
    assert workers[0].match("who waited at (.*)")[1] != lost.name


def test_graceful_shutdown_completes_in_flight_requests(
    workers: list[Worker], tmp_path: Path
) -> None:
    stopped = block_remote_worker(workers, "linger")
    stopped.process.terminate()
    (tmp_path / "go").touch()
    assert workers[0].match("who waited at (.*)")[1] == stopped.name


def test_hung_node_does_not_stop_requests_between_the_others(workers: list[Worker]) -> None:
    a, b, hung = workers
    hung.process.send_signal(signal.SIGSTOP)

    def flood() -> int:
        """Send large requests, and return the bytes that are queued for the hung node."""
        a.write("burst|large|500000")
        sessions = query_status(a.name, COOKIE, TIMEOUT).sessions
        return next(each.queued_bytes for each in sessions if each.name == hung.name)

    while flood() <= HIGH_WATER:
        pass
    a.write("burst|small|1")
    for worker in (a, b):
        a.expect(f"small at {worker.name}")
