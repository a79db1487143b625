"""The bank's history and its lease under faults. `faults.check` has the assertions."""

import pytest

from tests.entities import faults, message_faults, store_faults
from tests.entities.cluster import Cluster


@pytest.mark.slow
def test_history_is_linearizable_when_an_owner_is_killed(cluster: Cluster) -> None:
    assert faults.check(cluster, faults.die_after_commit).calls > 0


def test_paused_node_is_replaced_and_rejoins(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.pause)


def test_node_without_the_store_is_replaced_and_rejoins(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.cut_store)


def test_crash_of_the_store_evicts_no_node(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, Cluster.crash_store)


def test_commit_whose_answer_is_lost_takes_effect_once(shared_cluster: Cluster) -> None:
    faults.check(shared_cluster, faults.drop_commit_answer)


def test_new_field_survives_upgrade_and_rollback(shared_cluster: Cluster) -> None:
    # A node without a connection is evicted sooner, and this fault starts six nodes.
    faults.check(shared_cluster, faults.upgrade, size=2, strict=False)


# To save time, each of the following faults runs once and on one store, and some share a cluster.


@pytest.mark.external
def test_no_call_is_lost_to_a_locked_row_or_a_failover(replicated_cluster: Cluster) -> None:
    for fault in (store_faults.lock_row, store_faults.fail_over):
        faults.check(replicated_cluster, fault, size=2, strict=False)


@pytest.mark.slow
def test_node_survives_a_rejected_commit_and_a_stopped_sqlite_process(cluster: Cluster) -> None:
    for fault in (store_faults.reject_commits, store_faults.silence_store):
        faults.check(cluster, fault, size=1, strict=False)


@pytest.mark.slow
def test_new_node_repeats_no_turn_and_needs_a_connection_but_no_clock(cluster: Cluster) -> None:
    faults.check(cluster, faults.wrong_clocks, size=1, strict=False)
    faults.check(cluster, message_faults.join_during_slow_turns, size=1, strict=False)
    faults.check(cluster, faults.stray_node, size=2, strict=False)


@pytest.mark.slow
def test_backlog_and_poison_messages_spare_their_neighbours(cluster: Cluster) -> None:
    faults.check(cluster, message_faults.backlog, size=1, strict=False)
    faults.check(cluster, message_faults.poison_cast, size=2, strict=False)
    faults.check(cluster, message_faults.poison_call, size=3, strict=False)
