"""One program with timers, leases, queues, streams and views, and an operator who repairs it."""

import json
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from tests.cluster.mesh_programs import describe_all
from tests.cluster.store_cluster import Application, Node, Store, StoreCluster, wait_until
from tests.store import stores
from tests.workflows.cluster import PATIENCE

PROJECT = Path(__file__).with_name("depot")

# The seconds of the timer and of the sleep. They must outlast the stop of the nodes.
_DELAY = 30

# The runs, by their kinds, and the results that they must have.
_RESULTS = {
    "sleep": ("sleep0", "Ok(slept)"),
    "signal": ("signal0", "Ok(Some(true))"),
    "queue": ("queue0 queue1 queue2", "Ok(metered)"),
    "fault": ("fault0", "Ok(repaired)"),
}


class Depot(StoreCluster):
    """The nodes of the depot."""

    APPLICATION = Application(PROJECT, {"old": {}})

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        settings = {"REPAIRED": str(folder / "repaired"), "DELAY_MS": str(1000 * _DELAY)}
        super().__init__(resources, folder, store, lease, environment | settings)
        (folder / "history").touch()

    def _has_joined(self, node: Node) -> bool:
        return node.ask("count", "probe", timeout=PATIENCE) == "0"

    def meshc(self, command: str, *arguments: object) -> str:
        """Run a command on the store, assert that it succeeds, and return its output."""
        result = stores.Store(self.url).meshc(*command.split(), *arguments)
        assert not result.returncode, f"meshc {command}: {result.stdout}{result.stderr}"
        return result.stdout

    def report(self, command: str) -> Any:
        """Return the JSON output of a command."""
        return json.loads(self.meshc(command, "--json"))

    def statuses(self) -> dict[str, str]:
        """Return the status of each run."""
        return {run["id"]: run["status"] for run in self.report("workflows list")["runs"]}


def begin(depot: Depot) -> int:
    """Leave work of every kind unfinished. Return the last fencing token."""
    first, second, third = depot.grow(3)
    assert [node.ask("add", "paid", "once") for node in depot.nodes] == ["1"] * 3
    tokens = [int(node.ask("token")) for node in depot.nodes]
    assert tokens == sorted(set(tokens)), tokens
    first.ask("start", "queue0", "queue")
    assert second.ask("await", "queue0") == "Ok(metered)"
    for id_ in ("queue1", "queue2", "signal0", "signal1", "fault0"):
        second.ask("start", id_, id_[:-1])
    for key in ("retried", "discarded"):
        third.ask("audit", key)
    third.ask("add", "deleted", "once")
    assert first.ask("stock") == "deleted=1 paid=1 queue=1"
    wait_until(lambda: len(depot.report("entities failed")["messages"]) == 2, "two casts fail")
    first.ask("plan", "timed")
    first.ask("start", "sleep0", "sleep")
    wait_until(lambda: is_in_flight(depot), "all runs wait", pause=0.2)
    return tokens[-1]


def is_in_flight(depot: Depot) -> bool:
    """Return whether the store has the runs as `begin` leaves them."""
    expected = dict.fromkeys(("sleep0", "signal0", "signal1"), "waiting")
    expected |= {"queue0": "completed", "queue1": "queued", "queue2": "queued", "fault0": "blocked"}
    return depot.statuses() == expected


def finish(depot: Depot, token: int) -> None:
    """Repair and complete the work of `begin`, and assert that each part takes effect once."""
    depot.grow(3)
    first, second, third = depot.nodes
    assert first.ask("add", "paid", "once") == "1"
    assert int(second.ask("token")) > token

    assert "Main.Shelf" in depot.meshc("entities list")
    assert "paid" in depot.meshc("entities list Main.Shelf")
    assert "not repaired yet" in depot.meshc("entities show Main.Shelf retried")
    depot.meshc("entities discard Main.Shelf discarded --yes")
    depot.meshc("entities delete Main.Shelf deleted --yes")
    depot.meshc("entities upgrade Main.Shelf --all")
    (depot.folder / "repaired").touch()
    depot.meshc("entities retry --all")

    assert "receive approval" in depot.meshc("workflows show job signal0")
    assert [queue["depth"] for queue in depot.report("workflows queues")["queues"]] == [2]
    depot.meshc("workflows check", PROJECT)
    depot.meshc("workflows pause metered")
    depot.meshc("workflows limit metered --rate 100")
    depot.meshc("workflows signal job signal0 approval true")
    depot.meshc("workflows cancel job signal1")
    depot.meshc("workflows resume --status blocked --yes")
    assert depot.statuses()["queue1"] == "queued"
    depot.meshc("workflows unpause metered")

    for ids, result in _RESULTS.values():
        for id_ in ids.split():
            assert third.ask("await", id_, timeout=PATIENCE) == result, id_
            assert first.ask("events", id_) == "Emitted(1) Emitted(2) Emitted(3) Emitted(4)", id_
    assert third.ask("await", "signal1") == "Err(Cancelled)"
    for key in ("timed", "retried"):
        wait_until(lambda key=key: first.ask("count", key) != "0", f"{key} has run", pause=0.2)
    stock = "fault=1 paid=1 queue=3 retried=1000 signal=1 sleep=1 timed=100"
    assert second.ask("stock") == stock, second.ask("stock")
    assert not depot.report("entities failed")["messages"]
    depot.meshc("entities views")
    assert stores.Store(depot.url).verify(PROJECT)["findings"] == []
    assert not depot.crashes(), describe_all()


def move(old: Depot, new: Depot) -> str:
    """Stop the nodes of `old`, and move its store to `new`. Return a line for the report."""
    for node in old.nodes:
        node.drain()
    assert is_in_flight(old), old.statuses()
    export = old.folder / "export"
    began = time.monotonic()
    old.meshc("store export", export)
    new.meshc("store import", export)
    seconds = time.monotonic() - began
    assert new.meshc("store export") == export.read_text(), "the exports differ"
    return f"{len(export.read_text().splitlines()) - 2} rows moved in {seconds:.1f} s"
