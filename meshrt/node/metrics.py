"""The metrics of the cluster and of the connections to other nodes."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from meshrt.node.state.cluster import Cluster
from meshrt.observe import runtime_metrics as metrics
from meshrt.process.core.run_state import RunLocal

_cluster: Final[RunLocal[Cluster]] = RunLocal()


def measure(cluster: Cluster) -> None:
    """Include `cluster` in the metrics of this run."""
    _cluster.value = cluster
    cluster.on_loss = lambda peer: metrics.PEER_LOSSES.add((peer,))


@metrics.collector
def _samples() -> Iterator[metrics.Sample]:
    cluster = _cluster.value
    if cluster is None:
        return
    names, conflicts = cluster.name_counts
    yield metrics.PEERS, (), len(cluster.nodes())
    yield metrics.GLOBAL_NAMES, (), names
    yield metrics.GLOBAL_CONFLICTS, (), conflicts
    for session in cluster.sessions.all():
        peer, connection = (session.name,), session.connection
        yield metrics.PEER_SENT, peer, connection.sent_bytes
        yield metrics.PEER_RECEIVED, peer, connection.received_bytes
        yield metrics.PEER_QUEUED, peer, connection.queued_bytes
        yield metrics.PEER_LOSSES, peer, 0
