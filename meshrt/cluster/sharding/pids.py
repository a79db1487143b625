"""The operations on the pids of keys. Each becomes an entry, for which no key starts.

The lower layers do not import this package. They reach it through `KeyRouter` for the operations on
a pid, and through `KeyRole` for the links, timers, groups and sockets of a key's process. Both are
in `meshrt.process.core`.
"""

from collections.abc import Generator, Mapping
from typing import Any

from meshrt.cluster.remote.remote_pid import text_to_wire
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.remote.service_requests import DELIVERY
from meshrt.cluster.sharding.instance import Blocked, Dormant
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.key_monitors import HELD, KeyMonitor
from meshrt.cluster.sharding.key_server import KeyServer
from meshrt.cluster.sharding.protocol import entries as ops
from meshrt.cluster.sharding.protocol.ownership import shard_of
from meshrt.cluster.sharding.protocol.region import Instance
from meshrt.cluster.sharding.router import Router
from meshrt.process.behaviours.ask import ASK
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import STOP
from meshrt.process.core.dead_letters import record_dead_letter
from meshrt.process.core.key_pid import KeyPid, PassiveKey
from meshrt.process.core.key_role import key_role
from meshrt.process.core.message_types import TypedMessage, portable, without_type
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NOPROC, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Panic
from meshrt.values.failure import NO_PROCESS, Cause, Failure
lazy from meshrt.cluster.node.driver import Node


class KeyPids:
    """The `KeyRouter` of the program. `hosts` has the keys of each service, by stored name."""

    def __init__(self, node: Node, router: Router, hosts: Mapping[str, Instances]) -> None:
        self._node = node
        self._router = router
        self._hosts = hosts

    def _shard(self, pid: KeyPid) -> int | None:
        """Return the shard of a key, or None if this build has no service with such keys."""
        host = self._hosts.get(pid.service)
        if host is None or not host.sharded.is_key(pid.key):
            return None
        try:
            return shard_of(pid.key)
        except ValueError:
            return None

    def _instance(self, pid: KeyPid) -> Instance | None:
        host = self._hosts.get(pid.service)
        instance = None if host is None else host.region.running.get(pid.key)
        return instance if instance is not None and instance.id == pid.id else None

    def _address(self, pid: KeyPid) -> Process | None:
        """Return the process of `pid` if it is the reply address of an open call on this node."""
        host = self._hosts.get(pid.service)
        server = None if host is None else host.region.running.get(pid.key)
        request = server.open_request(pid.id) if isinstance(server, KeyServer) else None
        return None if request is None else request.address

    # ---------------------------------------------------------------------------------- queries

    def process_of(self, pid: KeyPid) -> Process | None:
        """Return the process of a key on this node, and create it if the key has none yet."""
        instance = self._instance(pid)
        if isinstance(instance, Dormant):
            instance = self._hosts[pid.service].wake(instance)
        return instance.process if isinstance(instance, KeyServer) else self._address(pid)

    def node_of(self, pid: KeyPid) -> str:
        """Return the name of the node that has the key or should get it, or "" if none does."""
        if (shard := self._shard(pid)) is None or not self._node.cluster.is_started:
            return ""
        if self._instance(pid) is not None:
            return self._node.cluster.name
        return self._hosts[pid.service].region.table.owners[shard]

    def status_of(self, pid: KeyPid) -> str:
        """Return `local`, `blocked`, `ended`, or `remote` for a key that may be on another node."""
        if (instance := self._instance(pid)) is not None:
            return "blocked" if isinstance(instance, Blocked) else "local"
        if self._address(pid) is not None:
            return "local"
        if (shard := self._shard(pid)) is None:
            return "ended"
        region = self._hosts[pid.service].region
        return "ended" if shard in region.table.open and pid.key not in region.slots else "remote"

    def without_process(self) -> list[PassiveKey]:
        """Return this node's keys that have no process at the moment, the blocked ones first."""
        instances = [item for host in self._hosts.values() for item in host.region.running.values()]
        blocked = [item for item in instances if isinstance(item, Blocked)]
        return [*blocked, *(item for item in instances if isinstance(item, Dormant))]

    def prepare_to_terminate(self) -> None:
        """Create the processes of the keys that have a `terminate` block."""
        for host in self._hosts.values():
            if host.sharded.service.terminate is not None:
                host.wake_all()

    # ------------------------------------------------------------------------------- operations

    def send(self, pid: KeyPid, message: object) -> None:
        """Send a message. The running process waits while the connection is full."""
        host = self._hosts.get(pid.service)
        server = None if host is None else host.region.receptive(pid.key)
        operation = None
        if isinstance(message, TypedMessage):
            operation = ops.Message(pid.id, message.content, portable(message.type))
        elif isinstance(server, KeyServer) and server.id == pid.id and self._router.has_shortcuts:
            server.process.send(message)
            return
        role: object = key_role(scheduler.running)
        is_own = role is not None and host is not None and host.region.running.get(pid.key) is role
        if is_own and (address := self._address(pid)) is not None:
            # An entry would come too late if the key is about to stop.
            address.send(without_type(message))
        elif (shard := self._shard(pid)) is None:
            record_dead_letter(pid, "unknown_service")
        else:
            self._router.cast(
                pid.service, pid.key, shard, operation or ops.Message(pid.id, message)
            )

    def check(self, message: object) -> None:
        """Panic if the node has peers, and cannot send them `message`."""
        if self._router.connections:
            try:
                self._node.terms.pack(without_type(message))
            except Exception as error:
                raise Panic(unsendable_message(error)) from None

    def admit(self, pid: KeyPid, message: object) -> None:
        """Prepare a held send. See `Pid.admit`."""
        if self._instance(pid) is None and (shard := self._shard(pid)) is not None:
            self._router.admit(pid.service, shard, message)

    def exit(self, pid: KeyPid, sender: Pid, reason: Reason) -> None:
        """Send an exit signal."""
        signal = ops.Exit(pid.id, sender.key_pid or sender, reason.kind, text_to_wire(reason.text))
        self._post(pid, signal, sender)

    def down(self, pid: KeyPid, ref: int, target: Pid, reason: Reason) -> None:
        """Tell a key that the target of its monitor `ref` has exited."""
        self._post(
            pid, ops.Down(pid.id, ref, target, reason.kind, text_to_wire(reason.text)), target
        )

    def _post(self, pid: KeyPid, operation: ops.Operation, sender: Pid) -> None:
        if (shard := self._shard(pid)) is not None:
            number = sender.number if isinstance(sender, Process) else 0
            self._router.post(pid.service, pid.key, shard, operation, number)

    def monitor(self, pid: KeyPid, ref: int, watcher: Pid) -> None:
        """Call `watcher.down(ref, …)` when the key stops or loses its state."""
        if self._shard(pid) is None:
            watcher.down(ref, pid, NOPROC)
        else:
            KeyMonitor(self._router, pid.service, pid.key, pid).monitor(ref, watcher)

    def demonitor(self, ref: int, watcher: Pid) -> None:
        """Cancel `monitor`."""
        if (monitor := HELD.get((watcher, ref))) is not None:
            monitor.demonitor(ref, watcher)

    def call(
        self,
        me: Process,
        pid: KeyPid,
        handler: ops.HandlerName,
        arguments: tuple[Any, ...],
        ms: int | None,
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        """Perform an ask, a confirmed delivery or a stop. The result is as for `Pid.call`."""
        operation: ops.Operation
        if self._shard(pid) is None:
            return None, NO_PROCESS
        if handler == ASK:
            operation = ops.Ask(pid.id, arguments)
        elif handler == DELIVERY:
            operation = ops.Delivery(pid.id, arguments)
        elif handler == STOP:
            operation = ops.Stop(pid.id)
        else:
            text = "the process is a key, which is called by its key and not its pid"
            return None, Failure(Cause.NO_SERVICE, text)
        own = me.key_pid
        if own is not None and (own.service, own.key) == (pid.service, pid.key):
            # A key that has started again may still have its earlier pid.
            if own.id != pid.id and self._address(pid) is None:
                return None, NO_PROCESS
            if handler == DELIVERY and not arguments:
                return None, None
        try:
            return (
                yield from self._router.call(me, pid.service, pid.key, operation, handler, ms)
            ), None
        except CallFailed as failure:
            return None, failure.failure
