"""Holds: a stored cast that has failed keeps the later casts of its channel from running.

A *channel* has the casts of one entity for another. Suppose that `a`, `b` and `c` are in one, and
`a` fails. Its commit gives `a` the due time of its retry, and gives `b` the due time `HELD`. Both
are now *stalled*. A later fetch returns `c`, finds the stalled casts before it, and holds it too.
No poll, scan or fetch reads a held cast, so a long channel costs the other senders nothing.

Nothing is written to release a hold. When `a` has succeeded, the owner reads the channel again, and
delivers the held casts at its front. The `Sweep` finds the channels whose first cast an operator
has discarded, or whose last owner stopped before it had delivered all.
"""

from collections.abc import Iterable, Sequence
from itertools import groupby
from math import inf
from operator import attrgetter
from typing import Final, NamedTuple

from meshrt.durable.store.interface import HELD, READ_BYTES, Channel, Message, StalledCast

# The seconds of rest after a pass of the sweep: the least, and those for each of its rows.
_MIN_REST: Final = 1.0
_REST_PER_ROW: Final = 0.0005


def channel_of(message: Message) -> Channel | None:
    """Return the channel of a message, or None if it has no sender."""
    if message.sender is None:
        return None
    return Channel(message.type, message.shard, message.key, message.sender)


class Release(NamedTuple):
    """The division of the stalled casts of some channels.

    Attributes:
        ids: The casts that may run, if they do so in the order of their ids.
        barriers: For each channel that has further casts, the id from which its casts are held.
        postponed: The channels whose first cast may run, but has found no room.
    """

    ids: list[int]
    barriers: dict[Channel, int]
    postponed: list[Channel]


def release(casts: Iterable[StalledCast], share: int, wall: int) -> Release:
    """Select at most `share` casts of each channel, from its first `share + 1` stalled ones."""
    result = Release([], {}, [])
    size = 0
    for channel, stalled in groupby(casts, attrgetter("channel")):
        room = share
        for index, cast in enumerate(stalled):
            may_run = cast.due == HELD or cast.due <= wall
            if not (may_run and room and size < READ_BYTES):
                result.barriers[channel] = cast.id
                if may_run and not index:
                    result.postponed.append(channel)
                break
            result.ids.append(cast.id)
            size += cast.size
            # A retry will probably fail again, so the casts behind it are not worth reading.
            room = room - 1 if cast.due == HELD else 0
    return result


class Sweep:
    """The passes over the first stalled cast of each channel, while the member has any.

    Attributes:
        due_at: The monotonic time at which the next page is due.
        cursor: The channel after which that page starts, or None for a new pass.
        is_stale: Whether no pass has covered the shards that the member has acquired.
    """

    def __init__(self) -> None:
        self.due_at = inf
        self.cursor: Channel | None = None
        self.is_stale = False
        self._rows = 0
        self._repeats = False

    def restart(self) -> None:
        """Begin a pass at once, because more entities can receive messages now."""
        self.due_at = 0.0
        self.cursor = None
        self.is_stale = True

    def on_held(self, now: float) -> None:
        """Plan a pass, because the member has held a cast."""
        self.due_at = min(self.due_at, now + _MIN_REST)
        self._repeats = True

    def on_scanned(self, page: Sequence[StalledCast], rows: int, has_own: bool, now: float) -> None:
        """Advance past a page. `has_own` tells whether it has a channel of this member."""
        self._rows += rows
        self._repeats |= has_own
        self.cursor = page[-1].channel if page else None
        if not page:
            self.due_at = now + max(_MIN_REST, self._rows * _REST_PER_ROW) if self._repeats else inf
            self._rows = 0
            self._repeats = self.is_stale = False
