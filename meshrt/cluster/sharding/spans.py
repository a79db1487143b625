"""The spans of requests for keys. Import this module only while tracing is on.

A call has a CLIENT span even if its key is local, because it may wait for a move.
"""

from collections.abc import Generator
from typing import Any

from meshrt.cluster.sharding.protocol.entries import HandlerName, Invoke, Operation
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.wire.connection import TRACING
from meshrt.process.behaviours.service import HANDLER_NAMES
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.tracing.spans import CLIENT, CURRENT, Span, run_in


class TracedRouter(Router):
    """A router that records the calls in a trace, and adds the context to calls and casts."""

    is_traced = True
    has_shortcuts = False

    def call(
        self,
        me: Process,
        service: str,
        key: Key,
        operation: Operation,
        name: HandlerName,
        ms: int | None,
    ) -> Generator[Any, Any, Any]:
        steps = super().call(me, service, key, operation, name, ms)
        if me not in CURRENT or not isinstance(operation, Invoke) or name not in HANDLER_NAMES:
            return steps
        span = Span(CURRENT[me], ".".join(HANDLER_NAMES[name]).removeprefix("Main."), CLIENT)
        span.set("mesh.key", str(key))
        return run_in(span, iter, steps)

    def _context(self, owner: str) -> str:
        span = CURRENT.get(scheduler.running)
        is_accepted = not owner or TRACING in self.connections[owner].peer.features
        return span.context if span is not None and is_accepted else ""
