"""Faults that handlers cause: slow turns, backlogs, and messages that kill their node."""

import json
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count

from meshrt.durable.entities.rules.caller import MAX_LOST_OWNERS
from meshrt.durable.entities.rules.inbox import MAX_BUSY
from meshrt.durable.entities.rules.quarantine import MAX_CRASHES
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.shards import shard_of
from tests.cluster.store_cluster import Node, wait_until
from tests.entities.cluster import ACCOUNTS, Cluster
from tests.entities.faults import Harm, join, write_all

_NEIGHBOURS = 40


def _new_prefix(word: str) -> str:
    return f"{word}{time.monotonic_ns()}-"


@contextmanager
def _slow_handlers(cluster: Cluster) -> Iterator[None]:
    """Keep the slow handlers on the present nodes from returning."""
    nodes = cluster.nodes
    for node in nodes:
        node.set_flag("slow")
    try:
        yield
    finally:
        for node in nodes:
            if node.is_running:
                node.set_flag("slow", False)


def join_during_slow_turns(cluster: Cluster) -> None:
    """Add a node while slow turns run, each of which has debited an account with an `id:`.

    The shards must move and serve their other keys meanwhile. Each turn must begin only once.
    """
    caller, prefix = cluster.nodes[0], _new_prefix("buyer")
    buyers = {f"{prefix}{key}": key for key in ACCOUNTS}
    cluster.settle()
    joins, earlier = cluster.joins(), set(cluster.history.turns)

    def turns() -> dict[str, int]:
        return {name: n for name, n in cluster.history.turns.items() if name not in earlier}

    with _slow_handlers(cluster):
        purchases = [caller.send("buy", *pair) for pair in buyers.items()]
        wait_until(lambda: len(turns()) == len(buyers), "all slow turns have begun")
        join(cluster)
        moved_at = time.monotonic()
        for result in [caller.send("total", _in_same_shard(key)) for key in buyers]:
            result()
        time.sleep(max(0.0, moved_at + 1.2 * cluster.lease - time.monotonic()))
    for result in purchases:
        result()
    # An eviction abandons turns. `check` then repeats the fault.
    if cluster.joins() == joins + 1:
        assert set(turns().values()) == {1}, f"a turn began again: {turns()}"
        assert [caller.ask("total", key) for key in buyers] == ["1"] * len(buyers)


def _in_same_shard(key: str) -> str:
    """Return another key of `Counter` in the shard of `key`."""
    shard = shard_of("Main.Counter", encode_key(key))
    others = (f"{key}-{number}" for number in count())
    return next(each for each in others if shard_of("Main.Counter", encode_key(each)) == shard)


def backlog(cluster: Cluster, casts: int = 0) -> None:
    """Store at least `casts` for slow handlers of one type, and more than the nodes run at once.

    Timers and casts of the other types must run meanwhile. Afterwards, each cast must run once.
    """
    node, prefix = cluster.nodes[0], _new_prefix("backlog")
    keys = len(cluster.nodes) * (MAX_BUSY + MAX_BUSY // 10)
    rounds = max(1, -(-casts // keys))

    def begun(each: Node) -> int:
        return int(json.loads(each.ask("report", "counts")).get("increasing", 0))

    cluster.settle()
    # The shards are not divided evenly, so a node may have fewer keys than it can run.
    owned = Counter(cluster.successors("Main.Counter", f"{prefix}{n}")[0] for n in range(keys))
    expected = {each: begun(each) + min(owned[each], MAX_BUSY) for each in owned}
    with _slow_handlers(cluster):
        for number in range(rounds):
            node.ask("broadcast", prefix, keys, -1, number)
        wait_until(
            lambda: all(begun(each) >= least for each, least in expected.items()),
            "each node runs as many slow handlers as it can",
        )
        node.ask("set", prefix, 100)
        write_all(cluster.nodes)
        wait_until(lambda: node.ask("rings", prefix) != "[]", "the timer has fired")
    _assert_increased(cluster, prefix, keys, rounds)


def _assert_increased(cluster: Cluster, prefix: str, keys: int, times: int) -> None:
    """Wait for the casts of `times` broadcasts, and assert that each has run once."""
    query = "SELECT 1 FROM _mesh_store_messages WHERE handler = 'increase' LIMIT 1"
    wait_until(lambda: not cluster.rows(query), "the casts have run", 60 + keys * times / 500)
    totals = json.loads(cluster.nodes[0].ask("totals", prefix, keys))
    assert totals == [times] * keys, {n: total for n, total in enumerate(totals) if total != times}


def poison_cast(cluster: Cluster) -> Harm:
    """Store a cast that kills its node, among harmless ones, and restart each node that dies.

    The cast must be set aside after a limited number of crashes, and the others must run once.
    """
    size, prefix, nodes = len(cluster.nodes), _new_prefix("cast"), cluster.nodes
    started = len(cluster.started)
    query = "SELECT handler FROM _mesh_store_messages WHERE error LIKE '%set aside%'"
    earlier = cluster.rows(query)

    def is_set_aside() -> bool:
        deaths = len(cluster.started) - started + size - len(cluster.nodes)
        assert deaths <= MAX_CRASHES + 1, f"the cast has killed {deaths} nodes"
        cluster.replace_dead(size)
        return cluster.rows(query) != earlier

    nodes[0].send("broadcast", prefix, _NEIGHBOURS, _NEIGHBOURS // 2, "poison")
    wait_until(is_set_aside, "the cast is set aside", timeout=120)
    cluster.grow(size)
    _assert_increased(cluster, prefix, _NEIGHBOURS, 1)
    assert cluster.rows(query) == [*earlier, ("crash",)]
    return Harm([node for node in nodes if not node.is_running], is_uncertain=True)


def poison_call(cluster: Cluster) -> Harm:
    """Make a call that kills its receiver. It must fail before it has killed every node."""
    key, size = _new_prefix("call"), len(cluster.nodes)
    cluster.settle()
    *receivers, caller = cluster.successors("Main.Counter", key)
    assert caller.ask("crash", key) == "Timeout"
    dead = [node for node in receivers if not node.is_running]
    assert 0 < len(dead) <= MAX_LOST_OWNERS
    cluster.grow(size)
    assert caller.ask("total", key) == "0"
    return Harm(dead, is_uncertain=True)
