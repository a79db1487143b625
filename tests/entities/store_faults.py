"""Faults of a store that keeps running: failovers, silence, locks and rejected commits."""

import os
import signal
import time
from contextlib import ExitStack

from meshrt.durable.store.interface import encode_key
from tests.cluster.store_cluster import Node, StoreCluster, wait_until
from tests.entities.cluster import ACCOUNTS, Cluster
from tests.entities.faults import Harm, busiest_node, write_all
from tests.support.postgres import databases
from tests.support.postgres.gate import Gate

_CANCEL_WAITS = "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"

# The seconds that the nodes get to answer calls after a wait for the replica was interrupted.
_REACTION_TIME = 0.3


def fail_over(cluster: StoreCluster) -> Harm:
    """Cut the replica off, interrupt the commits that wait for it, and promote it.

    A cancelled wait and a restart each make a commit visible on the primary alone. A call that is
    answered because of such a commit is lost. A cluster can have this fault only once.
    """
    pair = cluster.pair
    assert pair is not None
    pair.cut()
    for interrupt in (lambda: cluster.rows(_CANCEL_WAITS), pair.restart_primary) * 2:
        pair.wait_for_blocked_commit()
        time.sleep(_REACTION_TIME)
        interrupt()
    pair.wait_for_blocked_commit()
    time.sleep(_REACTION_TIME)
    pair.promote()
    return Harm()


def silence_store(cluster: Cluster) -> Harm:
    """Let one node's connection to PostgreSQL go silent, or stop its SQLite process.

    Nothing repairs the fault, so the node must give up the connection or the process by itself.
    """
    if not cluster.is_postgres:
        victim = busiest_node(cluster)
        os.kill(int(victim.ask("report", "child")), signal.SIGSTOP)
        _wait_for_recovery(victim)
        return Harm([victim])
    url = cluster.pair.primary.url if cluster.pair else cluster.url
    with Gate.before(url) as gate:
        (victim,) = cluster.grow(len(cluster.nodes) + 1, MESH_STORE=gate.route(url))
        cluster.start_load(victim)
        cluster.settle()
        gate.swallow(requests=False)
        _wait_for_recovery(victim)
        victim.drain()
    return Harm([victim])


def _wait_for_recovery(node: Node) -> None:
    seen = len(node.errors)
    wait_until(lambda: "no answer within" in "".join(node.errors[seen:]), "the node gives up")
    wait_until(lambda: node.ask("write", "k0").isdigit(), "the node can write again")
    write_all([node])


def lock_row(cluster: Cluster) -> Harm:
    """Lock the row of an account in PostgreSQL, as the open transaction of an operator does."""
    key = ACCOUNTS[0]
    with ExitStack() as repairs:
        operator = databases.connect(cluster.url)
        repairs.callback(operator.finish)
        query = f"SELECT FROM _mesh_store_states WHERE {_is_account(cluster, key)} FOR UPDATE"
        databases.run(operator, f"BEGIN; {query}")
        _assert_only_refused(cluster, key)
    return _repaired(cluster, key)


def reject_commits(cluster: Cluster) -> Harm:
    """Make the store reject every commit that writes one account."""
    key, table = ACCOUNTS[1], "_mesh_store_states"
    if cluster.is_postgres:
        check = f"CHECK (NOT ({_is_account(cluster, key)})) NOT VALID"
        fault = f"ALTER TABLE {table} ADD CONSTRAINT rejection {check}"
        repair = f"ALTER TABLE {table} DROP CONSTRAINT rejection"
    else:
        action = f"SELECT RAISE(ABORT, 'rejection') WHERE {_is_account(cluster, key, 'new.')}"
        fault = f"CREATE TRIGGER rejection BEFORE INSERT ON {table} BEGIN {action}; END"
        repair = "DROP TRIGGER rejection"
    cluster.rows(fault)
    try:
        _assert_only_refused(cluster, key)
    finally:
        cluster.rows(repair)
    return _repaired(cluster, key)


def _is_account(cluster: Cluster, key: str, row: str = "") -> str:
    """Return the SQL condition for the row of an account."""
    digits = encode_key(key).hex()
    literal = f"'\\x{digits}'" if cluster.is_postgres else f"x'{digits}'"
    return f"{row}type = 'Main.Account' AND {row}key = {literal}"


def _assert_only_refused(cluster: Cluster, key: str) -> None:
    """Assert that a write to `key` is refused and logged, while the other accounts work."""
    writer = cluster.nodes[0]
    doomed = writer.send("write", key)
    others = [
        node.send("write", each) for node in cluster.nodes for each in ACCOUNTS if each != key
    ]
    # `check` judges these results.
    for result in others:
        result()
    outcome = doomed()
    if outcome == "Timeout":
        outcome = writer.ask("write", key)
    assert outcome.startswith("Refused the store keeps rejecting"), outcome
    line = f'Account("{key}"): the store keeps rejecting'
    wait_until(lambda: any(line in "".join(node.errors) for node in cluster.nodes), "it is logged")


def _repaired(cluster: Cluster, key: str) -> Harm:
    wait_until(lambda: cluster.nodes[0].ask("write", key).isdigit(), "the account works again")
    return Harm(keys=[key])
