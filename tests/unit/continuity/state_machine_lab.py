"""Ledgers that talk over a network which a test, or a seed, decides about."""

from __future__ import annotations

from collections import Counter, defaultdict, deque
from collections.abc import Iterable
from itertools import combinations
from random import Random
from typing import Any

from meshrt.continuity.placement import ranked
from meshrt.continuity.record import Record
from meshrt.continuity.state_machine import Deliver, Effects, Run, SendToNode, WorkState

JOINED, LEFT = "joined", "left"
WORKS = ("work", "answer")


class Lab:
    """Nodes with a ledger each. Nothing arrives, and no work ends, before it is asked for."""

    def __init__(self, names: Iterable[str], *, seed: int = 0) -> None:
        self.random = Random(seed)
        self.ledgers: dict[str, WorkState] = {}
        # What each node has yet to hear of each other one, by sender and receiver.
        self.links: dict[tuple[str, str], deque[Any]] = defaultdict(deque)
        self.connected: set[tuple[str, str]] = set()
        self.cut_off: set[str] = set()
        self.running: dict[str, list[Record]] = defaultdict(list)
        # By attempt and member, how often it was begun; by ticket, what was delivered.
        self.begun: Counter[tuple[str, str]] = Counter()
        self.delivered: dict[str, list[Deliver]] = defaultdict(list)
        self.tickets: dict[str, str] = {}
        self._runs = 0
        for name in names:
            self.start(name)

    # ----------------------------------------------------------------------- what happens

    def start(self, name: str, works: Iterable[str] = WORKS) -> None:
        """A node starts, and is connected with those of its part of the network."""
        self._runs += 1
        self.ledgers[name] = WorkState(f"{name}#{self._runs}", works)
        for other in list(self.ledgers):
            if other != name and (other in self.cut_off) is (name in self.cut_off):
                self.connect(name, other)

    def connect(self, one: str, other: str) -> None:
        """Two nodes have a connection. Each hears of it in its own time, as of all else."""
        if (one, other) not in self.connected:
            for pair in ((one, other), (other, one)):
                self.connected.add(pair)
                self.links[pair].append(JOINED)

    def disconnect(self, one: str, other: str) -> None:
        """Their connection is lost, with the last part of what was under way."""
        if (one, other) in self.connected:
            for pair in ((one, other), (other, one)):
                self.connected.remove(pair)
                link = self.links[pair]
                while link and link[-1] is not JOINED and self.random.random() < 0.7:
                    link.pop()
                link.append(LEFT)

    def crash(self, name: str) -> None:
        """A node is gone."""
        del self.ledgers[name]
        self.running.pop(name, None)
        for other in list(self.ledgers):
            self.disconnect(name, other)
        for (_, receiver), link in self.links.items():
            if receiver == name:
                link.clear()

    def split(self, names: Iterable[str]) -> None:
        """The network falls into two parts."""
        self.heal()
        self.cut_off = set(names)
        for one in self.ledgers:
            for other in self.ledgers:
                if one in self.cut_off and other not in self.cut_off:
                    self.disconnect(one, other)

    def heal(self) -> None:
        """The network is whole again."""
        self.cut_off = set()
        for one, other in combinations(self.ledgers, 2):
            self.connect(one, other)

    def deliver(self, sender: str, receiver: str) -> None:
        """The next thing that `receiver` hears of `sender`."""
        message = self.links[sender, receiver].popleft()
        ledger = self.ledgers[receiver]
        if message is JOINED:
            self.apply_effects(receiver, ledger.joined(sender))
        elif message is LEFT:
            self.apply_effects(receiver, ledger.left(sender))
        else:
            self.apply_effects(receiver, ledger.received(message))

    def finish(self, name: str, *, error: str = "") -> None:
        """A work that runs there, any of them, is over."""
        running = self.running[name]
        record = running.pop(self.random.randrange(len(running)))
        result = () if error else (record.payload,)
        self.apply_effects(name, self.ledgers[name].finished(record, error, result))

    # --------------------------------------------------------------------- what is asked for

    def submit(
        self, name: str, key: str, *, copies: int = 2, digest: str = "", work: str = "work"
    ) -> str:
        """Submit work; the ticket."""
        asked = self.ledgers[name].submit(key, digest, work, "payload", copies)
        return self.asked(name, asked)

    def request(self, name: str, key: str, *, copies: int = 2) -> str:
        """Ask for an answer; the ticket."""
        asked = self.ledgers[name].request(key, "answer", key, copies)
        return self.asked(name, asked)

    def asked(self, name: str, ticket: tuple[str, Effects]) -> str:
        """Somebody at `name` waits under this ticket."""
        self.tickets[ticket[0]] = name
        self.apply_effects(name, ticket[1])
        return ticket[0]

    def apply_effects(self, name: str, effects: Effects) -> None:
        """Do what a ledger wants done, in any order."""
        self.random.shuffle(effects)
        for effect in effects:
            match effect:
                case SendToNode(node, message):
                    if (name, node) in self.connected:
                        self.links[name, node].append(message)
                case Run(record):
                    self.begun[record.attempt_id, self.ledgers[name].member] += 1
                    self.running[name].append(record)
                case Deliver(ticket):
                    self.delivered[ticket].append(effect)

    # ------------------------------------------------------------------------------ the end

    def talk(self) -> None:
        """Let all messages arrive."""
        while busy := [link for link, messages in self.links.items() if messages]:
            self.deliver(*self.random.choice(busy))

    def rest(self) -> None:
        """Let all messages arrive and all works end, and time pass."""
        self.review()
        for ticket, name in self.tickets.items():
            if name in self.ledgers:
                self.apply_effects(name, self.ledgers[name].again(ticket))
        self.talk()
        while busy := [name for name, running in self.running.items() if running]:
            self.finish(self.random.choice(busy))
            self.talk()

    def review(self) -> None:
        """Let time pass after a change of the nodes."""
        self.talk()
        for name, ledger in self.ledgers.items():
            self.apply_effects(name, ledger.review())
        self.talk()

    def outcome(self, ticket: str) -> str:
        """The one answer that came."""
        (delivered,) = self.delivered[ticket]
        return delivered.outcome

    def holders(self, key: str, copies: int) -> list[str]:
        """Who has to have the record of a work."""
        return ranked(key, self.ledgers)[:copies]
