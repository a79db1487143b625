"""`Node.map`: a queue of items that the nodes of a cluster work through.

Each node has up to `concurrency` *slots*. A slot is a job of the caller, which takes an item from
the queue, calls the function on its node, and repeats that. A faster node therefore takes more
items, and the caller's exit stops all of them.

A slot exits when the queue is empty or its node has become unsuitable. Whenever that happens or the
cluster changes, the caller starts the slots that are missing.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable, Generator
from math import inf
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.cluster.node import api
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.state.calls import INTERRUPTED, has_not_begun
from meshrt.cluster.state.effects import NOCONNECTION
from meshrt.cluster.wire.messages import Send
from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.async_stdio import can_show_status, show_status
from meshrt.system.stdio import queue_error_line
from meshrt.values import Err, Panic
from meshrt.values.collections.list import List

if TYPE_CHECKING:
    from meshrt.cluster.state.session import Session

# The runs of an item whose nodes are lost. An item that kills its node must not kill all of them.
_MAX_RUNS: Final = 3

# The seconds without a suitable node after which the remaining items fail.
_NODE_TIMEOUT: Final = 60.0

# The width of the progress bar, and the interval of its updates.
_CELLS: Final = 20
_REDRAW_SECONDS: Final = 0.1


class ParallelMap:
    """One call of `Node.map`. A node is represented by its session, and this node by None."""

    def __init__(self, items: List, function: Callable[..., Any], role: str | None) -> None:
        self._node = api.hosting_node("use `Node.map`")
        self._items, self._function, self._role = [*items], function, role
        # An item keeps this result if a tool kills its slot.
        self._results: list[Any] = [Err("exit: killed")] * len(items)
        self._queue = deque(range(len(items)))
        self._losses: Counter[int] = Counter()
        self._slots: dict[Process, Session | None] = {}
        self._refusals: dict[Session | None, str] = {}
        self._finished = self._failed = 0
        self._started_at = self._active_at = self._node.now

    async def run(self, caller: Process, concurrency: int, progress: bool) -> List:
        """Return the result of each item. Panics if the function cannot be sent."""
        self._check_function()
        redraw_at = self._started_at if progress and self._items and can_show_status() else inf
        try:
            while self._queue or self._slots:
                self._start_slots(caller, concurrency)
                deadline = inf if self._slots else self._active_at + _NODE_TIMEOUT
                if (now := self._node.now) >= deadline:
                    self._fail_remaining()
                    break
                if now >= redraw_at:
                    redraw_at = now + _REDRAW_SECONDS
                    show_status(self._progress_bar())
                with trio.move_on_at(min(deadline, redraw_at)):
                    await self._node.wait_for_change()
        finally:
            show_status("")
        if redraw_at < inf:
            queue_error_line(self._progress_bar())
        return List.adopt(self._results)

    def _check_function(self) -> None:
        # Otherwise, its captures would be encoded in vain for each item.
        try:
            if self._node.cluster.is_started:
                self._node.codec.encode(Send(0, 0, self._function))
        except Exception as error:
            raise Panic(unsendable_message(error)) from None

    def _progress_bar(self) -> str:
        finished, total = self._finished, len(self._items)
        seconds = self._node.now - self._started_at
        text = f"[{'#' * (_CELLS * finished // total):{_CELLS}}] {finished}/{total}"
        text += f", {self._failed} failed" if self._failed else ""
        if 0 < finished < total and self._slots:
            return f"{text}, {seconds * (total / finished - 1):.0f} s left"
        is_waiting = finished < total and not self._slots
        return f"{text}, waiting for a node" if is_waiting else f"{text}, {seconds:.0f} s"

    def _is_suitable(self, session: Session | None) -> bool:
        cluster = self._node.cluster
        if session is None:
            # Even while this node stops, it serves the work that it is finishing.
            roles = cluster.settings.roles
        elif session.is_listed and cluster.sessions.of(session.connection) is session:
            roles = session.roles
        else:
            return False
        return (self._role is None or self._role in roles) and session not in self._refusals

    def _start_slots(self, caller: Process, concurrency: int) -> None:
        """Start a slot for each queued item, in turn on each suitable node that has room."""
        counts, limit = Counter(self._slots.values()), len(self._slots) + len(self._queue)
        nodes = deque(filter(self._is_suitable, [*self._node.cluster.sessions.all(), None]))
        while nodes and len(self._slots) < limit:
            if counts[session := nodes.popleft()] < concurrency:
                slot = job.start(caller, Suspending(self._work), session)
                slot.at_exit(self._on_slot_exit)
                self._slots[slot] = session
                counts[session] += 1
                nodes.append(session)

    def _on_slot_exit(self, slot: Process) -> None:
        del self._slots[slot]
        self._node.announce_change()

    def _work(self, me: Process, session: Session | None) -> Generator[Any, Any, None]:
        where = None if session is None else session.name
        while self._queue and self._is_suitable(session):
            at = self._queue.popleft()
            try:
                result = yield from api.call(me, where, inf, self._function, (self._items[at],))
            except Panic as failure:
                result = Err(f"panic: {failure.message}")
                yield me.yield_turn()
            if result.__class__ is Err and self._runs_again(at, session, result._0):
                self._queue.appendleft(at)
            else:
                self._finish(at, result)

    def _finish(self, at: int, result: object) -> None:
        self._results[at] = result
        self._finished += 1
        self._failed += result.__class__ is Err
        self._active_at = self._node.now

    def _runs_again(self, at: int, session: Session | None, error: str) -> bool:
        """Record the error of the item `at`, and return whether the item goes back to the queue."""
        if has_not_begun(error):
            self._refusals[session] = error
            return True
        has_stopped = error == INTERRUPTED and session is not None and session.is_leaving
        if not has_stopped and error != NOCONNECTION.text:
            return False
        self._active_at = self._node.now
        self._losses[at] += 1
        return self._losses[at] < _MAX_RUNS

    def _fail_remaining(self) -> None:
        role = "" if self._role is None else f" with the role `{self._role}`"
        text = f"nonode: no node{role} has accepted an item for {_NODE_TIMEOUT:g} s"
        if self._refusals:
            text += f" ({[*self._refusals.values()][-1]})"
        for at in self._queue:
            self._finish(at, Err(text))
