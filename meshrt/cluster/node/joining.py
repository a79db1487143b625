"""The wait of a starting node for its peers, so that it does not decide a global name by itself.

A node listens before it looks for its peers, so of any two nodes, at least the later one finds the
other. It returns only once the two have exchanged their global names, and from then on each has a
vote in the other's registrations.
"""

from collections.abc import Collection

import trio

from meshrt.cluster.node.driver import Node
from meshrt.cluster.state.joins import abbreviate_nodes
from meshrt.system.settings import JOIN_TIMEOUT_MS


async def wait_for_peers(node: Node, peers: Collection[str]) -> None:
    """Wait until `node` has met all nodes that it knows of, or has stopped.

    These are `peers`, the nodes at the addresses of the discovery seed, and the nodes that any of
    them is connected to. After the join timeout, the function logs the missing ones and returns.
    """
    cluster = node.cluster
    # A peer that has left again, for example in a rolling restart, is not awaited a second time.
    seen_nodes = {cluster.name, *cluster.nodes()}

    def missing() -> list[str]:
        if not cluster.is_started:
            return []
        names = sorted({*peers, *cluster.pending_peers()} - seen_nodes)
        return names + (node.discovery.unreached_addresses(seen_nodes) if node.discovery else [])

    timeout = cluster.settings.join_time
    cluster.on_met = seen_nodes.add
    try:
        with trio.move_on_after(timeout):
            while missing():
                await node.wait_for_change()
    finally:
        cluster.on_met = lambda _name: None
    if timeout and (missing_nodes := missing()):
        names = abbreviate_nodes(missing_nodes)
        node.report(
            f"start: continuing without {names} after {timeout:g} s ({JOIN_TIMEOUT_MS}). "
            "Global names may conflict when they connect"
        )
