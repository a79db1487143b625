"""`Node.map`: a queue of items that the nodes of a cluster work through.

Each node has up to `concurrency` *slots*. A slot is a job of the caller, which takes an item from
the queue, calls the function on its node, and repeats that. A faster node therefore takes more
items, and the caller's exit stops all of them.

A slot exits when no item is left for its node. Whenever that happens or the cluster changes,
the caller starts the slots that are missing.
"""

from collections import Counter, defaultdict, deque
from collections.abc import Callable, Generator
from itertools import chain
from math import inf
from typing import Any, Final, NamedTuple

import trio

from meshrt.cluster.node import api
from meshrt.cluster.remote.sending import unsendable_message
from meshrt.cluster.wire.messages import CallReply, CallStatus, Send
from meshrt.process.behaviours import job
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.async_stdio import can_show_status, show_status
from meshrt.system.settings import NODE_ROLES
from meshrt.system.stdio import queue_error_line
from meshrt.values import Err, Panic
from meshrt.values.collections.list import List
lazy from meshrt.cluster.state.session import Session

_MAX_RUNS: Final = 3
"""The times that an item of `Node.map` runs if it loses its node each time.

Limit (clusters, runs): The result of the item is `Err("noconnection")`.

An item that kills its node must not kill all of them.
"""

_NODE_TIMEOUT: Final = 60.0
"""The wait of `Node.map` for a node that can take an item.

Limit (clusters, seconds): The remaining results are `Err("nonode: …")`.
"""

# The width of the progress bar, and the interval of its updates.
_CELLS: Final = 20
_REDRAW_SECONDS: Final = 0.1


class _Restriction(NamedTuple):
    """The limits on where a queued item may run.

    Attributes:
        refused_by: The nodes whose builds lack a type or a function in the item.
        is_last_run: Whether another loss fails the item. A node runs one such item at a time, so
            an item that kills its node does not take its neighbours with it in every run.
    """

    refused_by: "frozenset[Session | None]" = frozenset()
    is_last_run: bool = False


class ParallelMap:
    """One call of `Node.map`. A node is represented by its session, and this node by None."""

    def __init__(self, items: List, function: Callable[..., Any], role: str | None) -> None:
        self._node = api.hosting_node("use `Node.map`")
        self._items, self._function, self._role = [*items], function, role
        # An item keeps this result if a tool kills its slot.
        self._results: list[Any] = [Err("exit: killed")] * len(items)
        self._queues = defaultdict(deque, {_Restriction(): deque(range(len(items)))})
        self._in_last_run: set[Session | None] = set()
        self._losses: Counter[int] = Counter()
        self._slots: dict[Process, Session | None] = {}
        self._without_function: set[Session | None] = set()
        self._refusal = ""
        self._lacks_role = False
        self._finished = self._failed = 0
        self._started_at = self._active_at = self._node.now

    async def run(self, caller: Process, concurrency: int, progress: bool) -> List:
        """Return the result of each item. Panics if the function cannot be sent."""
        self._check_function()
        redraw_at = self._started_at if progress and self._items and can_show_status() else inf
        try:
            while self._slots or any(self._queues.values()):
                self._start_slots(caller, concurrency)
                self._report_missing_role()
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

    def _report_missing_role(self) -> None:
        """Log a warning whenever the map begins to wait for a role that no node has."""
        role, has_reported = self._role, self._lacks_role
        self._lacks_role = not (
            role is None or self._slots or self._node.cluster.nodes_with_role(role)
        )
        if self._lacks_role and not has_reported:
            self._node.report(
                f"Node.map: no running node has the role `{role}`. Start one with "
                f"{NODE_ROLES}={role}, or the remaining items fail after {_NODE_TIMEOUT:g} s"
            )

    def _progress_bar(self) -> str:
        finished, total = self._finished, len(self._items)
        seconds = self._node.now - self._started_at
        text = f"[{'#' * (_CELLS * finished // total):{_CELLS}}] {finished}/{total}"
        text += f", {self._failed} failed" if self._failed else ""
        if 0 < finished < total and self._slots:
            return f"{text}, {seconds * (total / finished - 1):.0f} s left"
        is_waiting = finished < total and not self._slots
        return f"{text}, waiting for a node" if is_waiting else f"{text}, {seconds:.0f} s"

    def _next_queue(self, session: Session | None) -> _Restriction | None:
        """Return the key of the queue whose first item the node can take now, or None."""
        cluster = self._node.cluster
        if session is None:
            # Even while this node stops, it serves the work that it is finishing.
            roles = cluster.settings.roles
        elif session.is_listed and cluster.sessions.of(session.connection) is session:
            roles = session.roles
        else:
            return None
        if (self._role is None or self._role in roles) and session not in self._without_function:
            for key, queue in self._queues.items():
                is_busy = key.is_last_run and session in self._in_last_run
                if queue and session not in key.refused_by and not is_busy:
                    return key
        return None

    def _start_slots(self, caller: Process, concurrency: int) -> None:
        """Start a slot for each queued item, in turn on each suitable node that has room."""
        counts = Counter(self._slots.values())
        limit = len(self._slots) + sum(map(len, self._queues.values()))
        nodes = deque(filter(self._next_queue, [*self._node.cluster.sessions.all(), None]))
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

    def _work(self, me: Process, session: Session | None) -> Generator[Any, Any]:
        where = None if session is None else session.name
        while key := self._next_queue(session):
            at = self._queues[key].popleft()
            if key.is_last_run:
                self._in_last_run.add(session)
            try:
                reply = yield from api.call(me, where, inf, self._function, (self._items[at],))
            except Panic as failure:
                reply = CallReply(0, CallStatus.FAILED, None, f"panic: {failure.message}")
                yield me.yield_turn()
            if key.is_last_run:
                self._in_last_run.remove(session)
            if self._runs_again(at, session, reply):
                refused_by = key.refused_by | ({session} if reply.status.is_refusal else set())
                is_last_run = self._losses[at] == _MAX_RUNS - 1
                self._queues[_Restriction(refused_by, is_last_run)].appendleft(at)
            else:
                self._finish(at, api.result_of(reply))

    def _finish(self, at: int, result: object) -> None:
        self._results[at] = result
        self._finished += 1
        self._failed += result.__class__ is Err
        self._active_at = self._node.now

    def _runs_again(self, at: int, session: Session | None, reply: CallReply) -> bool:
        """Record a refusal or a loss of the item `at`. Return whether it goes back to the queue."""
        if reply.status.is_refusal:
            if reply.status is not CallStatus.STOPPING and reply.text != self._refusal:
                # The results would show the reason only after a minute, or not at all.
                name = self._node.cluster.name if session is None else session.name
                self._node.report(f"Node.map: {name} {reply.text[:1000]}")
            self._refusal = reply.text
            if reply.status is not CallStatus.BAD_ARGUMENT:
                self._without_function.add(session)
            return True
        if not reply.status.is_loss:
            return False
        self._active_at = self._node.now
        self._losses[at] += 1
        return self._losses[at] < _MAX_RUNS

    def _fail_remaining(self) -> None:
        role = "" if self._role is None else f" with the role `{self._role}`"
        text = f"nonode: no node{role} has accepted an item for {_NODE_TIMEOUT:g} s"
        if self._refusal:
            text += f" ({self._refusal})"
        for at in chain(*self._queues.values()):
            self._finish(at, Err(text))
