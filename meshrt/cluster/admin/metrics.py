"""The metrics of the cluster and of the connections to other nodes and to clients."""

from collections.abc import Iterator
from typing import Final

from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.cluster.state.cluster import Cluster
from meshrt.process.core.run_state import RunLocal
from meshrt.process.observe import runtime_metrics as metrics

_cluster: Final[RunLocal[Cluster]] = RunLocal()
_clients: Final[RunLocal[ClientServer]] = RunLocal()


def measure(cluster: Cluster, clients: ClientServer) -> None:
    """Include `cluster` and `clients` in the metrics of this run."""
    _cluster.value, _clients.value = cluster, clients
    cluster.on_loss = lambda peer: metrics.PEER_LOSSES.add((peer,))


@metrics.collector
def _samples() -> Iterator[metrics.Sample]:
    cluster, clients = _cluster.value, _clients.value
    if cluster is None or clients is None:
        return
    yield metrics.CLIENTS, (), clients.connected_count
    yield metrics.CLIENT_REQUESTS, (), clients.request_count
    yield metrics.CLIENTS_DROPPED, (), clients.dropped_count
    yield metrics.PEERS, (), len(cluster.nodes())
    yield metrics.GLOBAL_NAMES, (), len(cluster.names.table)
    yield metrics.GLOBAL_CONFLICTS, (), cluster.names.conflicts
    for session in cluster.sessions.all():
        peer, connection = (session.name,), session.connection
        yield metrics.PEER_SENT, peer, connection.sent_bytes
        yield metrics.PEER_RECEIVED, peer, connection.received_bytes
        yield metrics.PEER_QUEUED, peer, connection.queued_bytes
        yield metrics.PEER_LOSSES, peer, 0
