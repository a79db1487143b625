"""The rules of clustered work: who does it, who knows of it, what happens when nodes are lost.

The first node that a key stands for is the *keeper* of that work: it takes submissions, so a key
that is submitted twice is done once. It chooses the node that does the work, which is itself if its
program has the function. The next nodes have copies of the record. When the keeper is lost the next
one is it by the same rule, and goes on with what the copy says.

A request that somebody waits for is kept by the node where it came in, and by no other: if that is
lost, nobody waits any more.

An attempt whose node was lost is followed by another one, `copies` in all: work that ends its node
does not end the whole cluster. What a lost node says later counts for nothing, because its attempt
is not the latest. Since records have an order and the later one always holds, it does not matter in
which order nodes hear of them.

There are no sockets and no clock here. Every event gives the effects that it asks for; these may be
carried out in any order.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any, Final

from meshrt.continuity.event_log import EventLog
from meshrt.continuity.placement import ranked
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

MOST_REQUESTS: Final = 1000
"""How many finished requests are remembered, for operators."""
MOST_WORKS: Final = 10_000
"""How many finished works are remembered, by which one that is submitted again is known."""
_MOST_ATTEMPTS: Final = 1000
_MOST_GONE: Final = 1000

ALWAYS: Final = "startup::"
"""How the keys of works begin that are remembered for ever."""

ACCEPTED: Final = "accepted"
COMPLETE: Final = "completed"

NO_CONNECTION: Final = "noconnection"


@dataclass(frozen=True, slots=True)
class SendToNode:
    """Send `message`, plain values, to the state machine of a node."""

    node: str
    message: tuple[Any, ...]


@dataclass(frozen=True, slots=True)
class Run:
    """Do the work of a record here; then call `finished`."""

    record: Record


@dataclass(frozen=True, slots=True)
class Deliver:
    """The one who waits under `ticket` gets an answer, the only one: an `outcome`, the record if
    there is one, and of a request its result."""

    ticket: str
    outcome: str
    record: Record | None
    result: Any


Effect = SendToNode | Run | Deliver
Effects = list[Effect]


class WorkState:
    """The records of one node. `member` is its name, a `#` and the number of this run of the
    program; `works` are the names of what it can do."""

    def __init__(self, member: str, works: Iterable[str]) -> None:
        self.member = member
        self.node = node_of(member)
        self.works = frozenset(works)
        self.event_log = EventLog()
        self.records: dict[tuple[str, str], Record] = {}
        self.takeovers = 0
        # All nodes that take part, this one among them: their members and what they can do, once
        # they have said it.
        self.nodes: dict[str, tuple[str, frozenset[str]]] = {self.node: (member, self.works)}
        # Those of them that have said which records there are.
        self.told = {self.node}
        self._gone: dict[str, None] = {}
        # The questions of those who wait here, by their tickets; a request has none.
        self._waiting: dict[str, tuple[Any, ...]] = {}
        # How often those were asked anew because a node was lost. What was answered before does not
        # count.
        self._anew: dict[str, int] = {}
        self._submissions = 0
        # Attempts made here, with what came of them.
        self._attempts: dict[str, Record | None] = {}
        self._finished: dict[bool, deque[tuple[str, str]]] = {True: deque(), False: deque()}

    # ------------------------------------------------------------------ for this program

    def submit(
        self, key: str, digest: str, work: str, payload: str, copies: int
    ) -> tuple[str, Effects]:
        """Let the cluster do `work` once for `key`: the ticket for the answer. Without `work` the
        program does it itself, if the outcome is `accepted`, and says so by `complete`.

        Outcomes: `accepted`; `duplicate`, if the key is known; `conflict`, if it is known with
        another digest; `rejected`, if nobody can do it."""
        ticket = self._ticket()
        asked = Record(
            *("", key, digest, work, payload, copies, ticket, self.node, 1, copies - 1),
            *(SUBMITTED, self.member, ""),
        )
        return ticket, self._ask(ticket, ("submit", key, to_wire(asked)))

    def status(self, key: str) -> tuple[str, Effects]:
        """Ask for a record: `found`, or `missing`."""
        ticket = self._ticket()
        return ticket, self._ask(ticket, ("status", key))

    def complete(self, key: str, attempt: str) -> tuple[str, Effects]:
        """Say that the program has done its work: `completed`; `missing`; or `stale`, if that
        attempt is not the latest, or not the program's own."""
        ticket = self._ticket()
        return ticket, self._ask(ticket, ("complete", key, attempt))

    def request(self, key: str, work: str, payload: Any, copies: int) -> tuple[str, Effects]:
        """Let a node do `work`, and deliver its result: `completed`, or `rejected`."""
        ticket = self._ticket()
        self._waiting[ticket] = ()
        record = Record(
            *(self.node, key, "", work, payload, copies, ticket, self.node, 1, copies - 1),
            *(SUBMITTED, "", ""),
        )
        return ticket, self._assign(record)

    def again(self, ticket: str) -> Effects:
        """Ask the same again, if there is no answer yet: it may have been lost on its way with a
        node of which this one has never heard. To be called from time to time."""
        question = self._waiting.get(ticket)
        if not question:
            return []
        return self._put(self.node, self._label(ticket), question)

    def _label(self, ticket: str) -> str:
        """What the latest question of a ticket is called."""
        anew = self._anew.get(ticket)
        return f"{ticket}+{anew}" if anew else ticket

    def give_up(self, ticket: str, key: str = "") -> None:
        """Nobody waits under `ticket` any more; of a request that ends the record `key`."""
        self._waiting.pop(ticket, None)
        self._anew.pop(ticket, None)
        record = self.records.get((self.node, key))
        if record is not None and record.origin == ticket and not record.finished:
            self._store(replace(record, phase=REJECTED, error="timeout", payload=()))

    def finished(self, record: Record, error: str, result: Any = ()) -> Effects:
        """The work of a `Run` is over, without success if there is an `error`."""
        phase = REJECTED if error else COMPLETED
        done = replace(record, phase=phase, error=error, payload=())
        attempts = self._attempts
        attempts.pop(record.attempt_id, None)
        if not record.home:
            attempts[record.attempt_id] = done
            if len(attempts) > _MOST_ATTEMPTS:
                self._forget_an_attempt()
        return self._report(done, result)

    def _report(self, done: Record, result: Any = ()) -> Effects:
        """Let those who keep its record know that an attempt is over."""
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

    # ------------------------------------------------------------------------- the others

    def joined(self, node: str) -> Effects:
        """A node takes part from now on."""
        if node in self.nodes:
            return []
        before = list(self.nodes)
        self.nodes[node] = ("", frozenset())
        hello = SendToNode(node, ("hello", self.member, tuple(sorted(self.works))))
        return [hello, *self._regroup(before), SendToNode(node, ("told", self.node))]

    def left(self, node: str) -> Effects:
        """A node is lost, or has stopped."""
        if node not in self.nodes or node == self.node:
            return []
        before = list(self.nodes)
        member, _ = self.nodes.pop(node)
        self.told.discard(node)
        if member:
            self._gone[member] = None
            if len(self._gone) > _MOST_GONE:
                del self._gone[next(iter(self._gone))]
        effects = self._regroup(before)
        for ticket, question in list(self._waiting.items()):
            effects += self._ask_another(ticket, question, node, before)
        return effects

    def _ask_another(
        self, ticket: str, question: tuple[Any, ...], lost: str, before: list[str]
    ) -> Effects:
        """An answer may have been on its way with a lost node. If that was the keeper, it may also
        have begun the work, which counts as an attempt. Another answer may be on its way from a
        keeper that has not heard of the loss yet, and will think otherwise by the time it is asked
        again."""
        self._anew[ticket] = self._anew.get(ticket, 0) + 1
        if question and question[0] == "submit" and ranked(question[1], before)[0] == lost:
            asked = from_wire(question[2])
            assert asked is not None
            if not asked.left:
                failed = replace(asked, phase=REJECTED, error=NO_CONNECTION)
                return self._deliver(ticket, "rejected", failed)
            again = replace(asked, left=asked.left - 1)
            self._waiting[ticket] = ("submit", asked.key, to_wire(again))
        return self.again(ticket)

    def received(self, message: Any) -> Effects:
        """A message of another node's state machine. What is none is ignored."""
        match message:
            case ("hello", str(member), tuple(works)):
                return self._met(member, works)
            case ("told", str(node)) if node in self.nodes:
                self.told.add(node)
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
            case ("ask", str(asker), str(ticket), (str(), str(), *_) as question):
                return self._put(asker, ticket, question)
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
        if node == self.node or known == member:
            return []
        effects = self.left(node) if known else []
        effects += self.joined(node)
        self.nodes[node] = (member, frozenset(work for work in works if isinstance(work, str)))
        self._gone.pop(member, None)
        for record in list(self.records.values()):
            # It may have been done by an earlier run of that program.
            effects += self._tend(record)
        return effects

    def _regroup(self, before: list[str]) -> Effects:
        """The nodes have changed: those that stand for a key now get its record, and what a lost
        one did is done again."""
        effects: Effects = []
        for record in list(self.records.values()):
            if not record.home:
                earlier = ranked(record.key, before)[: record.copies]
                new = [node for node in self._holders(record) if node not in earlier]
                effects += self._copies(record, new)
            effects += self._tend(record)
        return effects

    def review(self) -> Effects:
        """To be called when the nodes have changed and some time has passed, in which all have
        heard of it. Until then each acted on what it knew; now they agree about who has which
        record, and compare them."""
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
                    # It was lost before this node has met it.
                    effects += self._learn(replace(record, phase=LOST), ())
                elif record.work:
                    # Who has chosen it may have been lost before it could say so.
                    effects += self._order(record)
        return effects

    # -------------------------------------------------------------------------- questions

    def _ask(self, ticket: str, question: tuple[Any, ...]) -> Effects:
        self._waiting[ticket] = question
        return self._put(self.node, ticket, question)

    def _put(self, asker: str, ticket: str, question: tuple[Any, ...]) -> Effects:
        """Answer a question, or pass it on to the keeper."""
        keeper = self._keeper(question[1])
        if keeper != self.node:
            return [SendToNode(keeper, ("ask", asker, ticket, question))]
        effects: Effects = []
        outcome, record = self._answer(question, effects)
        way = [asker]
        if record is not None and outcome in (ACCEPTED, COMPLETE):
            way = [node for node in self._holders(record) if node != self.node] + way
        return effects + self._send_on(tuple(way), ticket, outcome, record)

    def _send_on(
        self, way: tuple[Any, ...], ticket: str, outcome: str, record: Record | None
    ) -> Effects:
        """Let an answer go its way, whose last node is that of the one who waits. Those before it
        have the record then: what somebody has been told is not forgotten with the node that has
        said it."""
        if way == (self.node,):
            return self._answered(ticket, outcome, record)
        if record is not None and len(way) == 1:
            record = replace(record, payload=())
        told = () if record is None else to_wire(record)
        return [SendToNode(way[0], ("answer", way[1:], ticket, outcome, told))]

    def _answer(self, question: tuple[Any, ...], effects: Effects) -> tuple[str, Record | None]:
        known = self.records.get(("", question[1]))
        match question:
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
        """There is an answer to a question."""
        ticket = label if label in self._waiting else label.rpartition("+")[0]
        return self._deliver(ticket, outcome, record) if label == self._label(ticket) else []

    def _deliver(
        self, ticket: str, outcome: str, record: Record | None, result: Any = ()
    ) -> Effects:
        self._anew.pop(ticket, None)
        if self._waiting.pop(ticket, None) is None:
            return []
        return [Deliver(ticket, outcome, record, result)]

    # ---------------------------------------------------------------------------- records

    def _keeper(self, key: str) -> str:
        return ranked(key, self.nodes)[0]

    def _holders(self, record: Record) -> list[str]:
        """The nodes that have the record, the keeper first."""
        return [record.home] if record.home else ranked(record.key, self.nodes)[: record.copies]

    def _learn(self, record: Record, result: Any) -> Effects:
        """Somebody says how a work stands."""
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
        return effects + self._tend(record)

    def _copies(self, record: Record, nodes: Iterable[str]) -> Effects:
        others = [node for node in nodes if node != self.node]
        return [SendToNode(node, ("copy", to_wire(record), ())) for node in others]

    def _tend(self, record: Record) -> Effects:
        """Go on with a work whose node is lost."""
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
        """Choose who does the work in a new attempt."""
        if record.work:
            able = [node for node, (_, works) in self.nodes.items() if record.work in works]
            if not able:
                error = f"no node has {record.work}"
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
        return effects + self._tend(record)

    def _order(self, record: Record) -> Effects:
        """Let the node begin that does the work, which may have done so already. The order takes
        its way over those that keep the record: an attempt of which nobody knows would not
        count."""
        others = [node for node in self._holders(record) if node != self.node]
        return self._pass_order((*others, node_of(record.executor)), record)

    def _pass_order(self, way: tuple[Any, ...], record: Record) -> Effects:
        if way == (self.node,):
            return self._start(record)
        return [SendToNode(way[0], ("run", way[1:], to_wire(record)))]

    def _start(self, record: Record) -> Effects:
        attempt = record.attempt_id
        if record.executor != self.member or record.work not in self.works:
            return []
        if attempt in self._attempts:
            done = self._attempts[attempt]
            return [] if done is None else self._report(done)
        self._attempts[attempt] = None
        return [Run(record)]

    def _store(self, record: Record) -> None:
        if record.home and record.finished:
            record = replace(record, payload=())
        # The last one of the table is the one that has changed last.
        self.records.pop(record.id, None)
        self.records[record.id] = record
        names = ("submitted", "lost", "rejected", "completed")
        self.event_log.note(names[record.phase], record.key, attempt_id=record.attempt_id)
        if not record.finished or record.key.startswith(ALWAYS):
            return
        own = bool(record.home)
        finished = self._finished[own]
        finished.append(record.id)
        if len(finished) > (MOST_REQUESTS if own else MOST_WORKS):
            oldest = finished.popleft()
            found = self.records.get(oldest)
            if found is not None and found.finished:
                del self.records[oldest]
