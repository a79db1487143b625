"""Slots: the entries and the snapshot of a key that cannot take entries at the moment.

A slot moves as a whole, and merges with the key's slot on the next node. Each entry has the round
in which it was sent. All requests of one sender in one round go to the same node, so a stable sort
by round restores the order of each sender. Serial numbers place the publications among them.
"""

from collections import deque
from dataclasses import dataclass, field
from operator import attrgetter
from typing import Final, NamedTuple

from meshrt.cluster.sharding.protocol.entries import Entry

_POSITION: Final = attrgetter("position")


class Rank(NamedTuple):
    """The claim of one copy of a key against another, after a partition. See `Snapshot`."""

    has_state: bool
    has_changed: bool
    side: int
    seniority: int
    id: int
    moves: int
    is_fallback: bool

    def supersedes(self, other: Rank) -> bool:
        """Return whether this copy descends from `other`, and so has all of its changes."""
        is_same_key = self.has_state and self.id == other.id
        return is_same_key and other.is_fallback and self.moves >= other.moves

    def beats(self, other: Rank) -> bool:
        """Return whether this copy remains, and `other` is discarded."""
        return self.supersedes(other) or (self > other and not other.supersedes(self))


@dataclass(slots=True)
class Snapshot:
    """The remains of a key whose process has exited. It is a `Saved`, a `Lost` or a `Stopped`.

    Attributes:
        id: The ID that the key got in `init`. It is positive, and a move preserves it.
        born: The Unix time of `init`, in nanoseconds.
        side: The number of hosts on the side of a partition on which the process ran.
        mailbox: The open calls, and the unread requests and messages.
        has_changed: Whether the key has had a new state, a timer or a request id since `init`.
        moves: The number of moves since `init`, without those of a fallback.
        is_fallback: Whether a sender has restored the key after a move that may have arrived, and
            the key has not changed since.
    """

    id: int
    born: int
    side: int
    mailbox: list[Entry]
    has_changed: bool = field(default=False, kw_only=True)
    moves: int = field(default=0, kw_only=True)
    is_fallback: bool = field(default=False, kw_only=True)

    @property
    def rank(self) -> Rank:
        """The rank of the process."""
        return Rank(
            *(isinstance(self, Saved), self.has_changed, self.side, -self.born, self.id),
            *(self.moves, self.is_fallback),
        )


@dataclass(slots=True)
class Saved(Snapshot):
    """A key that continues with its state.

    Attributes:
        data: The serialized state.
        is_blocked: Whether a build could not read `data`, or one that failed its trial wrote it.
            A new node may then be ready without reading it.
        is_failing: Whether the last run of `resume` has panicked.
        problem: The reason why this node cannot read `data`, once it has tried. It does not move.
    """

    data: bytes
    is_blocked: bool = False
    is_failing: bool = False
    problem: str | None = None


@dataclass(slots=True)
class Lost(Snapshot):
    """A key whose state cannot be sent. It starts again from `init`, even without a request."""


@dataclass(slots=True)
class Stopped(Snapshot):
    """A key that has stopped. Only a request starts it again."""


@dataclass(slots=True)
class Slot:
    """The waiting entries of a key, and its snapshot, if that is here.

    Attributes:
        exit_round: The round in which the key's process has exited on this node, if it has.
        early_round: The unfinished round in which a stopping node has sent the slot, or 0.
        is_listed: Whether a peer has announced the key as one that has a state.
        backlog: The entries that a restarted key has yet to get. They are in order, and precede
            `waiting`, so that a key which stops for each one need not sort them again.
    """

    waiting: list[Entry] = field(default_factory=list)
    snapshot: Snapshot | None = None
    exit_round: int | None = None
    early_round: int = 0
    is_listed: bool = False
    backlog: deque[Entry] | None = None

    def entries(self) -> list[Entry]:
        """Return the mailbox and the waiting entries, in the order of their delivery."""
        mailbox = self.snapshot.mailbox if self.snapshot else []
        return [*mailbox, *(self.backlog or ()), *sorted(self.waiting, key=_POSITION)]

    def take_entries(self) -> deque[Entry]:
        """Return the `entries` of a slot that is discarded, without copying its backlog."""
        entries, self.backlog = self.backlog or deque(), None
        entries.extendleft(reversed(self.snapshot.mailbox if self.snapshot else []))
        entries += sorted(self.waiting, key=_POSITION)
        return entries

    def count_waiting(self) -> int:
        """Return the number of entries outside the mailbox."""
        return len(self.waiting) + len(self.backlog or ())

    def merge_backlog(self) -> None:
        """Move the backlog into `waiting`, with positions before those of every round."""
        if self.backlog is not None:
            for serial, entry in enumerate(self.backlog):
                entry.round, entry.serial = 0, serial
            self.waiting[:0], self.backlog = self.backlog, None
