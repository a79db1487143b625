"""The state machine for clustered work: placement, replication and failover.

The highest-ranked node for a key is the *keeper*, the primary for that work. All submissions go to
the keeper, which deduplicates them by key. It also chooses the executor, which is the keeper itself
if its program has the function. The next nodes in rank order hold replicas of the record. When the
keeper is lost, the next node becomes the keeper and continues from its replica.

A *request* is work whose caller waits for the result. Its record is stored only on the caller's
node, because the result is not needed if that node is lost.

If the executor is lost, the work is retried, up to `copies` attempts in total. The limit prevents
work that crashes its node from crashing the whole cluster. Late reports from a lost node are
ignored, because they belong to an older attempt. Records are totally ordered and the highest
version wins, so the order of delivery does not matter.

This module uses no sockets and no clock. Each event returns a list of effects, which may be
executed in any order.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any, Final

from meshrt.continuity.event_log import EventLog
from meshrt.continuity.record import (
    COMPLETED,
    LOST,
    REJECTED,
    SUBMITTED,
    Record,
    from_wire,
    node_of,
    to_wire,
)
from meshrt.node.placement import ranked

MAX_REQUESTS: Final = 1000
"""The number of finished requests that are retained for operators."""
MAX_WORKS: Final = 10_000
"""The number of finished work records that are retained to detect duplicate submissions."""
_MAX_ATTEMPTS: Final = 1000
_MAX_GONE: Final = 1000

ALWAYS: Final = "startup::"
"""The key prefix of work whose records never expire."""

ACCEPTED: Final = "accepted"
COMPLETE: Final = "completed"

NO_CONNECTION: Final = "noconnection"


@dataclass(frozen=True, slots=True)
class SendToNode:
    """Send the serializable `message` to the state machine on `node`."""

    node: str
    message: tuple[Any, ...]


@dataclass(frozen=True, slots=True)
class Run:
    """Run the work of `record` on this node, and then call `WorkState.finished`."""

    record: Record


@dataclass(frozen=True, slots=True)
class Deliver:
    """Deliver the single reply for `ticket` to the waiting process.

    `record` is None if the key is unknown. `result` is set only for a request.
    """

    ticket: str
    outcome: str
    record: Record | None
    result: Any


Effect = SendToNode | Run | Deliver
Effects = list[Effect]


class WorkState:
    """The clustered-work state of one node.

    Args:
        member: The node's name and incarnation, as `node#creation`.
        works: The names of the functions that this node can run.
        routes: The names of the route handlers that this node can run. It runs them for other nodes
            only after `offer`.
    """

    def __init__(self, member: str, works: Iterable[str], routes: Iterable[str] = ()) -> None:
        self.member = member
        self.node = node_of(member)
        self.works = frozenset(works)
        self._routes = frozenset(routes)
        self.event_log = EventLog()
        self.records: dict[tuple[str, str], Record] = {}
        self.takeovers = 0
        # All participating nodes, including this one, each with its member identifier and the
        # functions that it offers. Both are empty until the node's `hello` arrives.
        self.nodes: dict[str, tuple[str, frozenset[str]]] = {self.node: (member, self.works)}
        # The nodes that have finished sending their records.
        self.synced_nodes = {self.node}
        self._gone: dict[str, None] = {}
        # The pending queries of local processes, by ticket. A request has an empty query.
        self._waiting: dict[str, tuple[Any, ...]] = {}
        # The number of times that each query was reissued after a node was lost. Replies to earlier
        # versions are ignored.
        self._reissued: dict[str, int] = {}
        self._submissions = 0
        # The attempts that this node has executed, with their results. None means still running.
        self._attempts: dict[str, Record | None] = {}
        self._finished: dict[bool, deque[tuple[str, str]]] = {True: deque(), False: deque()}

    # ------------------------------------------------------------------ local operations

    def submit(
        self, key: str, digest: str, work: str, payload: str, copies: int
    ) -> tuple[str, Effects]:
        """Submit `work` to run once for `key`. Return the reply's ticket and the effects.

        If `work` is empty and the outcome is `accepted`, the program does the work itself and then
        calls `complete`.

        The outcome is `accepted`, `duplicate` (the key exists), `conflict` (the key exists with a
        different digest) or `rejected` (no node can run the work).
        """
        ticket = self._ticket()
        asked = Record(
            *("", key, digest, work, payload, copies, ticket, self.node, 1, copies - 1),
            *(SUBMITTED, self.member, ""),
        )
        return ticket, self._ask(ticket, ("submit", key, to_wire(asked)))

    def status(self, key: str) -> tuple[str, Effects]:
        """Query the record of `key`. The outcome is `found` or `missing`."""
        ticket = self._ticket()
        return ticket, self._ask(ticket, ("status", key))

    def complete(self, key: str, attempt: str) -> tuple[str, Effects]:
        """Report that the program has finished work that it runs itself.

        The outcome is `completed`, `missing` or `stale`. `stale` means that the attempt is not the
        current one, or that the runtime executes this work.
        """
        ticket = self._ticket()
        return ticket, self._ask(ticket, ("complete", key, attempt))

    def request(self, key: str, work: str, payload: Any, copies: int) -> tuple[str, Effects]:
        """Run `work` on some node and deliver its result. The outcome is `completed` or
        `rejected`.
        """
        ticket = self._ticket()
        self._waiting[ticket] = ()
        record = Record(
            *(self.node, key, "", work, payload, copies, ticket, self.node, 1, copies - 1),
            *(SUBMITTED, "", ""),
        )
        return ticket, self._assign(record)

    def offer(self, routes: Iterable[str]) -> Effects:
        """Set the route handlers that other nodes may run on this node, and announce them."""
        offered = self.member, self.works.union(routes)
        if offered == self.nodes[self.node]:
            return []
        self.nodes[self.node] = offered
        return [self._hello(node) for node in self.nodes if node != self.node]

    def _hello(self, node: str) -> SendToNode:
        _, works = self.nodes[self.node]
        return SendToNode(node, ("hello", self.member, tuple(sorted(works))))

    def again(self, ticket: str) -> Effects:
        """Resend the query of `ticket` if it is still pending. Call this periodically.

        The query may have been lost along with a node that this node never knew about.
        """
        query = self._waiting.get(ticket)
        if not query:
            return []
        return self._put(self.node, self._label(ticket), query)

    def _label(self, ticket: str) -> str:
        """Return the identifier of the latest version of a ticket's query."""
        reissued = self._reissued.get(ticket)
        return f"{ticket}+{reissued}" if reissued else ticket

    def give_up(self, ticket: str, key: str = "") -> None:
        """Cancel the wait for `ticket`. For a request, also reject its record `key` as timed
        out.
        """
        self._waiting.pop(ticket, None)
        self._reissued.pop(ticket, None)
        record = self.records.get((self.node, key))
        if record is not None and record.origin == ticket and not record.finished:
            self._store(replace(record, phase=REJECTED, error="timeout", payload=()))

    def finished(self, record: Record, error: str, result: Any = ()) -> Effects:
        """Record the result of a `Run` effect. A non-empty `error` means that the work failed."""
        phase = REJECTED if error else COMPLETED
        done = replace(record, phase=phase, error=error, payload=())
        attempts = self._attempts
        attempts.pop(record.attempt_id, None)
        if not record.home:
            attempts[record.attempt_id] = done
            if len(attempts) > _MAX_ATTEMPTS:
                self._forget_an_attempt()
        return self._report(done, result)

    def _report(self, done: Record, result: Any = ()) -> Effects:
        """Report a finished attempt to the nodes that store its record."""
        holders = self._holders(done)
        if self.node in holders:
            return self._learn(done, result)
        return [SendToNode(node, ("copy", to_wire(done), result)) for node in holders]

    def _forget_an_attempt(self) -> None:
        for attempt, done in self._attempts.items():
            if done is not None:
                del self._attempts[attempt]
                return

    def _ticket(self) -> str:
        self._submissions += 1
        return f"{self.member}/{self._submissions}"

    # ------------------------------------------------------------------------- other nodes

    def joined(self, node: str) -> Effects:
        """Add a participating node, and send it the records that it should store."""
        if node in self.nodes:
            return []
        before = list(self.nodes)
        self.nodes[node] = ("", frozenset())
        return [self._hello(node), *self._regroup(before), SendToNode(node, ("told", self.node))]

    def left(self, node: str) -> Effects:
        """Remove a node that was lost or has stopped, and fail over its work."""
        if node not in self.nodes or node == self.node:
            return []
        before = list(self.nodes)
        member, _ = self.nodes.pop(node)
        self.synced_nodes.discard(node)
        if member:
            self._gone[member] = None
            if len(self._gone) > _MAX_GONE:
                del self._gone[next(iter(self._gone))]
        effects = self._regroup(before)
        for ticket, query in list(self._waiting.items()):
            effects += self._query_another(ticket, query, node, before)
        return effects

    def _query_another(
        self, ticket: str, query: tuple[Any, ...], lost: str, before: list[str]
    ) -> Effects:
        """Reissue a pending query after the node `lost` has left.

        The reply may have been lost with that node. If it was the keeper, it may also have started
        the work, so that counts as an attempt. Replies to the old query are ignored, because they
        may come from a keeper with an outdated view of the cluster.
        """
        self._reissued[ticket] = self._reissued.get(ticket, 0) + 1
        if query and query[0] == "submit" and ranked(query[1], before)[0] == lost:
            asked = from_wire(query[2])
            assert asked is not None
            if not asked.left:
                failed = replace(asked, phase=REJECTED, error=NO_CONNECTION)
                return self._deliver(ticket, "rejected", failed)
            again = replace(asked, left=asked.left - 1)
            self._waiting[ticket] = ("submit", asked.key, to_wire(again))
        return self.again(ticket)

    def received(self, message: Any) -> Effects:
        """Handle a message from another node's state machine. Malformed messages are ignored."""
        match message:
            case ("hello", str(member), tuple(works)):
                return self._met(member, works)
            case ("told", str(node)) if node in self.nodes:
                self.synced_nodes.add(node)
                return []
            case ("copy", values, result):
                record = from_wire(values)
                return [] if record is None else self._learn(record, result)
            case ("run", tuple(way), values):
                record = from_wire(values)
                if record is None:
                    return []
                known = self.records.get(record.id)
                if known is not None and known.version > record.version:
                    return []
                if not way:
                    return self._start(record)
                return self._learn(record, ()) + self._pass_order(way, record)
            case ("ask", str(asker), str(ticket), (str(), str(), *_) as query):
                return self._put(asker, ticket, query)
            case ("answer", tuple(way), str(ticket), str(outcome), values):
                record = from_wire(values)
                if not way:
                    return self._answered(ticket, outcome, record)
                effects = [] if record is None else self._learn(record, ())
                return effects + self._send_on(way, ticket, outcome, record)
        return []

    def _met(self, member: str, works: tuple[Any, ...]) -> Effects:
        node = node_of(member)
        known, _ = self.nodes.get(node, ("", frozenset()))
        if node == self.node:
            return []
        offered = member, frozenset(work for work in works if isinstance(work, str))
        if known == member:
            self.nodes[node] = offered
            return []
        effects = self.left(node) if known else []
        effects += self.joined(node)
        self.nodes[node] = offered
        self._gone.pop(member, None)
        for record in list(self.records.values()):
            # The executor may have been an earlier incarnation of that node.
            effects += self._fail_over(record)
        return effects

    def _regroup(self, before: list[str]) -> Effects:
        """After a membership change, copy records to their new replicas and retry lost work."""
        effects: Effects = []
        for record in list(self.records.values()):
            if not record.home:
                earlier = ranked(record.key, before)[: record.copies]
                new = [node for node in self._holders(record) if node not in earlier]
                effects += self._copies(record, new)
            effects += self._fail_over(record)
        return effects

    def review(self) -> Effects:
        """Reconcile replicas (anti-entropy). Call this once a membership change has settled.

        Until then, nodes may have acted on different views. Now they agree on placement, so they
        exchange their records and drop those that they should no longer store.
        """
        effects: Effects = []
        for record in list(self.records.values()):
            if record.home:
                continue
            holders = self._holders(record)
            effects += self._copies(record, holders)
            if self.node not in holders:
                del self.records[record.id]
            elif holders[0] == self.node and record.phase == SUBMITTED:
                if all(member != record.executor for member, _ in self.nodes.values()):
                    # The executor was lost before this node learned of it.
                    effects += self._learn(replace(record, phase=LOST), ())
                elif record.work:
                    # The previous keeper may have been lost before it sent the `run` message.
                    effects += self._order(record)
        return effects

    # -------------------------------------------------------------------------- queries

    def _ask(self, ticket: str, query: tuple[Any, ...]) -> Effects:
        self._waiting[ticket] = query
        return self._put(self.node, ticket, query)

    def _put(self, asker: str, ticket: str, query: tuple[Any, ...]) -> Effects:
        """Handle a query if this node is the keeper, and otherwise forward it to the keeper."""
        keeper = self._keeper(query[1])
        if keeper != self.node:
            return [SendToNode(keeper, ("ask", asker, ticket, query))]
        effects: Effects = []
        outcome, record = self._answer(query, effects)
        way = [asker]
        if record is not None and outcome in (ACCEPTED, COMPLETE):
            way = [node for node in self._holders(record) if node != self.node] + way
        return effects + self._send_on(tuple(way), ticket, outcome, record)

    def _send_on(
        self, way: tuple[Any, ...], ticket: str, outcome: str, record: Record | None
    ) -> Effects:
        """Forward a reply along the chain `way`, whose last node is the caller's.

        Each earlier node stores the record, as in chain replication. An acknowledged change
        therefore survives the loss of the keeper.
        """
        if way == (self.node,):
            return self._answered(ticket, outcome, record)
        if record is not None and len(way) == 1:
            record = replace(record, payload=())
        wire_record = () if record is None else to_wire(record)
        return [SendToNode(way[0], ("answer", way[1:], ticket, outcome, wire_record))]

    def _answer(self, query: tuple[Any, ...], effects: Effects) -> tuple[str, Record | None]:
        known = self.records.get(("", query[1]))
        match query:
            case ("submit", _, values):
                asked = from_wire(values)
                if asked is not None:
                    return self._submitted(asked, known, effects)
            case ("complete", _, attempt) if known is not None:
                if known.attempt_id != attempt or known.work or known.phase in (LOST, REJECTED):
                    return "stale", known
                if not known.finished:
                    done = replace(known, phase=COMPLETED)
                    effects += self._learn(done, ())
                    return COMPLETE, done
                return COMPLETE, known
            case ("status", _) if known is not None:
                return "found", known
        return "missing", None

    def _submitted(
        self, asked: Record, known: Record | None, effects: Effects
    ) -> tuple[str, Record]:
        if known is None or (known.phase == REJECTED and known.origin != asked.origin):
            if known is not None:
                asked = replace(asked, attempt=known.attempt + 1)
            effects += self._assign(asked)
            known = self.records[asked.id]
        elif known.digest != asked.digest:
            return "conflict", known
        elif known.origin != asked.origin:
            return "duplicate", known
        return ("rejected" if known.phase == REJECTED else ACCEPTED), known

    def _answered(self, label: str, outcome: str, record: Record | None) -> Effects:
        """Deliver a reply, unless it belongs to an outdated version of the query."""
        ticket = label if label in self._waiting else label.rpartition("+")[0]
        return self._deliver(ticket, outcome, record) if label == self._label(ticket) else []

    def _deliver(
        self, ticket: str, outcome: str, record: Record | None, result: Any = ()
    ) -> Effects:
        self._reissued.pop(ticket, None)
        if self._waiting.pop(ticket, None) is None:
            return []
        return [Deliver(ticket, outcome, record, result)]

    # ---------------------------------------------------------------------------- records

    def _keeper(self, key: str) -> str:
        return ranked(key, self.nodes)[0]

    def _holders(self, record: Record) -> list[str]:
        """Return the nodes that store the record, starting with the keeper."""
        return [record.home] if record.home else ranked(record.key, self.nodes)[: record.copies]

    def _learn(self, record: Record, result: Any) -> Effects:
        """Merge a record. If it is newer than the stored one, replicate it and act on it."""
        known = self.records.get(record.id)
        if record.home and known is None:
            return []
        if known is not None and known.version >= record.version:
            return []
        self._store(record)
        effects = self._copies(record, self._holders(record))
        if record.home and record.finished:
            outcome = COMPLETE if record.phase == COMPLETED else "rejected"
            effects += self._deliver(record.origin, outcome, record, result)
        return effects + self._fail_over(record)

    def _copies(self, record: Record, nodes: Iterable[str]) -> Effects:
        others = [node for node in nodes if node != self.node]
        return [SendToNode(node, ("copy", to_wire(record), ())) for node in others]

    def _fail_over(self, record: Record) -> Effects:
        """Fail over the work if its executor has been lost."""
        if record.phase == SUBMITTED and record.executor and self._is_gone(record.executor):
            return self._learn(replace(record, phase=LOST), ())
        if record.phase != LOST or self._holders(record)[0] != self.node:
            return []
        self.takeovers += 1
        self.event_log.note("owner_lost", record.key, owner=node_of(record.executor))
        if not record.left or not record.work:
            return self._learn(replace(record, phase=REJECTED, error=NO_CONNECTION, payload=()), ())
        return self._assign(replace(record, attempt=record.attempt + 1, left=record.left - 1))

    def _is_gone(self, member: str) -> bool:
        now = self.nodes.get(node_of(member))
        return member in self._gone if now is None else now[0] not in ("", member)

    def _assign(self, record: Record) -> Effects:
        """Choose the executor for a new attempt, and start the attempt."""
        if record.work:
            able = [node for node in self.nodes if self._can_run(node, record)]
            if not able:
                error = f"no node defines {record.work}"
                record = replace(record, phase=REJECTED, error=error, payload=())
            else:
                executor, _ = self.nodes[ranked(record.key, able)[0]]
                record = replace(record, phase=SUBMITTED, executor=executor)
        self._store(record)
        effects = self._copies(record, self._holders(record))
        if record.phase == SUBMITTED and record.work:
            effects += self._order(record)
        elif record.home:
            effects += self._deliver(record.origin, "rejected", record)
        return effects + self._fail_over(record)

    def _can_run(self, node: str, record: Record) -> bool:
        """Return whether `node` offers the work, or has accepted the request itself."""
        _, offered = self.nodes[node]
        return record.work in offered or (node == record.home and record.work in self._routes)

    def _order(self, record: Record) -> Effects:
        """Send the executor a `run` message, which it ignores if the attempt is already running.

        The message is routed through the replicas, so that every attempt is recorded before it
        starts and counts towards the limit.
        """
        others = [node for node in self._holders(record) if node != self.node]
        return self._pass_order((*others, node_of(record.executor)), record)

    def _pass_order(self, way: tuple[Any, ...], record: Record) -> Effects:
        if way == (self.node,):
            return self._start(record)
        return [SendToNode(way[0], ("run", way[1:], to_wire(record)))]

    def _start(self, record: Record) -> Effects:
        attempt = record.attempt_id
        if record.executor != self.member:
            return []
        if not self._can_run(self.node, record):
            # The request has crossed the withdrawal of its route. It has not run, so the attempt
            # does not count towards the limit.
            declined = replace(record, phase=LOST, left=record.left + 1)
            return self._copies(declined, [record.home]) if record.home else []
        if attempt in self._attempts:
            done = self._attempts[attempt]
            return [] if done is None else self._report(done)
        self._attempts[attempt] = None
        return [Run(record)]

    def _store(self, record: Record) -> None:
        if record.home and record.finished:
            record = replace(record, payload=())
        # Reinsert the record, so that the table is ordered by the time of the last change.
        self.records.pop(record.id, None)
        self.records[record.id] = record
        names = ("submitted", "lost", "rejected", "completed")
        self.event_log.note(names[record.phase], record.key, attempt_id=record.attempt_id)
        if not record.finished or record.key.startswith(ALWAYS):
            return
        own = bool(record.home)
        finished = self._finished[own]
        finished.append(record.id)
        if len(finished) > (MAX_REQUESTS if own else MAX_WORKS):
            oldest = finished.popleft()
            found = self.records.get(oldest)
            if found is not None and found.finished:
                del self.records[oldest]
