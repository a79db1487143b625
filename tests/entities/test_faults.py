"""The bank's history and its lease under faults. `faults.check` has the assertions."""

from __future__ import annotations

from tests.entities import faults
from tests.entities.cluster import Cluster


def test_history_is_linearizable_when_an_owner_is_killed(cluster: Cluster) -> None:
    assert faults.check(cluster, faults.die_after_commit).calls > 0


def test_paused_node_is_replaced_and_rejoins(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.pause)


def test_node_without_the_store_is_replaced_and_rejoins(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.cut_store)


def test_crash_of_the_store_evicts_no_node(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.crash_store)


def test_commit_whose_answer_is_lost_takes_effect_once(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.drop_commit_answer)


def test_new_field_survives_upgrade_and_rollback(shared_cluster: Cluster) -> None:
    # A node without a connection is evicted sooner, and this fault starts six nodes.
    faults.check(shared_cluster, faults.upgrade, size=2, strict=False)
