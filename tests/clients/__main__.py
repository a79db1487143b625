"""Long acceptance run of clients: real web servers and nodes, with the default timings.

Usage: ./scripts/check clients [--store NAME] [--only NAME,NAME] [--rounds N] [--scale X]

A violated guarantee fails the run, which then prints the path of a folder with its history and the
logs of its nodes. A delay above its limit is only marked, because the limits apply to an idle
machine.

The scenarios run on both stores:

* Web servers. FastAPI under uvicorn and Django under `gunicorn --preload` have three workers each,
  and reach three nodes through a TCP proxy. Under load, workers are reloaded, suspended and killed,
  and replies are lost. The members and the epochs of the shards must stay the same. Then the node
  with the most clients is killed, suspended and stopped, and the whole cluster is restarted. Each
  call has no `id:`, and appends a unique token to an entity. No call may fail, and each token must
  appear once, at the position that its call has returned. A last scenario removes the
  deduplication, and requires this check to fail.
* Crowds. One of 200 clients never reads, while it requests large replies and subscribes to a busy
  group. Up to 1,000 clients stay idle, or reconnect at once from one address.
* Memory. One token sends large values, requests large replies, cancels, or stops in the middle of a
  message, on up to 200 connections. The node may grow by 512 MB, and no call of another caller may
  fail.
* Tokens. A client with a narrow token sends 100,000 mutated requests to a checked build. None may
  crash a process, reach forbidden code or disturb another client.
"""

import random
import sys
import tempfile
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from meshrt.cluster.wire import statuses
from meshrt.durable.entities.definition import CALL_TIMEOUT
from tests.clients import crowds, memory_attacks, token_fuzzer, web_faults
from tests.clients.journal_cluster import JournalCluster
from tests.clients.web_load import WebLoad
from tests.cluster.acceptance import beside_limit, run_command, running, say
from tests.support.postgres.server import temporary_server

# A longer call would have failed with the default timeout.
_TIMEOUT = CALL_TIMEOUT / 1000

# Each fault, with the limit in seconds for the longest call of an undisturbed worker.
_FAULTS: dict[str, tuple[web_faults.Fault, float]] = {
    "no-fault": (web_faults.no_fault, 1),
    "reload-workers": (web_faults.reload_workers, 1),
    "suspend-workers": (web_faults.suspend_workers, 1),
    "kill-workers": (web_faults.kill_workers, 1),
    "lose-replies": (web_faults.lose_replies, 1),
    "kill-node": (web_faults.kill_node, 2),
    "suspend-node": (web_faults.suspend_node, _TIMEOUT),
    "terminate-node": (web_faults.terminate_node, 1),
    "kill-cluster": (web_faults.kill_cluster, _TIMEOUT),
    "restart-cluster": (web_faults.restart_cluster, _TIMEOUT),
}

_CONTROL = "no-deduplication"
_FUZZER = "tokens"
_MEMORY = "memory"


def _latency(durations: list[float], limit: float | None = None) -> str:
    count, longest = len(durations), beside_limit(durations[-1], limit)
    return (
        f"{count:,} calls, median {1000 * durations[count // 2]:.0f} ms, 99th percentile "
        f"{1000 * durations[count * 99 // 100]:.0f} ms, longest {longest}"
    )


def _run_web_servers(store: str, names: list[str], scale: float) -> None:
    with running(JournalCluster, store, temporary_server) as cluster, ExitStack() as resources:
        cluster.grow(3)
        cluster.settle()
        placement = cluster.placement()
        load = WebLoad(resources, cluster, rate=max(30, 100 * scale))
        with load.running():
            web_faults.wait_for_recovery(load)
        assert cluster.placement() == placement, "the start of the workers has moved a shard"
        for name in names:
            if name in _FAULTS:
                fault, limit = _FAULTS[name]
                report = web_faults.check(load, fault)
                notes = [_latency(report.durations, limit), f"{report.repetitions} repeated"]
                notes += ["no shard moved"] * (fault in web_faults.CLIENT_FAULTS)
                notes += [f"{report.dropped} HTTP requests dropped"] * (report.dropped > 0)
                say(f"  {name:20}{'; '.join(notes)}")
        say(f"  none of {len(cluster.history.calls):,} calls was lost or doubled, or failed")
        # This spoils the journals, so it comes last.
        if _CONTROL in names:
            doubled = web_faults.doubled_without_deduplication(load)
            say(f"  {_CONTROL:20}the check fails as it must, with {doubled} doubled calls")


def _flood(burst: int, limit: int, cluster: JournalCluster, scale: float) -> list[str]:
    report = crowds.flood(cluster, max(2, round(200 * scale)), max(1, 30 * scale), burst, limit)
    lines = ["no call failed, and only the client that never reads was disconnected"]
    for title, phase in (("without it", report.quiet), ("with it", report.flooded)):
        lines.append(f"{title}: {_latency(phase.durations)}")
        lines.append(f"  the node's MB: {' '.join(f'{size:.0f}' for size in phase.memory)}")
    return [*lines, f"the node's peak: {report.peak:.0f} MB"]


def _idle(cluster: JournalCluster, scale: float) -> list[str]:
    counts = [0, round(200 * scale), round(1000 * scale)]
    costs = crowds.idle_cost(cluster, counts, 30 * scale)
    return [
        f"{count:,} clients: {size:.1f} MB, {cpu:.1f} % of a core"
        for count, (size, cpu) in zip(counts, costs, strict=True)
    ]


def _storm(cluster: JournalCluster, scale: float) -> list[str]:
    lines = []
    for count in (round(200 * scale), round(1000 * scale)):
        first, again = crowds.storm(cluster, count)
        lines.append(
            f"{count:,} clients have a reply {first:.2f} s after their start, and "
            f"{beside_limit(again, _TIMEOUT)} after a restart of their node"
        )
    return lines


_CROWDS: dict[str, Callable[[JournalCluster, float], list[str]]] = {
    "never-reads": partial(_flood, 4, 200),
    "never-reads-burst": partial(_flood, 2000, 500),
    "idle": _idle,
    "storm": _storm,
}


def _fuzz_gateway(scale: float) -> str:
    count, seed = max(100, round(100_000 * scale)), random.randrange(2**32)
    with tempfile.TemporaryDirectory() as folder:
        report = token_fuzzer.fuzz(Path(folder), count, seed)
    return (
        f"no finding in {count:,} requests on {report.connections:,} connections (seed {seed}): "
        f"{report.replies[statuses.OK]:,} served, {report.replies[statuses.FORBIDDEN]:,} denied; "
        f"the longest call of another client took {report.longest_call:.2f} s"
    )


def _attack_memory(store: str, scale: float) -> None:
    say(f"  {_MEMORY:20}the node's growth, and the longest call of another client")
    seconds = max(3, 10 * scale)
    for name, attack in memory_attacks.ATTACKS.items():
        with running(JournalCluster, store, temporary_server) as cluster:
            report = memory_attacks.check(cluster.folder, attack, seconds, MESH_STORE=cluster.url)
        say(
            f"    {name:24}{report.growth:4.0f} MB, {beside_limit(report.longest_call, _TIMEOUT)}; "
            f"{report.replies[statuses.OK]:,} of {report.replies.total():,} replies were a success"
        )


def _run(store: str, names: list[str], scale: float) -> None:
    if shared := [name for name in names if name in (*_FAULTS, _CONTROL)]:
        _run_web_servers(store, shared, scale)
    for name in names:
        if name in _CROWDS:
            with running(JournalCluster, store, temporary_server) as cluster:
                say(f"  {name:20}" + f"\n{'':22}".join(_CROWDS[name](cluster, scale)))
    if _MEMORY in names:
        _attack_memory(store, scale)
    # The gateway's checks do not depend on the store.
    if _FUZZER in names and store == "sqlite":
        say(f"  {_FUZZER:20}{_fuzz_gateway(scale)}")


def main(arguments: list[str]) -> int:
    """Run the scenarios. Return the exit status: 0 if no guarantee was violated."""
    scenarios = [*_FAULTS, _CONTROL, *_CROWDS, _MEMORY, _FUZZER]
    return run_command("clients", scenarios, (), _run, arguments)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
