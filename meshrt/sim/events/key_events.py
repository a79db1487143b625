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
    from meshrt.cluster.sharding.instances import Instances, KeyServer
    from meshrt.cluster.sharding.protocol.slots import DELIVER, Entry, Snapshot
    from meshrt.cluster.sharding.router import Router
    from meshrt.cluster.sharding.services import SERVICES
    from meshrt.process.behaviours.call_failure import CallFailed
    from meshrt.process.core.process import Process
    from meshrt.process.core.scheduler import scheduler

    def running() -> Process | None:
        process = scheduler.running
        return process if isinstance(process, Process) and process.alive else None

    class RecordedRouter(Router):
        def __init__(self, *arguments: Any) -> None:
            super().__init__(*arguments)
            KEY_CALLS[sim.running] = self._calls

        def call(
            self, me: Process, key: Any, name: Any, arguments: Any, *rest: Any, **options: Any
        ) -> Generator[Any, Any, Any]:
            try:
                return (yield from super().call(me, key, name, arguments, *rest, **options))
            except CallFailed as failure:
                title = SERVICES[name[0]].title(key)
                text = f"{call_text(title, name[1], arguments)} failed: {failure.text}"
                record("failure", text, subject=title)
                raise

        def on_reply(self, reply: CallReply) -> None:
            # The query of a monitor has no process that waits for it.
            caller = getattr(self._calls.get(reply.request), "on_reply", None)
            if reply.ok and isinstance(caller := getattr(caller, "__self__", None), Process):
                record_reply(reply.value, running(), caller)
            super().on_reply(reply)

    class RecordedInstances(Instances):
        def start(self, key: Any, snapshot: Snapshot | None) -> KeyServer:
            # An assertion would otherwise read a new key of the test's own, and might pass.
            if sim.running.name == TEST and sim.has_own_machines:
                subject = f"{self.sharded.name} outside the machines"
                sim.fail("not simulated", f"not simulated: {subject}. Use it through `Sim.on`")
            server = super().start(key, snapshot)
            has_moved = snapshot is not None and snapshot.id == server.id
            text = f"{server.title} {'resumes' if has_moved else 'starts'} as {server.process}"
            sim.record(sim.running.name, "key", text, subject=server.title, is_detail=has_moved)
            return server

        def accept(self, instance: Any, entry: Entry) -> None:
            is_wrapped = entry.handler[1] == DELIVER and entry.arguments
            name, arguments = entry.arguments if is_wrapped else (entry.handler, entry.arguments)
            if handler := self.sharded.service.handlers.get(name[1]):
                machine = sim.running.name
                title = instance.title
                sender = f"{machine} {name_of(running() or '')}".rstrip()
                source = machine_of(entry.node) if entry.node else sender
                text = call_text(title, handler.name, arguments)
                sim.record(machine, "message", text, source, f"{machine} {title}", subject=title)
            super().accept(instance, entry)

    PARTS.router, PARTS.host = RecordedRouter, RecordedInstances
