"""The history of a simulated run, parsed from the notes of `program`.

The model uses none of the runtime's own events, so it does not rely on what it checks. The *time*
of a note is its position among all notes of the run. These are the notes:

    init KEY LIFE                           `init` has run. An entity's life is always `stored`.
    write KEY PARENT TOKEN ACTION NUMBER    A handler turns the state PARENT into the state TOKEN.
    returned KEY TOKEN                      The call of that handler has returned.
    get ID KEY WATCH LANE                   `Watch.get` is called next.
    subscribe ID KEY WATCH LANE             `Watch.subscribe` is called next, with `as: ID`.
    value ID JSON KEYS, failure ID ERROR    The result of either. KEYS has the order of the cards.
    leave ID                                The subscriber unsubscribes or exits next.
    boot                                    The program of a machine starts.
    stop MACHINE                            The machine is stopped gracefully next.
    build DIRECTORY                         A machine is started with this build next.
    chaos                                   Crashes and other faults may follow.
    audit STATES DELETIONS MIRRORS          The current tokens and subscriptions, as JSON.
"""

import json
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from math import inf
from typing import NamedTuple

STORED = "stored"
"""The life of every entity, and the token of its initial state."""


class Card(NamedTuple):
    name: str
    lane: int
    text: str


@dataclass(frozen=True)
class Content:
    """The state of a board, or the part of it that a watch shows. `cards` is in the map's order."""

    life: str
    cards: tuple[Card, ...] = ()
    log: tuple[str, ...] = ()
    pin: int | None = None

    def edited(self, token: str, action: str, number: int) -> Content:
        """Return the content after a write."""
        new = Card(f"c{number % 3}", 1 + number % 2, token)
        match action:
            case "put":
                cards = {card.name: card for card in (*self.cards, new)}
                return replace(self, cards=(*cards.values(),))
            case "remove":
                return replace(self, cards=(*(c for c in self.cards if c.name != new.name),))
            case "push":
                return replace(self, log=(*self.log, token))
            case "shift":
                return replace(self, log=self.log[1:])
            case "pin" | "unpin":
                return replace(self, pin=number % 2 if action == "pin" else None)
            case "delete":
                # The next life of a sharded key has another name.
                return Content(STORED if self.life == STORED else "deleted")
        return self

    def of_lane(self, lane: int) -> Content:
        """Return the part that a watch with this argument shows."""
        if lane == 0:
            return self
        return replace(self, cards=(*(c for c in self.cards if c.lane == lane),), log=())


@dataclass(eq=False)
class State:
    """The result of `init` or of a write. That of an entity may never have been committed."""

    key: str
    token: str
    time: int
    content: Content
    parent: State | None = None


@dataclass(eq=False)
class Reader:
    """A subscription, or a call of `Watch.get`.

    Attributes:
        left: The time from which it may be gone, through its own doing or that of its node.
        unsubscribed: The time of its own `leave`.
    """

    name: str
    key: str
    watch: str
    lane: int
    machine: str
    started: int
    is_subscription: bool
    values: list[Value] = field(default_factory=list)
    error: str = ""
    left: float = inf
    unsubscribed: float = inf

    @property
    def is_mirror(self) -> bool:
        """Whether the subscriber is a sharded key, which outlives its node."""
        return self.name.startswith("m")

    def __str__(self) -> str:
        return f"{self.name} ({self.watch} of {self.key}, lane {self.lane}, on {self.machine})"


@dataclass(eq=False)
class Value:
    """A value that `reader` has received. `size` is the optional field, if its build has it."""

    reader: Reader
    machine: str
    time: int
    text: str
    content: Content
    names: list[str]
    size: int | None

    def __str__(self) -> str:
        return f"{self.reader} got {self.text} at note {self.time}"


class Reply(NamedTuple):
    """A write that has returned."""

    time: int
    state: State


class Audit(NamedTuple):
    """The state of each key, the committed deletions, and the subscriptions of the mirrors."""

    states: dict[str, State]
    deletions: list[State]
    mirrors: list[str]


class History:
    """The notes of a run, each given as its machine and its text.

    Attributes:
        states: All states by key and token, in the order of their creation.
        builds: The time at which each directory was first deployed.
        chaos: The time of that note.
    """

    def __init__(self, notes: Sequence[tuple[str, str]]) -> None:
        self.states: dict[tuple[str, str], State] = {}
        self.readers: dict[str, Reader] = {}
        self.values: list[Value] = []
        self.replies: list[Reply] = []
        self.builds: dict[str, int] = {}
        self.audit: Audit | None = None
        self.chaos: float = inf
        self._stopping: set[str] = set()
        # The clients may continue after the last audit, which cannot account for that.
        audits = [time for time, (_, text) in enumerate(notes) if text.startswith("audit ")]
        for time, (machine, text) in enumerate(notes[: max(audits, default=-1) + 1]):
            self._add(time, machine, text)

    def _add(self, time: int, machine: str, text: str) -> None:
        match text.split(" "):
            case ["init", key, life]:
                self.states.setdefault((key, life), State(key, life, time, Content(life)))
            case ["write", key, parent_token, token, action, number]:
                parent = self.states[key, parent_token]
                content = parent.content.edited(token, action, int(number))
                self.states[key, token] = State(key, token, time, content, parent)
            case ["returned", key, token]:
                self.replies.append(Reply(time, self.states[key, token]))
            case ["get" | "subscribe" as verb, name, key, watch, lane]:
                reader = Reader(name, key, watch, int(lane), machine, time, verb == "subscribe")
                self.readers[name] = reader
                if machine in self._stopping and not reader.is_mirror:
                    reader.left = time
            case ["value", name, *fields]:
                self.values.append(_value(self.readers[name], machine, time, fields))
                self.readers[name].values.append(self.values[-1])
            case ["failure", name, *error]:
                self.readers[name].error = " ".join(error)
            case ["leave", name]:
                reader = self.readers[name]
                reader.left, reader.unsubscribed = min(reader.left, time), time
            case ["boot"]:
                self._stopping.discard(machine)
                self._dismiss(machine, time)
            case ["stop", name]:
                self._stopping.add(name)
                self._dismiss(name, time)
            case ["build", directory]:
                self.builds.setdefault(directory, time)
            case ["chaos"]:
                self.chaos = time
            case ["audit", *fields]:
                self.audit = self._audit(*map(json.loads, fields))
            case _:
                raise ValueError(f"unknown note: {text}")

    def _dismiss(self, machine: str, time: int) -> None:
        for reader in self.readers.values():
            if reader.machine == machine and not reader.is_mirror:
                reader.left = min(reader.left, time)

    def _audit(self, tokens: dict[str, str], deletions: list[str], mirrors: list[str]) -> Audit:
        states = {key: self.states[key, token] for key, token in tokens.items()}
        deleted = [state for state in self.states.values() if state.token in deletions]
        return Audit(states, deleted, mirrors)


def _value(reader: Reader, machine: str, time: int, fields: list[str]) -> Value:
    page, order = map(json.loads, fields)
    cards = (Card(name, **page["cards"][name]) for name in order)
    content = Content(page["life"], (*cards,), (*page["log"],), page.get("pin"))
    return Value(reader, machine, time, " ".join(fields), content, page["names"], page.get("size"))
