"""`@cluster` functions, clustered routes and `Continuity` on three nodes."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from itertools import count
from pathlib import Path
from typing import Any

import pytest

from tests.cluster.mesh_programs import COOKIE, Program, killing_programs, reserved_ports
from tests.support import forking

PROGRAM = Path(__file__).parent / "programs" / "clustered.mpl"


class Worker(Program):
    """A node that runs `programs/clustered.mpl`."""

    def __init__(self, name: str, peers: list[str], directory: Path) -> None:
        # Use a long timeout, because the machine may be slow.
        environment = {"MESH_CLUSTER_ANSWER_MS": "60000"}
        super().__init__(PROGRAM, name, ",".join(peers), str(directory), **environment)
        self.name = name

    def tell(self, verb: str, key: str = "", text: str = "") -> list[str]:
        """Run a command, and return the words of the line that it prints."""
        self.write(f"{verb}|{key}|{text}")
        return self.match(r"(accepted|duplicate|conflict|error:|submitted|completed|rejected) .*")[
            0
        ].split(" ")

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


def submit_elsewhere(worker: Worker, payload: str) -> tuple[str, str]:
    """Submit work until it is placed on another node. Return the key and that node's name."""
    for number in range(1000):
        outcome, _, executor = worker.tell("do", f"key {number}", payload)
        assert outcome == "accepted"
        if executor != worker.name:
            return f"key {number}", executor
    raise AssertionError("all work was placed on one node")


def until(find: Callable[[], Any], wanted: object) -> None:
    """Poll `find` until it returns `wanted`."""
    while (found := find()) != wanted:
        assert found in ("submitted", "error:"), found


def test_clustered_route_handles_text_binary_and_panics(workers: list[Worker]) -> None:
    a, b, _ = workers
    assert a.who("you", "böse {").endswith(": böse {")
    assert b.who("fail") == '{"error":"panic"}'
    b.write("get|fail|")
    b.expect("503")
    # Each request has its own key, so most of these run on another node.
    for _ in range(10):
        a.write("binary|bytes|")
        assert a.match("binary (.*)")[1] == "200 ff"
        a.write("binary|text|")
        assert a.match(r"binary (\d+) .*")[1] == "400"


@pytest.mark.slow
def test_node_receives_requests_only_while_its_server_listens(tmp_path: Path) -> None:
    with reserved_ports(2) as ports, killing_programs():
        a = Worker(f"a@127.0.0.1:{ports[0]}", [], tmp_path)
        a.expect(f"started {a.name}")
        b = Worker(f"b@127.0.0.1:{ports[1]}", [a.name], tmp_path)
        b.expect(f"started {b.name}")
        # Once work is placed on `b`, `a` knows which functions `b` offers.
        keys = map(str, count())
        while a.tell("do", next(keys), "7")[2] != b.name:
            pass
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


def test_work_with_the_same_key_runs_once(workers: list[Worker]) -> None:
    a, b, c = workers
    outcome, attempt, executor = a.tell("do", "photo", "7")
    assert outcome == "accepted"
    (done,) = [worker for worker in workers if worker.name == executor]
    done.expect("resizing 7")
    assert b.tell("do", "photo", "7") == ["duplicate", attempt, executor]
    assert c.tell("do", "photo", "8")[0] == "conflict"
    until(lambda: c.tell("ask", "photo")[0], "completed")
    assert c.tell("ask", "photo")[:4] == ["completed", attempt, executor, "mirrored"]
    # Failed work can be resubmitted.
    assert a.tell("do", "small", "fail")[0] == "accepted"
    until(lambda: b.tell("ask", "small")[0], "rejected")
    assert " ".join(b.tell("ask", "small")[4:]) == "panic: too small"
    assert b.tell("do", "small", "fail")[0] == "accepted"
    assert not [line for worker in workers for line in worker.unseen() if line == "resizing 8"]


def cluster(*arguments: str) -> subprocess.CompletedProcess[str]:
    """Run `meshc cluster`."""
    return forking.run(
        [sys.executable, "-m", "meshc", "cluster", *arguments, "--cookie", COOKIE],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_continuity_and_diagnostics_commands_show_records(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,), killing_programs():
        node = Worker(f"a@127.0.0.1:{port}", [], tmp_path)
        node.expect(f"started {node.name}")
        assert cluster("continuity", node.name).stdout.splitlines() == [
            f"target: {node.name}",
            "total_records: 0",
            "truncated: false",
            "records: (none)",
        ]
        _, attempt, _ = node.tell("do", "photo\x1b", "7")
        node.tell("do", "second", "7")
        until(lambda: node.tell("ask", "photo\x1b")[0], "completed")
        until(lambda: node.tell("ask", "second")[0], "completed")
        lines = cluster("continuity", node.name, "--limit", "1").stdout.splitlines()
        assert lines[1:3] == ["total_records: 2", "truncated: true"]
        assert len(lines) == 4 and lines[3].startswith("- request_key=")
        one = json.loads(cluster("continuity", node.name, "photo\x1b", "--json").stdout)
        assert one["target"] == node.name
        assert one["record"]["attempt_id"] == attempt
        assert one["record"]["replica_status"] == "degraded_continuing"
        text = cluster("continuity", node.name, "photo\x1b").stdout
        assert "\ndeclared_handler_runtime_name: resize\n" in text and "\x1b" not in text
        found = json.loads(cluster("diagnostics", node.name, "--json").stdout)
        assert found["total_entries"] == len(found["entries"]) == 4
        assert {entry["transition"] for entry in found["entries"]} == {"submitted", "completed"}
        assert f"    attempt_id: {attempt}\n" in cluster("diagnostics", node.name).stdout
        missing = cluster("continuity", node.name, "nothing")
        assert (missing.returncode, missing.stdout) == (1, "")
        assert missing.stderr == f"meshc cluster: {node.name} has no record of nothing\n"
        for wrong in (
            ("diagnostics", node.name, "x"),
            ("continuity", node.name, "x", "--limit", "1"),
        ):
            assert cluster(*wrong).returncode == 2


def test_work_fails_over_when_its_node_is_killed(workers: list[Worker], tmp_path: Path) -> None:
    first = workers[0]
    key, executor = submit_elsewhere(first, "wait")
    (lost,) = [worker for worker in workers if worker.name == executor]
    (left,) = [worker for worker in workers if worker not in (first, lost)]
    lost.expect("resizing wait")
    (tmp_path / "go").touch()
    lost.kill()
    for worker in (first, left):
        until(lambda worker=worker: worker.tell("ask", key)[0], "completed")  # type: ignore[misc]
        assert worker.tell("ask", key)[2] in (first.name, left.name)


def test_work_fails_over_when_its_node_shuts_down(workers: list[Worker]) -> None:
    first = workers[0]
    key, executor = submit_elsewhere(first, "wait")
    (stopped,) = [worker for worker in workers if worker.name == executor]
    stopped.expect("resizing wait")
    stopped.process.terminate()
    while (record := first.tell("ask", key))[0] == "error:" or record[2] == executor:
        assert record[0] != "rejected"
    assert record[0] == "submitted"


def test_manually_completed_work_can_be_reclaimed_after_node_loss(workers: list[Worker]) -> None:
    a, b, c = workers
    outcome, attempt, executor = c.tell("take", "order", "x")
    assert (outcome, executor) == ("accepted", c.name)
    assert b.tell("take", "order", "x") == ["duplicate", attempt, c.name]
    assert b.tell("safe", "order", attempt)[0] == "submitted"
    assert a.tell("done", "order", "1/nobody") == ["error:", "stale", "attempt"]
    c.kill()
    # The owner is lost, so another node may claim the work. The first attempt is then stale.
    while (taken := b.tell("take", "order", "x"))[0] == "duplicate":
        pass
    assert (taken[0], taken[2]) == ("accepted", b.name)
    assert a.tell("done", "order", attempt) == ["error:", "stale", "attempt"]
    assert a.tell("done", "order", taken[1])[:2] == ["completed", taken[1]]
    assert a.tell("take", "order", "x")[0] == "duplicate"
