"""The cost of moving this node's keys, estimated from a sample of them.

The size of the keys determines the number of keys in a step, whose calls wait for it. The time to
serialize them determines whether a graceful stop would finish in time.

The size includes a cost for each timer, monitor, group and unread message, and stopped keys with
ids count too. Each marker carries the number of keys in a step to the nodes that may take them.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import chain, islice
from time import monotonic
from typing import Final, NamedTuple

from meshrt.cluster.sharding.images import DelayedCast, OutgoingTimer
from meshrt.cluster.sharding.instance import Blocked, Dormant
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.operation_codec import encode_operation
from meshrt.cluster.sharding.protocol.entries import Undecoded
from meshrt.cluster.sharding.protocol.region import Instance
from meshrt.cluster.terms.codec import Unsendable
from meshrt.process.behaviours.service import Request

STEP_BYTES: Final = 512 * 1024
"""The weight of the keys in one step, which takes about 30 ms if their states are structs."""

# The weight in bytes and the seconds of a key, besides its state. An idle key moves as data. Any
# other one exits and starts a process.
_IDLE_WEIGHT, _IDLE_SECONDS = 300, 40e-6
_BUSY_WEIGHT, _BUSY_SECONDS = 2000, 200e-6
# The same for a stopped key, besides its request ids.
_STOPPED_WEIGHT, _STOPPED_SECONDS = 1000, 100e-6
# The same for each timer, monitor, group, open call or unread message of a key, besides its values.
_RESOURCE_WEIGHT, _RESOURCE_SECONDS = 100, 10e-6
# The seconds for each byte of those values.
_BYTE_SECONDS: Final = 30e-9
# The number of a key's timers, and of its unread messages, that are serialized for their mean size.
_EXAMPLES: Final = 4
# A move takes this many times as long as the serialization, because the receiver decodes the state.
_DECODING_FACTOR: Final = 3
# The assumed throughput of the network, in bytes per second.
_BANDWIDTH: Final = 100e6
# The largest number of keys in the sample of a service. Large states end it earlier.
_SAMPLE: Final = 250


class Estimate(NamedTuple):
    """The number of keys that fit into a step, and the seconds in which all keys would move."""

    keys_per_step: int
    seconds: float


def estimate(hosts: Iterable[Instances]) -> Estimate | None:
    """Return the estimate for the keys of `hosts`, or None if they have no keys."""
    keys, weight, seconds = 0, 0.0, 0.0
    for host in hosts:
        if count := len(host.region.running):
            mean_weight, mean_seconds = _sample(host)
            keys += count
            weight += count * mean_weight
            seconds += count * mean_seconds
        if count := len(host.stopped_ids):
            tables = [*islice(host.stopped_ids.tables(), _SAMPLE)]
            size = sum(ids.id_bytes + ids.reply_bytes for ids in tables) / len(tables)
            keys += count
            weight += count * (_STOPPED_WEIGHT + size)
            seconds += count * (_STOPPED_SECONDS + size * _BYTE_SECONDS)
    return Estimate(max(1, int(STEP_BYTES * keys / weight)), seconds) if keys else None


def _sample(host: Instances) -> tuple[float, float]:
    """Return the mean weight and the mean seconds of some keys of `host`."""
    region = host.region
    # The order of the shards is unrelated to the age of the keys, and thus to their size.
    instances = chain.from_iterable(map(dict.values, region.by_shard))
    count, weight, largest, seconds = 0, 0, 0, 0.0
    for instance in islice(instances, 0, None, 1 + len(region.running) // _SAMPLE):
        started = monotonic()
        size = _size(host, instance)
        seconds += _DECODING_FACTOR * (monotonic() - started) + size / _BANDWIDTH
        resources, resource_bytes = _resources(host, instance)
        seconds += resources * _RESOURCE_SECONDS + resource_bytes * _BYTE_SECONDS
        size += resources * _RESOURCE_WEIGHT + resource_bytes
        is_idle = not isinstance(instance, KeyServer) or (
            instance.is_simple and host.sharded.resume is None
        )
        count += 1
        weight += size + (_IDLE_WEIGHT if is_idle else _BUSY_WEIGHT)
        seconds += _IDLE_SECONDS if is_idle else _BUSY_SECONDS
        largest = max(largest, size)
        # A single large state says little about the others.
        if weight - largest > STEP_BYTES:
            break
    return weight / count, seconds / count


def _size(host: Instances, instance: Instance) -> int:
    if isinstance(instance, Blocked):
        return len(instance.data)
    assert isinstance(instance, Dormant | KeyServer)
    state = instance.image.state if isinstance(instance, Dormant) else instance.state
    with suppress(Unsendable):
        return len(host.node.terms.pack_view(state)) + instance.id_bytes
    return 0


def _resources(host: Instances, instance: Instance) -> tuple[int, int]:
    """Return the number of a key's resources and unread messages, and the bytes of their values."""
    assert isinstance(instance, Blocked | Dormant | KeyServer)
    count = instance.count_resources()
    sizes: list[int] = []
    for value in _examples(instance) if count else ():
        with suppress(Unsendable):
            sizes.append(len(host.node.terms.pack_view(value)))
    total = count * sum(sizes) // max(len(sizes), 1)
    member = host.memberships.of(host.pid_of(instance.key, instance.id))
    return count + (len(member.groups) if member else 0), total


def _examples(instance: Blocked | Dormant | KeyServer) -> Iterator[object]:
    """Yield the values in the first timers and unread messages of a key."""
    if isinstance(instance, Blocked):
        for entry in instance.mailbox[:_EXAMPLES]:
            item = entry.operation
            yield item.fields if isinstance(item, Undecoded) else encode_operation(item)
        return
    for timer in instance.timers(_EXAMPLES):
        if isinstance(timer, DelayedCast):
            yield timer.arguments
        else:
            yield timer.data if isinstance(timer, OutgoingTimer) else timer.message
    if isinstance(instance, KeyServer):
        for message in islice(instance.process.mailbox, _EXAMPLES):
            yield message.arguments if isinstance(message, Request) else message
