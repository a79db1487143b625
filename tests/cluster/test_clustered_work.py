"""`@cluster` functions and `Continuity` on real nodes that share a store."""

import json
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from time import monotonic, sleep

import pytest

from tests.cluster.mesh_programs import COOKIE, TIMEOUT, Program, describe_all, killing_programs
from tests.support import forking
from tests.support.conda_forge import Missing
from tests.support.postgres.server import temporary_server
from tests.support.tiers import slow
from tests.web.http_client import Client, port_of, request
from tests.web.websocket_client import Peer

SOURCE = (Path(__file__).parent / "programs" / "work.mpl").read_text()

# With this lease time, a slow machine causes no eviction.
PATIENT = "60000"

# With this one it may, so the tests that use it allow for additional attempts.
HASTY = "1000"
PERSISTENT = SOURCE.replace("@cluster", "@cluster(1000)")
AT_MOST_ONCE = SOURCE.replace("@cluster", "@cluster(1)")


class Worker(Program):
    """A node that runs `programs/work.mpl`."""

    name: str

    def tell(self, verb: str, key: str, text: str = "") -> list[str]:
        """Run a command, and return the fields of its result."""
        self.write(f"{verb}|{key}|{text}")
        return self.match("= (.*)")[1].split("|")

    def await_phase(self, key: str, phase: str) -> list[str]:
        """Wait until the record of `key` has this phase, and return its other fields."""
        until(lambda: self.tell("ask", key)[0] == phase)
        return self.tell("ask", key)[1:]


Start = Callable[..., Worker]


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Start]:
    """Provide a function that starts a node, and returns it when it has joined the store."""
    builds: dict[str, Path] = {}

    def start(
        source: str = SOURCE,
        lease: str = PATIENT,
        constants: dict[str, int] | None = None,
        **environment: str,
    ) -> Worker:
        if source not in builds:
            builds[source] = tmp_path / f"work{len(builds)}.mpl"
            builds[source].write_text(source)
        environment.setdefault("MESH_STORE", f"sqlite:{tmp_path}/store.db")
        environment["MESH_LEASE_MS"] = lease
        worker = Worker(builds[source], str(tmp_path), constants=constants, **environment)
        worker.name = worker.match("started (.*)")[1]
        until(lambda: worker.tell("ask", "nothing") == ["error", "unknown key"])
        return worker

    with killing_programs():
        yield start


def until(condition: Callable[[], object]) -> None:
    deadline = monotonic() + TIMEOUT
    while not condition():
        assert monotonic() < deadline, describe_all()
        sleep(0.02)


def runs(payload: str, *workers: Worker) -> int:
    """Return the number of attempts with this payload that have begun."""
    return sum(worker.output.count(f"begin {payload}") for worker in workers)


@pytest.mark.slow
def test_finished_work_is_not_repeated_by_new_or_restarted_nodes(start: Start) -> None:
    a = start()
    outcome, attempt, _ = a.tell("do", "photo", "cat")
    assert outcome == "accepted"
    assert a.await_phase("photo", "completed") == [attempt, a.name, ""]
    b = start()
    assert b.tell("do", "photo", "cat")[:2] == ["duplicate", attempt]
    assert b.tell("do", "photo", "dog")[0] == "conflict"
    assert b.tell("done", "photo", attempt) == ["error", "stale attempt"]
    for worker in (a, b):
        worker.end(signal.SIGTERM)
    c = start()
    assert c.tell("do", "photo", "cat")[:2] == ["duplicate", attempt]
    assert (runs("cat", a, b, c), runs("dog", a, b, c)) == (1, 0)


@pytest.mark.slow
def test_failed_work_is_not_retried_but_can_be_submitted_again(start: Start) -> None:
    a = start()
    for payload, text in (("panic", "too small"), ("err", "too large")):
        assert a.tell("do", "photo", payload)[0] == "accepted"
        attempt, _, error = a.await_phase("photo", "rejected")
        assert attempt.startswith("1/") and error.startswith("panic: ") and text in error
        a.error(text)
    assert a.tell("do", "k" * 513) == ["error", "the key has 513 bytes, but the limit is 512"]
    assert a.tell("do", "photo", "x" * 1_000_001)[1].startswith("the payload has 1000001 bytes")
    assert a.tell("do", "k" * 512, "x" * 1_000_000)[0] == "accepted"
    a.await_phase("k" * 512, "completed")


@pytest.mark.slow
def test_work_runs_where_it_is_defined_and_outlives_the_owner_of_its_record(
    start: Start, tmp_path: Path
) -> None:
    old = start(SOURCE.replace("@cluster ", ""))
    assert old.tell("do", "photo", "wait") == ["error", "no node defines resize"]
    new = start()
    until(lambda: old.tell("do", "photo", "wait")[0] == "accepted")
    new.expect("begin wait")
    _, attempt, owner = new.tell("do", "photo", "wait")
    old.end(signal.SIGTERM)
    assert (owner, new.tell("do", "photo", "wait")[2]) == (old.name, new.name)
    (tmp_path / "go").touch()
    assert new.await_phase("photo", "completed") == [attempt, new.name, ""]


@pytest.mark.slow
def test_rolling_restart_drops_no_accepted_work(start: Start, tmp_path: Path) -> None:
    running = start()
    assert running.tell("do", "photo", "wait")[0] == "accepted"
    running.expect("begin wait")
    # Two lost attempts would reject the work. No node is left when the second one stops.
    second = start()
    running.end(signal.SIGTERM)
    second.expect("begin wait")
    second.end(signal.SIGTERM)
    third = start()
    third.expect("begin wait")
    (tmp_path / "go").touch()
    assert third.await_phase("photo", "completed")[0].startswith("3/")


@pytest.mark.parametrize("how", ["signal", *slow("call")])
@pytest.mark.slow
def test_shutdown_waits_for_work_that_runs_at_most_once(
    start: Start, tmp_path: Path, how: str
) -> None:
    a = start(AT_MOST_ONCE, MESH_WORKFLOW_DRAIN_MS="600000")
    attempt = a.tell("do", "photo", "wait")[1]
    a.expect("begin wait")
    b = start(AT_MOST_ONCE)
    if how == "signal":
        a.process.terminate()
    else:
        a.write("stop||")
    # The node hands over its records while it waits.
    until(lambda: b.tell("do", "photo", "wait")[2:] == [b.name])
    (tmp_path / "go").touch()
    until(lambda: b.tell("ask", "photo")[0] != "submitted")
    assert b.tell("ask", "photo") == ["completed", attempt, a.name, ""]


@pytest.mark.slow
def test_work_that_outlasts_the_drain_time_is_rejected_and_logged(start: Start) -> None:
    a = start(AT_MOST_ONCE, MESH_WORKFLOW_DRAIN_MS="0")
    attempt = a.tell("do", "photo", "wait")[1]
    a.expect("begin wait")
    assert "`photo` was rejected: it did not finish within 0 ms" in a.end(signal.SIGTERM)[2]
    # The outcome is a stored cast, which the next node may have to deliver.
    outcome = start(AT_MOST_ONCE).await_phase("photo", "rejected")
    assert outcome == [attempt, a.name, "exit: shutdown"]


@pytest.mark.slow
def test_key_is_released_if_its_submitter_fails(start: Start) -> None:
    a = start()
    outcome, kept, _ = a.tell("spawn", "handed over", "return")
    assert outcome == "accepted"
    failed = {"actor": a.tell("spawn", "actor", "panic")[1]}
    a.write("serve||")
    socket_port, port = port_of(a), port_of(a)
    accepted = r"= accepted\|(.*)\|.*"
    with Client(port) as client, Peer(socket_port) as peer:
        assert client.request("/later", body=b"earlier request").status == 202
        earlier = a.match(accepted)[1]
        assert client.request("/", body=b"handler").status == 500
        failed["handler"] = a.match(accepted)[1]
        client.send(request("/stream", body=b"stream"))
        failed["stream"] = a.match(accepted)[1]
        client.read_to_end()
        peer.send_text("socket")
        failed["socket"] = a.match(accepted)[1]
        peer.wait_for_close()
    for key, stale in failed.items():
        assert a.await_phase(key, "rejected")[2].startswith("panic: ")
        assert a.tell("done", key, stale) == ["error", "stale attempt"]
        outcome, attempt, _ = a.tell("take", key, "hash")
        assert outcome == "accepted"
        assert a.tell("safe", key, stale) == ["error", "stale attempt"]
        assert a.tell("safe", key, attempt)[0] == "submitted"
        assert a.tell("done", key, attempt) == ["completed", attempt, a.name, ""]
    assert a.tell("take", "handed over", "hash")[:2] == ["duplicate", kept]
    assert a.tell("done", "handed over", kept)[0] == "completed"
    assert a.tell("done", "earlier request", earlier)[0] == "completed"


@pytest.mark.slow
def test_finished_record_is_deleted_after_the_retention_time(start: Start) -> None:
    a = start(constants={"meshrt.durable.continuity.entity.RETENTION": 1})
    for _ in range(2):
        assert a.tell("do", "photo", "cat")[0] == "accepted"
        a.expect("begin cat")
        assert a.await_phase("photo", "error") == ["unknown key"]


@pytest.fixture(params=[*slow("sqlite"), pytest.param("postgres", marks=pytest.mark.external)])
def store(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[str]:
    """Provide the value of `MESH_STORE` for each kind of store."""
    if request.param == "sqlite":
        yield f"sqlite:{tmp_path}/store.db"
        return
    pytest.importorskip("psycopg")
    try:
        with temporary_server() as server:
            yield server.url
    except Missing as reason:
        pytest.skip(f"no PostgreSQL: {reason}")


def test_work_fails_over_and_keys_are_released_after_sigkill(
    store: str, start: Start, tmp_path: Path
) -> None:
    a = start(PERSISTENT, HASTY, MESH_STORE=store)
    until(lambda: a.tell("do", "photo", "wait")[0] != "error")
    until(lambda: a.tell("take", "order", "hash")[0] != "error")
    a.expect("begin wait")
    a.kill()
    b = start(PERSISTENT, HASTY, MESH_STORE=store)
    b.expect("begin wait")
    (tmp_path / "go").touch()
    assert b.await_phase("photo", "completed")[1] == b.name
    until(lambda: b.tell("take", "order", "hash")[0] == "accepted")


def cluster(*arguments: str) -> subprocess.CompletedProcess[str]:
    """Run `meshc cluster`."""
    return forking.run(
        [sys.executable, "-m", "meshc", "cluster", *arguments, "--cookie", COOKIE],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.mark.slow
def test_continuity_and_diagnostics_commands_show_records(start: Start) -> None:
    node = start()
    assert cluster("continuity", node.name).stdout.splitlines() == [
        f"target: {node.name}",
        "total_records: 0",
        "truncated: false",
        "records: (none)",
    ]
    assert cluster("diagnostics", node.name).stdout.endswith("\nentries: (none)\n")
    _, attempt, _ = node.tell("do", "photo\x1b", "7")
    node.tell("do", "second", "7")
    node.await_phase("photo\x1b", "completed")
    node.await_phase("second", "completed")
    lines = cluster("continuity", node.name, "--limit", "1").stdout.splitlines()
    assert lines[1:3] == ["total_records: 2", "truncated: true"]
    assert len(lines) == 4 and lines[3].startswith("- request_key=photo")
    one = json.loads(cluster("continuity", node.name, "photo\x1b", "--json").stdout)
    assert one["target"] == one["record"]["owner_node"] == node.name
    assert one["record"]["attempt_id"] == attempt
    assert one["record"]["replication_health"] == "local_only"
    text = cluster("continuity", node.name, "photo\x1b").stdout
    assert "\ndeclared_handler_runtime_name: resize\n" in text and "\x1b" not in text
    found = json.loads(cluster("diagnostics", node.name, "--json").stdout)
    assert found["total_entries"] == len(found["entries"]) == 6
    transitions = [
        each["transition"] for each in found["entries"] if each["request_key"] == "second"
    ]
    assert transitions == ["completed", "started", "submitted"]
    assert f"    attempt_id: {attempt}\n" in cluster("diagnostics", node.name).stdout
    missing = cluster("continuity", node.name, "nothing")
    assert (missing.returncode, missing.stdout) == (1, "")
    assert missing.stderr == f"meshc cluster: {node.name} has no record of nothing\n"
    for wrong in (("diagnostics", node.name, "x"), ("continuity", node.name, "x", "--limit", "1")):
        assert cluster(*wrong).returncode == 2
