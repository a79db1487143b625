"""The metrics of sharded services, from which the dashboard also draws its view."""

from collections.abc import Iterator
from typing import get_args

from meshrt.cluster.remote.sharding_interface import SHARDING
from meshrt.cluster.sharding.driver import Driver
from meshrt.cluster.sharding.protocol.ownership import SHARDS
from meshrt.cluster.sharding.protocol.region import Loss
from meshrt.process.observe import runtime_metrics as metrics


def samples() -> Iterator[metrics.Sample | None]:
    """Yield the current figures of the agreement and of each service."""
    if not isinstance(driver := SHARDING.value, Driver):
        return
    agreement = driver.agreement
    member = agreement.member
    # A node without peers owns all shards, whatever its level is.
    level = member.level / SHARDS if agreement.peers else 1
    state = "leaving" if member.is_leaving else "joining" if level < 1 else "host"
    yield metrics.SHARDED_LEVEL, (), level
    yield metrics.SHARDED_MOVE_TIME, (), driver.move_seconds
    yield metrics.SHARDED_SETTLED, (), int(agreement.is_settled)
    for peer in () if agreement.is_settled else agreement.awaited_nodes():
        yield metrics.SHARDED_AWAITED, (peer,), 1
    for host in [*driver.hosts.values()]:
        name = host.sharded.service.name
        is_hosted = host.sharded.identity in member.services
        yield metrics.SHARDED_STATE, (name, state if is_hosted else "caller"), 1
        yield metrics.SHARDED_KEYS, (name,), len(host.region.running)
        yield metrics.SHARDED_BLOCKED, (name,), host.blocked
        for peer in agreement.peers:
            yield metrics.SHARDED_IN_TRANSIT, (name, peer), len(host.region.expected.get(peer, ()))
        for loss in get_args(Loss):
            yield metrics.SHARDED_LOSSES, (name, loss), host.losses[loss]
        for batch in [*metrics.batches([*host.region.slots.values()])] or [[]]:
            yield metrics.SHARDED_WAITING, (name,), sum(len(slot.entries()) for slot in batch)
            yield None
