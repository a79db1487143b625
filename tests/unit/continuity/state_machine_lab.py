"""Test harness for `WorkState`: several nodes on a network that a test or a seed controls."""

from __future__ import annotations

from collections import Counter, defaultdict, deque
from collections.abc import Iterable
from itertools import combinations
from random import Random
from typing import Any

from meshrt.continuity.record import Record
from meshrt.continuity.state_machine import Deliver, Effects, Run, SendToNode, WorkState
from meshrt.node.placement import ranked

JOINED, LEFT = "joined", "left"
WORKS = ("work", "answer")


class Lab:
    """A set of nodes, each with a `WorkState` (its ledger).

    Messages are delivered, and work finishes, only when the test requests it.
    """

    def __init__(self, names: Iterable[str], *, seed: int = 0) -> None:
        self.random = Random(seed)
        self.ledgers: dict[str, WorkState] = {}
        # Undelivered messages, keyed by (sender, receiver).
        self.links: dict[tuple[str, str], deque[Any]] = defaultdict(deque)
        self.connected: set[tuple[str, str]] = set()
        self.cut_off: set[str] = set()
        self.running: dict[str, list[Record]] = defaultdict(list)
        # `started` counts starts per (attempt, member). `delivered` holds the results per ticket.
        self.started: Counter[tuple[str, str]] = Counter()
        self.delivered: dict[str, list[Deliver]] = defaultdict(list)
        self.tickets: dict[str, str] = {}
        self._runs = 0
        for name in names:
            self.start(name)

    # ----------------------------------------------------------------------------- events

    def start(self, name: str, works: Iterable[str] = WORKS, routes: Iterable[str] = ()) -> None:
        """Start a node, and connect it to the nodes on its side of any partition."""
        self._runs += 1
        self.ledgers[name] = WorkState(f"{name}#{self._runs}", works, routes)
        for other in list(self.ledgers):
            if other != name and (other in self.cut_off) is (name in self.cut_off):
                self.connect(name, other)

    def connect(self, one: str, other: str) -> None:
        """Connect two nodes. Each side's notification is queued like a message."""
        if (one, other) not in self.connected:
            for pair in ((one, other), (other, one)):
                self.connected.add(pair)
                self.links[pair].append(JOINED)

    def disconnect(self, one: str, other: str) -> None:
        """Disconnect two nodes, dropping a random suffix of the messages in flight."""
        if (one, other) in self.connected:
            for pair in ((one, other), (other, one)):
                self.connected.remove(pair)
                link = self.links[pair]
                while link and link[-1] is not JOINED and self.random.random() < 0.7:
                    link.pop()
                link.append(LEFT)

    def crash(self, name: str) -> None:
        """Remove a node, together with its running work and its incoming messages."""
        del self.ledgers[name]
        self.running.pop(name, None)
        for other in list(self.ledgers):
            self.disconnect(name, other)
        for (_, receiver), link in self.links.items():
            if receiver == name:
                link.clear()

    def split(self, names: Iterable[str]) -> None:
        """Partition the network into `names` and all other nodes."""
        self.heal()
        self.cut_off = set(names)
        for one in self.ledgers:
            for other in self.ledgers:
                if one in self.cut_off and other not in self.cut_off:
                    self.disconnect(one, other)

    def heal(self) -> None:
        """Heal the partition, and reconnect all nodes."""
        self.cut_off = set()
        for one, other in combinations(self.ledgers, 2):
            self.connect(one, other)

    def deliver(self, sender: str, receiver: str) -> None:
        """Deliver the next message or connection event from `sender` to `receiver`."""
        message = self.links[sender, receiver].popleft()
        ledger = self.ledgers[receiver]
        if message is JOINED:
            self.apply_effects(receiver, ledger.joined(sender))
        elif message is LEFT:
            self.apply_effects(receiver, ledger.left(sender))
        else:
            self.apply_effects(receiver, ledger.received(message))

    def finish(self, name: str, *, error: str = "") -> None:
        """Finish a random work item that is running on the node."""
        running = self.running[name]
        record = running.pop(self.random.randrange(len(running)))
        result = () if error else (record.payload,)
        self.apply_effects(name, self.ledgers[name].finished(record, error, result))

    # --------------------------------------------------------------------------- requests

    def submit(
        self, name: str, key: str, *, copies: int = 2, digest: str = "", work: str = "work"
    ) -> str:
        """Submit work on the node `name`, and return the ticket."""
        asked = self.ledgers[name].submit(key, digest, work, "payload", copies)
        return self.asked(name, asked)

    def request(self, name: str, key: str, *, copies: int = 2) -> str:
        """Start a clustered request on the node `name`, and return the ticket."""
        asked = self.ledgers[name].request(key, "answer", key, copies)
        return self.asked(name, asked)

    def asked(self, name: str, ticket: tuple[str, Effects]) -> str:
        """Record that a caller on `name` waits for the ticket, apply the effects and return it."""
        self.tickets[ticket[0]] = name
        self.apply_effects(name, ticket[1])
        return ticket[0]

    def apply_effects(self, name: str, effects: Effects) -> None:
        """Apply a ledger's effects in random order."""
        self.random.shuffle(effects)
        for effect in effects:
            match effect:
                case SendToNode(node, message):
                    if (name, node) in self.connected:
                        self.links[name, node].append(message)
                case Run(record):
                    self.started[record.attempt_id, self.ledgers[name].member] += 1
                    self.running[name].append(record)
                case Deliver(ticket):
                    self.delivered[ticket].append(effect)

    # ------------------------------------------------------------------------- quiescence

    def deliver_all(self) -> None:
        """Deliver messages in random order until none are in flight."""
        while busy := [link for link, messages in self.links.items() if messages]:
            self.deliver(*self.random.choice(busy))

    def rest(self) -> None:
        """Fire the timers, deliver all messages and finish all work."""
        self.review()
        for ticket, name in self.tickets.items():
            if name in self.ledgers:
                self.apply_effects(name, self.ledgers[name].again(ticket))
        self.deliver_all()
        while busy := [name for name, running in self.running.items() if running]:
            self.finish(self.random.choice(busy))
            self.deliver_all()

    def review(self) -> None:
        """Run the delayed review that follows a membership change on every node."""
        self.deliver_all()
        for name, ledger in self.ledgers.items():
            self.apply_effects(name, ledger.review())
        self.deliver_all()

    def outcome(self, ticket: str) -> str:
        """Return the ticket's outcome, which must have been delivered exactly once."""
        (delivered,) = self.delivered[ticket]
        return delivered.outcome

    def holders(self, key: str, copies: int) -> list[str]:
        """Return the nodes that must store the record for `key`."""
        return ranked(key, self.ledgers)[:copies]
