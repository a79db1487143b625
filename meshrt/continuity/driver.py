"""This program as one that takes part in clustered work: the state machine, the process by which it
talks with those of other nodes, and those who wait for an answer.

The process has a global name with the node's name in it, by which the others find it.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Generator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.continuity.state_machine import Deliver, Effects, Run, SendToNode, WorkState
from meshrt.continuity.status import events_as_json, records_as_json
from meshrt.continuity.workers import start_work
from meshrt.node.admin_server import INQUIRIES
from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.timers import Timer
from meshrt.values import Atom

LIMIT: Final = 5000
"""Milliseconds that an answer may take, if `MESH_CLUSTER_ANSWER_MS` does not say otherwise."""

# Seconds after which the same is asked again.
_AGAIN: Final = 1.0

# Seconds after a change of the nodes in which all of them have heard of it.
_SETTLED: Final = 1.0

_UP, _DOWN, _REVIEW = Atom("nodeup"), Atom("nodedown"), Atom("review")

# Milliseconds before a name is tried again.
_PAUSE: Final = 100


class _Waiter:
    """A process that waits for an answer."""

    __slots__ = ("answer", "process")

    def __init__(self, process: Process) -> None:
        self.process = process
        self.answer: Deliver | None = None


class ContinuityDriver:
    """One run of a program as the node `node`, from its start to its stop."""

    def __init__(self, node: str, creation: int) -> None:
        works = {*DECLARED.works, *DECLARED.routes}
        self.node = node
        self.creation = creation
        self.work_state = WorkState(f"{node}#{creation}", works)
        self.api: Any = sys.modules["meshrt.node.api"]
        self._limit = _limit(os.environ.get("MESH_CLUSTER_ANSWER_MS", "")) / 1000
        self._waiters: dict[str, _Waiter] = {}
        self._review: Timer | None = None
        self.listening = False
        self.process = spawn(_talk, self)
        INQUIRIES["continuity"] = partial(records_as_json, self.work_state)
        INQUIRIES["diagnostics"] = partial(events_as_json, self.work_state)

    @property
    def alone(self) -> bool:
        """Whether no other node takes part."""
        return len(self.work_state.nodes) == 1

    @property
    def acquainted(self) -> bool:
        """Whether the nodes that are connected have said what they know."""
        return self.listening and len(self.work_state.told) == len(self.work_state.nodes)

    def carry_out(self, effects: Effects) -> None:
        """Do what the state machine wants done. The running process may have to wait for room in a
        connection."""
        for effect in effects:
            match effect:
                case SendToNode(node, message):
                    self.api.whereis(_name_at(node)).send(message)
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
        """The answer to what the state machine has been asked; None if there is none in time."""
        ticket, effects = asked
        waiter = self._waiters[ticket] = _Waiter(me)
        end = monotonic() + self._limit
        scheduler.operations += 1
        try:
            self.carry_out(effects)
            while waiter.answer is None:
                now = monotonic()
                if now >= end:
                    return None
                me.awaiting = waiter
                due = min(now + _AGAIN, end)
                timer = scheduler.timers.start(due, lambda _timer: me.answer(waiter, None))
                try:
                    yield
                finally:
                    scheduler.timers.cancel(timer)
                if waiter.answer is None:
                    self.carry_out(self.work_state.again(ticket))
            return waiter.answer
        finally:
            scheduler.operations -= 1
            del self._waiters[ticket]
            if me.awaiting is waiter:
                me.awaiting = None

    # Other nodes.

    def meet(self, node: str) -> None:
        """A node is connected; it may take part or not."""
        if self.api.whereis(_name_at(node)).maybe_alive:
            self.carry_out(self.work_state.joined(node))

    def hear(self, message: Any) -> None:
        """A message for the process."""
        before = len(self.work_state.nodes)
        match message:
            case (Atom() as kind, str(node)):
                if kind is _UP:
                    self.meet(node)
                elif kind is _DOWN:
                    self.carry_out(self.work_state.left(node))
            case Atom():
                self.carry_out(self.work_state.review())
            case _:
                self.carry_out(self.work_state.received(message))
        if len(self.work_state.nodes) != before:
            if self._review is not None:
                scheduler.timers.cancel(self._review)
            due = monotonic() + _SETTLED
            self._review = scheduler.timers.start(due, lambda _timer: self.process.send(_REVIEW))


def _limit(text: str) -> int:
    """Milliseconds; what makes no sense is ignored."""
    text = text.strip()
    return int(text) if text.isascii() and text.isdigit() and int(text) else LIMIT


def _name_at(node: str) -> str:
    return f"Continuity {node}"


def _talk(me: Process, driver: ContinuityDriver) -> Generator[Any, Any, None]:
    """What the process does."""
    api = driver.api
    while (yield from api.register(me, _name_at(driver.node), me)):
        # Undecided, or the process of the node's last start still has the name.
        yield from me.sleep(_PAUSE)
    api.monitor_all()
    for node in api.nodes():
        driver.meet(node)
    driver.listening = True
    while True:
        driver.hear((yield from me.receive()))


_driver: RunLocal[ContinuityDriver] = RunLocal()


def current_driver() -> ContinuityDriver | None:
    """This program's part in clustered work; None if it is no node. It takes part from the first
    call on."""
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
