"""Isolation of the stored messages that crash their OS process (poison messages).

A crash leaves no record of its cause, and recording every attempt would double the commits. So
attempts are recorded only for *suspects*: the messages that were due in a shard when its owner
failed. A commit raises `Message.crashes` before a suspect runs, and any outcome resets it. Each
further crash narrows the group of suspects that run together:

| `crashes` | The message |
|---|---|
| 0 | runs with any others |
| 1 | runs with at most 15 other suspects that have survived a crash |
| 2 | runs without any such suspect |
| 3 | is set aside, until an operator retries or discards it |

A message is thus set aside after four crashes, and its neighbours have had an outcome before that.
Calls are limited by their sender (`caller.Caller`).

A message of a failed owner is a suspect only if it is fetched within `_SUSPICION_TIME`.
"""

from typing import Final

from meshrt.durable.store.interface import HELD, Message

MAX_CRASHES: Final = 3
"""The crashes of nodes that one stored cast or timer may cause.

Limit (entities, crashes): At the next crash, the message is set aside until you retry or discard
it. A handler that exits the program is set aside after this many exits.

This is the value of `Message.crashes` at which a message is set aside. The first crash is not
recorded.
"""

SET_ASIDE: Final = (
    "it was set aside, because its node crashed each time that it ran. Fix the cause and run "
    "`meshc entities retry`, or run `meshc entities discard`"
)
"""The error of such a message."""

GROUP_SIZE: Final = 16
"""The sum of the shares of the suspects that may run together."""

# The seconds after a failover for which the messages of its shards become suspects. A message that
# starts later causes one more crash, after which less precedes it.
_SUSPICION_TIME: Final = 30.0

# The difference between the clocks of two nodes that the suspicion allows for, in milliseconds.
_CLOCK_MARGIN: Final = 1000


def group_share(crashes: int) -> int:
    """Return the part of `GROUP_SIZE` that work with so many recorded crashes takes."""
    return max(crashes, 0) if crashes <= 1 else GROUP_SIZE


class Quarantine:
    """The suspects that an owner has fetched.

    Attributes:
        suspects: The ids of the suspects whose attempt is not recorded yet.
        interrupted: The suspects whose recorded attempt was given up without a crash, by id.
    """

    def __init__(self) -> None:
        self.suspects: set[int] = set()
        self.interrupted: dict[int, Message] = {}
        # For each shard of a failed owner, the monotonic and the wall-clock time of the takeover.
        self._takeovers: dict[str, tuple[float, int]] = {}
        # The suspects with `crashes` above 0 that may run, each with its share of the group.
        self._admitted: dict[int, int] = {}
        self._recorded: set[int] = set()

    def took_over(self, shard: str, now: float, wall: int) -> None:
        """Record that the previous owner of a shard has failed."""
        self._takeovers[shard] = now, wall

    def inspect(self, message: Message, now: float) -> None:
        """Decide whether a message that was just fetched is a suspect."""
        since, wall = self._takeovers.get(message.shard, (now - _SUSPICION_TIME, 0))
        # A time in the future comes from a wrong clock, so the message may be of any age.
        is_credible = message.sent <= wall + (now - since) * 1000 + _CLOCK_MARGIN
        due = 0 if message.due == HELD else message.due
        was_due = max(message.sent if is_credible else 0, due) <= wall + _CLOCK_MARGIN
        is_suspect = message.crashes > 0 or (was_due and now - since < _SUSPICION_TIME)
        if is_suspect and message.crashes < MAX_CRASHES:
            self.suspects.add(message.id)

    @property
    def is_full(self) -> bool:
        """Whether no further suspect that has survived a crash may run."""
        return sum(self._admitted.values()) >= GROUP_SIZE

    def admit(self, message: Message) -> bool:
        """Return whether a suspect may run as soon as its attempt is recorded."""
        if message.crashes <= 0 or message.id in self._admitted:
            return True
        share = group_share(message.crashes)
        if sum(self._admitted.values()) + share > GROUP_SIZE:
            return False
        self._admitted[message.id] = share
        return True

    def on_attempt_recorded(self, message: Message) -> None:
        """Record that the store has counted an attempt."""
        if message.id in self.suspects:
            self.suspects.remove(message.id)
            self._recorded.add(message.id)
        else:
            self.interrupted[message.id] = message

    def release(self, message: Message, has_outcome: bool) -> None:
        """Forget a message whose turn has been committed or dropped."""
        self.suspects.discard(message.id)
        self._admitted.pop(message.id, None)
        if has_outcome:
            self.interrupted.pop(message.id, None)
        elif message.id in self._recorded:
            self.interrupted[message.id] = message
        self._recorded.discard(message.id)
