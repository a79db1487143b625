"""Runs whose arguments, signals and results have megabytes, beside small calls and a kill."""

import json
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from statistics import median

from meshrt.system.os_processes import usage_of
from tests.cluster.store_cluster import Application, Node, StoreCluster, wait_until
from tests.workflows.archive import probes
from tests.workflows.cluster import PATIENCE


class Archive(StoreCluster):
    """The nodes that run `archive/main.mpl`."""

    APPLICATION = Application(Path(__file__).with_name("archive"), {"old": {}})

    def _has_joined(self, node: Node) -> bool:
        return node.ask("report", "member") != "0"

    def count_runs(self, state: str) -> int:
        """Return the number of runs in a stored state."""
        query = f"SELECT count(*) FROM _mesh_store_runs WHERE state = '{state}'"
        return int(self.rows(query)[0][0] or 0)


def _latencies(node: Node, stop_file: Path, action: Callable[[], object]) -> str:
    """Call entities during `action`, and describe the durations. Each call must succeed."""
    calls = node.send("call", stop_file, timeout=PATIENCE)
    action()
    stop_file.touch()
    durations = json.loads(calls())
    return f"{len(durations)} calls, median {median(durations):.0f} ms, max {max(durations)} ms"


def _expected(id_: str, size: int) -> str:
    attachment = probes.document(f"{id_} attachment", size)
    return probes.digest(probes.splice(probes.mirror(probes.document(id_, size)), attachment))


def through_a_kill(archive: Archive, runs: int, size: int) -> str:
    """Start all runs at once on two nodes, and kill one while they receive signals and finish."""
    (archive.folder / "history").touch()
    survivor, victim = archive.grow(2, MESH_STORE=archive.url)
    archive.settle()
    member = survivor.ask("report", "member")
    ids = [f"run-{number}" for number in range(runs)]
    results: list[str] = []

    def send_all(verb: str, nodes: Sequence[Node], *words: object) -> list[Callable[[], str]]:
        return [
            nodes[number % len(nodes)].send(verb, id_, *words, timeout=PATIENCE)
            for number, id_ in enumerate(ids)
        ]

    def start() -> None:
        assert [answer() for answer in send_all("start", archive.nodes, size)] == ids
        wait_until(lambda: archive.count_runs("waiting") == runs, "all runs wait", PATIENCE, 0.2)

    def finish() -> None:
        signals = send_all("signal", [survivor], size)
        signals[0]()
        victim.kill()
        assert [answer() for answer in signals[1:]] == ids[1:]
        results.extend(answer() for answer in send_all("await", [survivor]))

    idle = _latencies(survivor, archive.folder / "idle", lambda: time.sleep(1))
    busy = _latencies(survivor, archive.folder / "started", start)
    failing = _latencies(survivor, archive.folder / "finished", finish)
    assert results == [_expected(id_, size) for id_ in ids]
    assert survivor.ask("report", "member") == member, "the survivor was evicted"
    assert not any("evicted" in line for line in victim.errors), (
        "a node was evicted before the kill"
    )
    # The arguments, the signal, the results of two steps and the result of the run.
    ((stored,),) = archive.rows("SELECT sum(length(data)) FROM _mesh_store_journal")
    assert int(stored or 0) < 5.1 * runs * size, f"the journals have {stored} bytes"
    assert not archive.crashes(), archive.crashes()
    memory = usage_of(survivor.process.pid).memory >> 20
    return (
        f"{runs} runs with values of {size / 1e6:g} MB have exact results, and no live node was "
        f"evicted. Idle: {idle}. During the starts: {busy}. During the signals, the kill and the "
        f"results: {failing}. The survivor has {memory} MB"
    )
