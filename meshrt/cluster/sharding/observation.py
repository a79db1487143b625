"""The keys of sharded services as a `KeySource`. The account of a key is its process."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from heapq import nlargest
from operator import itemgetter
from types import FrameType

from meshrt.cluster.sharding.instance import Blocked, Dormant
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.protocol.ownership import shard_of
from meshrt.cluster.sharding.protocol.region import Instance
from meshrt.cluster.sharding.services import NO_KEY, Sharded
from meshrt.library.key_functions import ONLY_KEY
from meshrt.process.behaviours.job import owners
from meshrt.process.core.process import Process
from meshrt.process.observe.keys import NO_STATE, Key, KeyType, Shares, local_variable
from meshrt.process.observe.memory import Meter
from meshrt.process.observe.process_info import status
from meshrt.process.observe.runtime_metrics import batches


class ShardedKeys:
    """The keys of the services in `hosts`."""

    def __init__(self, hosts: list[Instances]) -> None:
        self._hosts = hosts

    def types(self) -> Iterator[KeyType]:
        for host in self._hosts:
            service = host.sharded.service
            key_type = None if host.sharded.key_type == NO_KEY else host.sharded.key_type
            yield KeyType(service.name, service.stored_name, key_type, partial(_find, host))

    def account_of(self, process: Process | None, frame: FrameType | None) -> Process | None:
        # A client function runs a short handler on the stack of its caller.
        server = local_variable(frame, "meshrt.cluster.sharding.definition", "server")
        if isinstance(server, KeyServer):
            return server.process
        return next((owner for owner in owners(process) if owner.key_pid is not None), None)

    def busy(self, shares: Shares, limit: int) -> Iterator[Key]:
        for account in shares:
            if isinstance(account, Process) and isinstance(server := account.role, KeyServer):
                yield _describe(server)

    async def largest(self, limit: int, meter: Meter) -> tuple[list[tuple[Key, int]], int]:
        instances = [item for host in self._hosts for item in host.region.running.values()]
        left = len(instances)
        largest: list[tuple[Instance, int]] = []
        for batch in batches(instances):
            for instance in batch:
                if meter.is_expired:
                    break
                state = instance.data if isinstance(instance, Blocked) else _state_of(instance)
                largest.append((instance, await meter.size([state], {})))
                left -= 1
            largest = nlargest(limit, largest, itemgetter(1))
        return [(_describe(instance), size) for instance, size in largest], left


def _find(host: Instances, literal: str | int | None) -> Key | str:
    key = ONLY_KEY if literal is None else literal
    region = host.region
    if (instance := region.running.get(key)) is not None:
        return _describe(instance)
    try:
        shard = shard_of(key)
    except ValueError as error:
        raise ValueError(f"the key is invalid: {error}") from None
    owner = region.table.owners[shard]
    if owner in host.router.connections:
        return owner
    is_settled = shard in region.table.open and key not in region.slots
    return _key(
        host.sharded, key, "not running" if is_settled else "moving" if owner else "no host"
    )


def _key(sharded: Sharded, key: str | int, status: str) -> Key:
    literal = None if sharded.key_type == NO_KEY else key
    return Key(definition=sharded.service.name, literal=literal, kind="sharded", status=status)


def _describe(instance: Instance) -> Key:
    assert isinstance(instance, KeyServer | Dormant | Blocked)
    host = instance.host
    key = _key(host.sharded, instance.key, "not running")
    key = replace(key, pid=host.pid_of(instance.key, instance.id), state=_state_of(instance))
    if not isinstance(instance, KeyServer):
        queue = len(instance.mailbox) if isinstance(instance, Blocked) else 0
        return replace(key, status=instance.status, queue=queue)
    process = instance.process
    if not process.alive:
        return key
    return replace(
        key, status=status(process), queue=process.unread, account=process, process=process
    )


def _state_of(instance: Instance) -> object:
    if isinstance(instance, Dormant):
        return instance.image.state
    return instance.state if isinstance(instance, KeyServer) and instance.has_state else NO_STATE
