"""The driver for clustered work, which executes the effects of the state machine.

It owns a process that exchanges messages with the drivers of other nodes, and it tracks the local
processes that wait for a reply. Other nodes find the process by a global name that contains this
node's name.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Generator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.continuity.event_log import EVENTS
from meshrt.continuity.state_machine import Deliver, Effects, Run, SendToNode, WorkState
from meshrt.continuity.status import events_as_json, records_as_json
from meshrt.continuity.workers import start_work
from meshrt.node.admin_server import QUERY_HANDLERS
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.timers import Timer
from meshrt.values import Atom

LIMIT: Final = 5000
"""The default reply timeout in milliseconds. `MESH_CLUSTER_ANSWER_MS` overrides it."""

# The interval in seconds at which a pending request is resent.
_RESEND_INTERVAL: Final = 1.0

# The time in seconds that a membership change is assumed to need to reach all nodes.
_SETTLED: Final = 1.0

_UP, _DOWN, _REVIEW = Atom("nodeup"), Atom("nodedown"), Atom("review")

# The delay in milliseconds before name registration is retried.
_PAUSE: Final = 100


class _Waiter:
    """A process that waits for a reply."""

    __slots__ = ("answer", "process")

    def __init__(self, process: Process) -> None:
        self.process = process
        self.answer: Deliver | None = None


class ContinuityDriver:
    """The driver for one incarnation (`creation`) of the node `node`."""

    def __init__(self, node: str, creation: int) -> None:
        self.node = node
        self.creation = creation
        self.work_state = WorkState(f"{node}#{creation}", DECLARED.works)
        self.work_state.event_log = EVENTS
        self.api: Any = sys.modules["meshrt.node.api"]
        self._limit = _limit(os.environ.get("MESH_CLUSTER_ANSWER_MS", "")) / 1000
        self._waiters: dict[str, _Waiter] = {}
        self._review: Timer | None = None
        self.listening = False
        self.process = spawn(_serve, self)
        QUERY_HANDLERS["continuity"] = partial(records_as_json, self.work_state)
        QUERY_HANDLERS["diagnostics"] = partial(events_as_json, self.work_state)

    @property
    def alone(self) -> bool:
        """Whether this is the only node that takes part in clustered work."""
        return len(self.work_state.nodes) == 1

    @property
    def is_synced(self) -> bool:
        """Whether all connected participants have finished sending their records."""
        return self.listening and len(self.work_state.synced_nodes) == len(self.work_state.nodes)

    def apply_effects(self, effects: Effects) -> None:
        """Execute the state machine's effects without blocking.

        The effects involve several nodes, so waiting for one of them would delay the others.
        """
        for effect in effects:
            match effect:
                case SendToNode(node, message):
                    self.api.post(_name_at(node), message)
                case Run(record):
                    start_work(self, record)
                case Deliver(ticket):
                    waiter = self._waiters.get(ticket)
                    if waiter is not None:
                        waiter.answer = effect
                        waiter.process.answer(waiter, None)

    def outcome(
        self, me: Process, asked: tuple[str, Effects]
    ) -> Generator[Any, Any, Deliver | None]:
        """Execute a request, given as (ticket, effects), and return its reply or None on
        timeout.
        """
        ticket, effects = asked
        waiter = self._waiters[ticket] = _Waiter(me)
        end = monotonic() + self._limit
        scheduler.operations += 1
        try:
            self.apply_effects(effects)
            while waiter.answer is None:
                now = monotonic()
                if now >= end:
                    return None
                me.awaiting = waiter
                due = min(now + _RESEND_INTERVAL, end)
                timer = scheduler.timers.start(due, lambda _timer: me.answer(waiter, None))
                try:
                    yield
                finally:
                    scheduler.timers.cancel(timer)
                if waiter.answer is None:
                    self._resend(ticket)
            return waiter.answer
        finally:
            scheduler.operations -= 1
            del self._waiters[ticket]
            if me.awaiting is waiter:
                me.awaiting = None

    def _resend(self, ticket: str) -> None:
        """Resend a pending query, unless that would only add to the backlog of its keeper."""
        match effects := self.work_state.again(ticket):
            case [SendToNode(node, ("ask", *_))] if self.api.is_congested(node):
                return
        self.apply_effects(effects)

    # Other nodes.

    def meet(self, node: str) -> None:
        """Add a newly connected node, if it takes part in clustered work."""
        if self.api.whereis(_name_at(node)).maybe_alive:
            self.apply_effects(self.work_state.joined(node))

    def handle_message(self, message: Any) -> None:
        """Handle a message that the driver's process has received."""
        before = len(self.work_state.nodes)
        match message:
            case (Atom() as kind, str(node)):
                if kind is _UP:
                    self.meet(node)
                elif kind is _DOWN:
                    self.apply_effects(self.work_state.left(node))
            case Atom():
                self.apply_effects(self.work_state.review())
            case _:
                self.apply_effects(self.work_state.received(message))
        if len(self.work_state.nodes) != before:
            if self._review is not None:
                scheduler.timers.cancel(self._review)
            due = monotonic() + _SETTLED
            self._review = scheduler.timers.start(due, lambda _timer: self.process.send(_REVIEW))


def _limit(text: str) -> int:
    """Parse a timeout in milliseconds. Return the default if `text` is invalid."""
    text = text.strip()
    return int(text) if text.isascii() and text.isdigit() and int(text) else LIMIT


def _name_at(node: str) -> str:
    return f"Continuity {node}"


def _serve(me: Process, driver: ContinuityDriver) -> Generator[Any, Any, None]:
    """Register the driver's global name and run its message loop."""
    api = driver.api
    while (yield from api.register(me, _name_at(driver.node), me)):
        # The registration timed out, or the node's previous incarnation still holds the name.
        yield from me.sleep(_PAUSE)
    api.monitor_all()
    for node in api.nodes():
        driver.meet(node)
    driver.listening = True
    while True:
        driver.handle_message((yield from me.receive()))


_driver: RunLocal[ContinuityDriver] = RunLocal()


def current_driver() -> ContinuityDriver | None:
    """Return the driver, or None if the node is not started.

    The first call creates the driver, and the node takes part in clustered work from then on.
    """
    node = sys.modules.get("meshrt.node.api")
    cluster = None if node is None else node.program_node().cluster
    creation = 0 if cluster is None else cluster.creation
    driver = _driver.value
    if driver is not None and driver.creation == creation and driver.process.alive:
        return driver
    if driver is not None and driver.process.alive:
        driver.process.interrupt(SHUTDOWN)
    _driver.value = (
        None if cluster is None or not creation else ContinuityDriver(cluster.name, creation)
    )
    return _driver.value
