"""Slots: the requests and the snapshot of a key that cannot take requests at the moment.

A slot moves as a whole, and merges with the key's slot on the next node. Each request has the round
in which it was sent. All requests of one sender in one round go to the same node, so a stable sort
by round restores the order of each sender.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from operator import attrgetter
from typing import Any, Final, NamedTuple

HandlerName = tuple[str, str, str]
"""The stored names of a service and a handler, and the handler's signature."""

MESSAGE: Final = "(message)"
"""The handler name of an entry that is a plain message from a mailbox."""

FIND: Final = "(find)"
"""The handler name of a query for the pid and the ID of a key, which it does not start."""

START: Final = "(start)"
"""The same as `FIND`, but it starts the key."""

DELIVER: Final = "(deliver)"
"""The handler name of a client's cast, whose reply confirms that it is in the mailbox."""

KEYS: Final = "(keys)"
"""The handler name of a query for the keys of a node."""


@dataclass(slots=True)
class Entry:
    """A request for a key.

    Attributes:
        round: The sender's round, or 0 for an entry of a mailbox.
        node, creation: The sender's node. `node` is "" for this node.
        request: The number of the call on that node, or 0 if no reply is expected.
        context: The sender's trace context, or "".
    """

    round: int
    node: str
    creation: int
    request: int
    handler: HandlerName
    arguments: tuple[Any, ...]
    context: str = ""


class Rank(NamedTuple):
    """The order of two processes for one key, after a partition. The greater one wins."""

    has_state: bool
    side: int
    seniority: int
    id: int


@dataclass(slots=True)
class Snapshot:
    """The remains of a process that has exited.

    Attributes:
        id: The ID that the key got in `init`. It is positive, and a move preserves it.
        born: The Unix time of `init`, in nanoseconds.
        side: The number of hosts on the side of a partition on which the process ran.
        data: The serialized state. It is None if the process has stopped or crashed, and empty if
            it must start again, because its state cannot be sent.
        mailbox: The unread requests and messages.
    """

    id: int
    born: int
    side: int
    data: bytes | None
    mailbox: list[Entry]

    @property
    def rank(self) -> Rank:
        """The rank of the process."""
        return Rank(bool(self.data), self.side, -self.born, self.id)


@dataclass(slots=True)
class Slot:
    """The waiting requests of a key, and the snapshot of its last process, if that is here.

    `exit_round` is the round in which that process exited on this node, or 0.
    """

    requests: list[Entry] = field(default_factory=list)
    snapshot: Snapshot | None = None
    exit_round: int = 0

    def entries(self) -> list[Entry]:
        """Return the mailbox and the waiting requests, in the order of their delivery."""
        mailbox = self.snapshot.mailbox if self.snapshot else []
        return mailbox + sorted(self.requests, key=attrgetter("round"))
