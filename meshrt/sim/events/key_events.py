"""Trace events for the keys of sharded services: starts, requests and replies.

`node_events` records their moves, and `process_events` their exits.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import Any

from meshrt.cluster.wire.messages import CallReply
from meshrt.sim import patches
from meshrt.sim.events.message_events import record_reply
from meshrt.sim.events.node_events import KEY_CALLS
from meshrt.sim.events.recording import call_text, machine_of, name_of, record
from meshrt.sim.kernel import sim
from meshrt.sim.results import TEST


@patches.each_copy("meshrt.cluster.sharding.driver")
def _install(_module: object) -> None:
    from meshrt.cluster.sharding.driver import PARTS
    from meshrt.cluster.sharding.instances import Instances
    from meshrt.cluster.sharding.protocol.entries import ClientCast, Entry, Invoke
    from meshrt.cluster.sharding.protocol.slots import Saved
    from meshrt.cluster.sharding.router import Router
    from meshrt.cluster.sharding.services import SERVICES
    from meshrt.process.behaviours.call_failure import CallFailed
    from meshrt.process.core.process import Process
    from meshrt.process.core.scheduler import scheduler

    def running() -> Process | None:
        process = scheduler.running
        return process if isinstance(process, Process) and process.alive else None

    class RecordedRouter(Router):
        has_shortcuts = False

        def __init__(self, *arguments: Any) -> None:
            super().__init__(*arguments)
            KEY_CALLS[sim.running] = self._calls

        def call(
            self, me: Process, service: str, key: Any, operation: Any, name: Any, ms: int | None
        ) -> Generator[Any, Any, Any]:
            try:
                return (yield from super().call(me, service, key, operation, name, ms))
            except CallFailed as failure:
                if isinstance(operation, Invoke):
                    title = SERVICES[service].title(key)
                    text = call_text(title, name[1], operation.arguments)
                    record("failure", f"{text} failed: {failure.text}", subject=title)
                raise

        def on_reply(self, reply: CallReply) -> None:
            # The query of a monitor has no process that waits for it.
            caller = getattr(self._calls.get(reply.request), "on_reply", None)
            if reply.ok and isinstance(caller := getattr(caller, "__self__", None), Process):
                record_reply(reply.value, running(), caller)
            super().on_reply(reply)

    class RecordedInstances(Instances):
        def start(self, key: Any, shard: int) -> Any:
            # An assertion would otherwise read a new key of the test's own, and might pass.
            if sim.running.name == TEST and sim.has_own_machines:
                subject = f"{self.sharded.name} outside the machines"
                sim.fail("not simulated", f"not simulated: {subject}. Use it through `Sim.on`")
            server: Any = super().start(key, shard)
            text = f"{server.title} starts as {server.process}"
            sim.record(sim.running.name, "key", text, subject=server.title)
            return server

        def restore(self, key: Any, shard: int, saved: Saved) -> Any:
            instance = super().restore(key, shard, saved)
            if instance is not None and instance.id == saved.id:
                title = self.sharded.title(key)
                sim.record(
                    sim.running.name, "key", f"{title} resumes", subject=title, is_detail=True
                )
            return instance

        def accept(self, instance: Any, entry: Entry) -> None:
            match entry.operation:
                case Invoke(name, arguments) | ClientCast((tuple(name), arguments)):
                    if handler := self.sharded.service.handlers.get(name[1]):
                        machine, title = sim.running.name, self.sharded.title(instance.key)
                        sender = f"{machine} {name_of(running() or '')}".rstrip()
                        source = machine_of(entry.sender.name) if entry.sender else sender
                        text = call_text(title, handler.name, arguments)
                        target = f"{machine} {title}"
                        sim.record(machine, "message", text, source, target, subject=title)
            super().accept(instance, entry)

    PARTS.router, PARTS.host = RecordedRouter, RecordedInstances
