"""Trace events for the keys of sharded services: starts, requests, replies, exits and losses.

`node_events` records their moves, and `message_events` the messages that reach their processes.
"""

from collections.abc import Generator, Iterator
from contextlib import contextmanager
from typing import Any, Final

from meshrt.cluster.wire.messages import CallReply
from meshrt.sim import patches
from meshrt.sim.boundaries import reach
from meshrt.sim.events.message_events import ORIGINS, PUBLICATIONS, record_reply
from meshrt.sim.events.node_events import KEY_CALLS
from meshrt.sim.events.recording import call_text, is_polling, machine_of, name_of, record, show
from meshrt.sim.kernel import Incarnation, on_kill, sim
from meshrt.sim.outside_keys import reject_outside_machines
from meshrt.sim.results import TEST
lazy from meshrt.cluster.sharding.protocol import entries as ops
lazy from meshrt.cluster.sharding.protocol.region import Loss
lazy from meshrt.cluster.sharding.protocol.slots import Saved, Snapshot, Stopped
lazy from meshrt.values.failure import Failure

# The `Instances` of each incarnation.
_hosts: Final[dict[Incarnation, list[Any]]] = {}

# The `Agreement` of each incarnation with sharded services, also after its death.
_agreements: Final[dict[Incarnation, Any]] = {}


def is_last_host(incarnation: Incarnation) -> bool:
    """Return whether it hosts a sharded service whose other hosts are all down or joining."""
    if (own := _agreements.get(incarnation)) is None:
        return False

    def can_take_keys(host: Incarnation) -> bool:
        member = _agreements[host].member
        has_joined = member.level or member.name in own.peers
        return host.alive and not (host.paused or host.is_stopping) and bool(has_joined)

    for service in own.member.services:
        others = [
            host
            for host, agreement in _agreements.items()
            if host.machine is not incarnation.machine and service in agreement.member.services
        ]
        if others and not any(map(can_take_keys, others)):
            return True
    return False


@contextmanager
def _assigned(table: dict[Incarnation, str], text: str) -> Iterator[None]:
    """Set the running incarnation's entry of `table` for the duration of the block."""
    before = table.get(sim.running)
    table[sim.running] = text
    try:
        yield
    finally:
        del table[sim.running]
        if before is not None:
            table[sim.running] = before


@on_kill
def _trace_crash(incarnation: Incarnation) -> None:
    """Record the loss of the keys without a process. `process_events` records the others."""
    if incarnation not in _hosts:
        return
    incarnation.enter()
    try:
        for host in _hosts.pop(incarnation):
            for key in dict.fromkeys(host.region.keys()):
                is_on_its_way = key in host.region.sent
                if not (is_on_its_way or hasattr(host.region.running.get(key), "process")):
                    title = host.sharded.title(key)
                    sim.record(incarnation.name, "lost", f"{title} loses its state", subject=title)
    finally:
        if sim.current is not None:
            sim.current.enter()


@patches.each_copy("meshrt.cluster.sharding.driver")
def _install(_module: object) -> None:
    from meshrt.cluster.sharding.driver import PARTS
    from meshrt.cluster.sharding.instance import Blocked
    from meshrt.cluster.sharding.instances import LOSSES, Instances
    from meshrt.cluster.sharding.router import Router
    from meshrt.cluster.sharding.services import SERVICES
    from meshrt.process.behaviours.call_failure import CallFailed
    from meshrt.process.core.process import Process
    from meshrt.process.core.reason import Reason
    from meshrt.process.core.scheduler import scheduler

    def running() -> Process | None:
        process = scheduler.running
        return process if isinstance(process, Process) and process.alive else None

    class RecordedRouter(Router):
        def __init__(self, *arguments: Any) -> None:
            super().__init__(*arguments)
            self.has_shortcuts = sim.options.uses_fast_paths
            KEY_CALLS[sim.running] = self._calls

        def call(
            self, me: Process, service: str, key: Any, operation: Any, name: Any, ms: int | None
        ) -> Generator[Any, Any, Any]:
            try:
                return (yield from super().call(me, service, key, operation, name, ms))
            except CallFailed as failure:
                if isinstance(operation, ops.Invoke):
                    title = SERVICES[service].title(key)
                    text = call_text(title, name[1], operation.arguments)
                    record("failure", f"{text} failed: {failure.failure}", subject=title)
                raise

        def cast(self, service: str, key: Any, shard: int, operation: ops.Operation) -> None:
            super().cast(service, key, shard, operation)
            if isinstance(operation, ops.Message) and self.owner(service, shard):
                reach(f"after send {getattr(operation.message, 'mesh_name', '')}".rstrip())

        def on_reply(self, reply: CallReply) -> None:
            call = self._calls.get(reply.request)
            # A reply address records the later reply that it gets.
            address = getattr(call, "address", None)
            if reply.ok and call and call.caller and (address is None or address.alive):
                record_reply(reply.value, running(), call.caller)
            super().on_reply(reply)

    class RecordedInstances(Instances):
        def __init__(self, *arguments: Any) -> None:
            super().__init__(*arguments)
            self.has_dormancy = sim.options.has_dormant_keys
            _agreements[sim.running] = self.agreement
            _hosts.setdefault(sim.running, []).append(self)

        def _record(self, kind: str, key: Any, text: str, *, is_detail: bool = False) -> None:
            title = self.sharded.title(key)
            sim.record(
                sim.running.name, kind, f"{title} {text}", subject=title, is_detail=is_detail
            )

        def start(self, key: Any, shard: int) -> Any:
            if sim.running.name == TEST and sim.has_own_machines:
                reject_outside_machines(self.sharded.name)
            server: Any = super().start(key, shard)
            self._record("key", key, f"starts as {show((server.process.key_pid,))}")
            return server

        def restore(self, key: Any, shard: int, saved: Saved) -> Any:
            instance = super().restore(key, shard, saved)
            if isinstance(instance, Blocked):
                self._record("failure", key, f"is blocked: {saved.problem}")
            elif instance is None and saved.problem is not None:
                self._record("failure", key, f"must return to another node: {saved.problem}")
            elif instance is not None and instance.id == saved.id:
                self._record("key", key, "continues", is_detail=True)
            return instance

        def on_exit(self, instance: Any, snapshot: Snapshot, reason: Reason) -> None:
            if isinstance(snapshot, Stopped) and not scheduler.exiting:
                text = f"exits ({reason.text}), which discards its state"
                self._record("key", instance.key, text)
            super().on_exit(instance, snapshot, reason)

        def state_lost(self, key: Any, loss: Loss, detail: str = "") -> None:
            self._record("lost", key, f"loses its state, because {LOSSES[loss]}")
            super().state_lost(key, loss, detail)

        def accept(self, instance: Any, entry: ops.Entry) -> None:
            operation, machine = entry.operation, sim.running.name
            origin = machine_of(entry.sender.name) if entry.sender else machine
            is_stale = isinstance(operation, ops.PidOperation) and (
                instance is None or instance.id != operation.id
            )
            if is_stale and isinstance(operation, ops.Message):
                text = f"{self._describe(operation)} is lost: its key has stopped or lost its state"
                sim.record(machine, "lost", text, origin, machine)
            elif not (instance is None or is_stale or isinstance(instance, Blocked)):
                self._record_request(self.sharded.title(instance.key), entry, origin)
            # An entry may have waited, so the node is no longer delivering what has brought it.
            group = PUBLICATIONS.get(sim.running) or " in a group"
            suffix = group if isinstance(operation, ops.Publication) else ""
            with _assigned(ORIGINS, origin), _assigned(PUBLICATIONS, suffix):
                super().accept(instance, entry)

        def _record_request(self, title: str, entry: ops.Entry, origin: str) -> None:
            machine = sim.running.name
            match entry.operation:
                case ops.Invoke(name, arguments) | ops.ClientCast((tuple(name), arguments)):
                    if handler := self.sharded.service.handlers.get(name[1]):
                        sender = "" if entry.sender else name_of(running() or "")
                        source, target = f"{origin} {sender}".rstrip(), f"{machine} {title}"
                        text = call_text(title, handler.name, arguments)
                        is_poll = not entry.sender and is_polling()
                        sim.record(
                            machine, "message", text, source, target, subject=title, is_poll=is_poll
                        )
                case ops.OpenCall(_, handler_name):
                    text = f"{title} still owes the reply to `{handler_name}`"
                    sim.record(machine, "key", text, subject=title)

        def refuse(self, entry: ops.Entry, failure: Failure) -> None:
            # The caller records the failure of a call.
            if entry.request is None and not entry.operation.is_control:
                text = f"{self._describe(entry.operation)} is lost: {failure}"
                sim.record(sim.running.name, "lost", text)
            super().refuse(entry, failure)

        def _describe(self, operation: ops.Operation) -> str:
            match operation:
                case ops.Invoke(name, arguments):
                    return call_text(self.sharded.name, name[1], arguments)
                case ops.Message(_, message) | ops.Publication(_, message):
                    return f"{show((message,))} for {self.sharded.name}"
            return f"a message for {self.sharded.name}"

    PARTS.router, PARTS.host = RecordedRouter, RecordedInstances
