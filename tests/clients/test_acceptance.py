"""Short versions of the scenarios of `./scripts/check clients`, and the check of their history."""

import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.clients import crowds, memory_attacks, web_faults
from tests.clients.history import History
from tests.clients.journal_cluster import JournalCluster
from tests.clients.web_load import WebLoad

# A stall of the machine must not evict a node, because that moves shards.
_LEASE = 3.0


@pytest.mark.parametrize(
    ("outcome", "tokens", "killed", "expected"),
    [
        ("return a 2 0\n", ["a"], set(), []),
        ("return a 2 0\n", [], set(), ["lost"]),
        ("return a 2 0\n", ["a", "a"], set(), ["doubled"]),
        ("return a 2 0\n", ["b", "a"], set(), ["invented", "lost"]),
        ("fail a 2 CallInDoubt('it timed out')\n", ["a"], set(), ["failed"]),
        ("", ["a"], set(), ["unanswered"]),
        ("", ["a"], {7}, []),
    ],
)
def test_history_is_compared_with_the_journals(
    outcome: str, tokens: list[str], killed: set[int], expected: list[str]
) -> None:
    history = History()
    history.extend(f"start a 1 key 7\n{outcome}")
    violations = history.violations({"key": tokens}, killed)
    assert [text.partition(":")[0] for text in violations] == expected


@pytest.mark.external
def test_calls_of_web_workers_take_effect_once_under_faults(tmp_path: Path) -> None:
    for package in ("django", "fastapi", "gunicorn", "uvicorn"):
        pytest.importorskip(package)
    with JournalCluster.running(tmp_path, None, _LEASE) as cluster, ExitStack() as resources:
        cluster.grow(3)
        load = WebLoad(resources, cluster, rate=60)
        for fault in (web_faults.reload_workers, web_faults.suspend_workers, web_faults.kill_node):
            web_faults.check(load, fault)
        web_faults.doubled_without_deduplication(load)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="it reads the node's memory from /proc")
def test_client_that_never_reads_harms_neither_the_others_nor_the_node(tmp_path: Path) -> None:
    with JournalCluster.running(tmp_path, None, _LEASE) as cluster:
        crowds.flood(cluster, clients=50, seconds=0.6, burst=600, limit=450)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="it reads the node's memory from /proc")
@pytest.mark.parametrize("name", ["starts-lists", "results-unread", "subscriptions"])
def test_token_harms_neither_the_others_nor_the_node(tmp_path: Path, name: str) -> None:
    memory_attacks.check(tmp_path, memory_attacks.ATTACKS[name], seconds=4)
