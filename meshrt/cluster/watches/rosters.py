"""Rosters: the presence of the subscribers that one watch of one key has on this node.

Any feed of that watch and key announces the roster with a poll, and the others rely on that. The
key monitors the roster's process, which does nothing else.
"""

from collections import OrderedDict
from collections.abc import Generator
from typing import Any, Final, Protocol

from meshrt.cluster.terms.stored import encode_term, serialize
from meshrt.cluster.watches.definition import Definition, Key, Watch
from meshrt.cluster.watches.polls import Stamp
from meshrt.cluster.watches.presence import stamp_of
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL, PROGRAM_END
from meshrt.process.core.run_state import per_run
from meshrt.process.core.spawning import spawn_unowned
from meshrt.values.collections.list import List
from meshrt.values.panic import Panic

MAX_PRESENCE: Final = 4 << 10
"""The serialized size of one `as:` value.

Limit (watches, bytes): The subscriber panics.
"""

MAX_ROSTER: Final = 768 << 10
"""The serialized size of one node's `as:` values for one watch of one key.

Limit (watches, bytes): The new subscriber panics.

Together with the arguments, a roster fits into an entity's call.
"""


class Member(Protocol):
    """A subscriber whose watch has an `as:` value."""

    watch: Watch

    def refresh(self) -> None:
        """Let the subscriber's feed send a poll that the key answers at once."""


class Roster:
    """The members of one watch on one key, each with the size of its value.

    Attributes:
        revision: A counter of the changes.
        announcements: The number of polls that have carried the values.
    """

    def __init__(self, title: str) -> None:
        self._label = f"presence of {title}"
        # A plain dict finds its last item only after skipping those that were removed.
        self.members: OrderedDict[Member, int] = OrderedDict()
        self.size = self.revision = self.announcements = 0
        # The revision that the key has or is about to get, or 0.
        self._announced = 0
        self._start()

    def _start(self) -> None:
        self.process = spawn_unowned(_be_present)
        self.process.label = self._label
        self.process.at_exit(self._on_exit)

    def _on_exit(self, process: Process) -> None:
        if self.members and process.exit_reason is not PROGRAM_END:
            # An operator has killed it.
            self._start()
            self.on_change()

    def on_change(self) -> None:
        """Start a new revision, and let a feed announce it."""
        self.revision += 1
        next(reversed(self.members)).refresh()

    @property
    def stamp(self) -> Stamp:
        """The stamp of the current revision."""
        return stamp_of(self.process, self.revision)

    def announce(self) -> bytes | None:
        """Return the serialized values for a poll, or None if an earlier poll has carried them."""
        if self._announced == self.revision:
            return None
        self._announced = self.revision
        self.announcements += 1
        return encode_term(List.adopt([member.watch.presence[0] for member in self.members]))

    def on_unknown(self, announcements: int) -> None:
        """Handle `UnknownRoster` for a poll that was sent after this number of announcements."""
        # After a move, all feeds get this reply, but only one must send the values.
        if announcements == self.announcements:
            self._announced = 0


def _be_present(me: Process) -> Generator[Any, Any]:
    while True:
        yield from me.receive()


ROSTERS: Final[dict[tuple[Definition, Key], Roster]] = per_run({})
"""The rosters of this node. Each has at least one member."""


def encode_presence(watch: Watch) -> bytes:
    """Serialize the `as:` value of `watch`. Raises `Panic` if it is too large."""
    return serialize(watch.presence[0], f"the presence for {watch.definition.title}", MAX_PRESENCE)


def measure(watch: Watch) -> int:
    """Return the size of the `as:` value of `watch`. Raises `Panic` if its roster has no room."""
    title, size = watch.definition.title, len(encode_presence(watch))
    roster = ROSTERS.get((watch.definition, watch.key))
    if roster is not None and roster.size + size > MAX_ROSTER:
        raise Panic(
            f"the presence of this node's subscribers of {title} would exceed {MAX_ROSTER} bytes "
            "for one key. Pass a smaller value as `as:`, such as the user's id"
        )
    return size


def join(member: Member, size: int) -> None:
    """Add a member to its roster. `size` is the result of `measure`."""
    name = member.watch.definition, member.watch.key
    if (roster := ROSTERS.get(name)) is None:
        roster = ROSTERS[name] = Roster(member.watch.definition.title)
    roster.members[member] = size
    roster.size += size
    roster.on_change()


def leave(member: Member) -> None:
    """Remove a member from its roster."""
    name = member.watch.definition, member.watch.key
    roster = ROSTERS[name]
    roster.size -= roster.members.pop(member)
    if roster.members:
        roster.on_change()
    else:
        del ROSTERS[name]
        roster.process.interrupt(NORMAL)
