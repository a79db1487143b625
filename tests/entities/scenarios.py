"""Scenarios that take a size, so that the tests can run a short version and the script a long one.

Each function asserts the guarantees that do not depend on the speed of the machine, and returns
its measurements.
"""

import json
import time
from collections.abc import Callable
from typing import NamedTuple

from tests.cluster.store_cluster import wait_until
from tests.entities.cluster import Cluster

_BATCH = 10_000

# Allowances for work in progress and for caches. The count of blocks finds any kind of leak, but
# only at full size. The count of records is exact enough for the short versions.
_SPARE_RECORDS = 100
_SPARE_BLOCKS = 100_000


def _blocks(cluster: Cluster) -> int:
    """Return the number of memory blocks that the interpreters of all nodes have allocated."""
    return sum(int(node.ask("report", "blocks")) for node in cluster.nodes)


def _assert_level_memory(cluster: Cluster, blocks_before: int, requests: int) -> float:
    """Assert that the nodes keep nothing for `requests`. Return the blocks kept for each."""
    limit = cluster.max_entities + _SPARE_RECORDS
    wait_until(
        lambda: all(int(node.ask("report", "records")) <= limit for node in cluster.nodes),
        f"each node has at most {limit} entities, calls and turns in memory",
    )
    growth = _blocks(cluster) - blocks_before
    assert growth < _SPARE_BLOCKS + requests / 2, f"memory grew by {growth} blocks"
    return growth / requests


def restart_all(cluster: Cluster) -> None:
    """Kill all nodes under load and start new ones. Answered writes and request ids must remain."""
    size, key = len(cluster.nodes), f"payment{time.monotonic_ns()}"
    assert [node.ask("add", key, 5, "first") for node in cluster.nodes] == ["5"] * size
    assert cluster.nodes[0].ask("add", key, 1, "second") == "6"
    for node in cluster.nodes:
        cluster.start_load(node)
    cluster.nodes[0].ask("write-all")
    cluster.kill_all()
    cluster.grow(size)
    assert [node.ask("add", key, 5, "first") for node in cluster.nodes] == ["5"] * size
    assert cluster.nodes[0].ask("total", key) == "6"
    cluster.assert_correct()


def many_keys(cluster: Cluster, keys: int, progress: Callable[[str], None] = print) -> float:
    """Write `keys` entities, and assert that memory stays level once the first half is written.

    Half of the keys must exceed what the nodes keep in memory. Returns the growth in memory blocks
    for each key of the second half. A deleted key must not be listed, and must start from `init`.
    """
    node, half = cluster.nodes[0], keys // 2

    def fill(start: int, stop: int) -> None:
        for first in range(start, stop, _BATCH):
            if first and first % (10 * _BATCH) == 0:
                progress(f"{first:,} keys")
            node.ask("fill", first, min(first + _BATCH, stop))

    fill(0, half)
    before = _blocks(cluster)
    fill(half, keys)
    growth = _assert_level_memory(cluster, before, half)
    assert node.ask("total", "n0") == "1"
    assert node.ask("keys", "n", 2) == "n0 n1"
    node.ask("remove", "n1")
    assert node.ask("keys", "n", 2) == "n0 n10"
    assert node.ask("add", "n1", 7, "anew") == "7"
    return growth


def many_timers(cluster: Cluster, timers: int, early: float, late: float) -> int:
    """Set timers, and keep all nodes down until half of them are due.

    That half has a delay of `early` seconds, and the other half one of `late` seconds. Each timer
    must fire once and not early. Returns the greatest lateness in the second half, in milliseconds.
    """
    size, node, half = len(cluster.nodes), cluster.nodes[0], timers // 2
    node.ask("set-all", half, timers, round(late * 1000))
    node.ask("set-all", 0, half, round(early * 1000))
    cluster.kill_all()
    time.sleep(early)
    cluster.grow(size)
    cluster.wait_for_messages(timeout=late + 60)
    rings = json.loads(cluster.nodes[0].ask("rings", 0, timers))
    assert [len(each) for each in rings] == [1] * timers
    lateness = [ms for (ms,) in rings]
    assert min(lateness) >= 0, f"a timer fired {-min(lateness)} ms early"
    return int(max(lateness[half:]))


class Flood(NamedTuple):
    """The outcome of `overload`. `growth` is in memory blocks for each rejected call."""

    answered: int
    rejected: int
    growth: float


def overload(cluster: Cluster, handler_ms: int, seconds: float) -> Flood:
    """Call one entity ten times as often as it can answer, for at least `seconds`.

    The excess must fail with `Overloaded` and have no effect, other keys must be answered, and the
    owner must not keep memory for the rejected calls.
    """
    caller, key = cluster.nodes[0], f"hot{time.monotonic_ns()}"

    def counts() -> dict[str, int]:
        return {"Overloaded": 0, "Timeout": 0} | json.loads(caller.ask("report", "counts"))

    def all_returned() -> bool:
        outcomes = counts()
        return outcomes.pop("started") == sum(outcomes.values())

    before, until = _blocks(cluster), time.monotonic() + seconds
    caller.set_flag("flood")
    finished = caller.send("flood", key, handler_ms)
    wait_until(lambda: counts()["Overloaded"] >= 1000, "calls are rejected")
    caller.ask("audit")
    while time.monotonic() < until:
        time.sleep(0.5)
        caller.ask("audit")
    caller.set_flag("flood", False)
    finished()
    wait_until(all_returned, "all calls have returned", timeout=120)
    outcomes = counts()
    assert outcomes.keys() == {"started", "answered", "Overloaded", "Timeout"}, outcomes
    total = int(caller.ask("total", key))
    assert 0 <= total - outcomes["answered"] <= outcomes["Timeout"], (total, outcomes)
    growth = _assert_level_memory(cluster, before, outcomes["Overloaded"])
    return Flood(outcomes["answered"], outcomes["Overloaded"], growth)
