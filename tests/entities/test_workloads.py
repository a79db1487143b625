"""Restarts, many keys, failing messages, overload and unreadable states, on real nodes."""

import os

from meshrt.durable.store.interface import HELD
from tests.cluster.store_cluster import wait_until
from tests.entities import scenarios
from tests.entities.cluster import Cluster
from tests.support import forking


def test_answered_writes_and_request_ids_survive_the_loss_of_all_nodes(
    shared_cluster: Cluster,
) -> None:
    shared_cluster.grow(3)
    scenarios.restart_all(shared_cluster)


def test_message_that_panics_is_listed_and_holds_the_next_until_it_is_discarded(
    shared_cluster: Cluster,
) -> None:
    shared_cluster.grow(3)
    node = shared_cluster.nodes[0]
    node.ask("sabotage", "saboteur")
    held = f"SELECT 1 FROM _mesh_store_messages WHERE due = {HELD}"
    wait_until(lambda: shared_cluster.rows(held), "the later cast is held")
    assert node.ask("rings", "saboteur") == "[]"
    environment = os.environ | {"MESH_STORE": shared_cluster.url}
    listed = forking.meshc(["entities", "failed"], shared_cluster.folder, environment)
    assert "saboteur" in listed.stdout, listed.stderr
    assert "this handler always panics" in listed.stdout
    assert "held_by" in listed.stdout
    forking.meshc(["entities", "discard", "--all", "--yes"], shared_cluster.folder, environment)
    wait_until(lambda: node.ask("rings", "saboteur") != "[]", "the later cast has run")


def test_memory_stays_level_with_more_keys_than_the_limit(shared_cluster: Cluster) -> None:
    shared_cluster.grow(3)
    scenarios.many_keys(shared_cluster, 2000)


def test_excess_calls_of_one_entity_are_rejected(shared_cluster: Cluster) -> None:
    shared_cluster.grow(3)
    scenarios.overload(shared_cluster, handler_ms=1, seconds=0)


def test_unreadable_state_is_refused_and_left_unchanged(shared_cluster: Cluster) -> None:
    cluster = shared_cluster
    cluster.grow(1)
    wait_until(lambda: cluster.nodes[0].ask("write", "k0").isdigit(), "the account has a row")
    accounts = cluster.accounts()
    query = "SELECT * FROM _mesh_store_states WHERE type = 'Main.Account' ORDER BY key"
    build, cluster.build = cluster.build, "incompatible"
    try:
        # The build does not even start, and the running nodes keep their shards.
        refused = cluster.start()
        refused.wait_for_log("this build cannot start")
        wait_until(lambda: not refused.is_running, "the refused node has exited")
        assert cluster.members() == {node.name for node in cluster.nodes}
        assert cluster.accounts() == accounts
        cluster.kill_all()
        rows = cluster.rows(query)
        (node,) = cluster.grow(1, MESH_SCHEMA_CHECK="warn")
        for verb in ("read", "write"):
            assert node.ask(verb, "k0").startswith("Refused ")
    finally:
        cluster.kill_all()
        cluster.build = build
    assert cluster.rows(query) == rows
    cluster.grow(1)
    assert cluster.accounts() == accounts
