"""Polls: the request for the value of a watch, and the replies to it.

Both travel as plain tuples. The values of the program are serialized separately, so that a build
that cannot decode one can still answer or ask again. A later release may append fields to either
tuple, which the decoders ignore.
"""

from typing import Any, Final, NamedTuple

MAX_VALUE: Final = 4 << 20
"""The serialized size of the value of a watch.

Limit (watches, bytes): The body of the watch counts as having panicked.
"""

Version = tuple[int, int]
"""The random ID of a projection, and the number of values that it has had."""

NO_VERSION: Final[Version] = (0, 0)

Stamp = tuple[tuple[str, int, int], int]
"""A revision of one node's roster: the `PidTriple` of the roster's process, and a counter."""


class Poll(NamedTuple):
    """A request for the value of a watch.

    Attributes:
        arguments: The serialized arguments of the watch.
        is_subscribed: Whether further polls follow, so that the key should keep the value.
        version: The version that the sender has.
        waits: Whether the key parks the poll for as long as that version is current.
        roster: The stamp of the sender's roster, or None if it has none.
        presence: The serialized values of that roster, or None if the key should have them.
        rosters: The stamps of all rosters in the sender's last reply.
    """

    arguments: bytes
    is_subscribed: bool = False
    version: Version = NO_VERSION
    waits: bool = False
    roster: Stamp | None = None
    presence: bytes | None = None
    rosters: tuple[Stamp, ...] = ()


class Whole(NamedTuple):
    """The serialized value, and the stamps of the rosters that it includes."""

    version: Version
    rosters: tuple[Stamp, ...]
    data: bytes


class Delta(NamedTuple):
    """The serialized changes of each version since that of the poll, which may be none."""

    version: Version
    rosters: tuple[Stamp, ...]
    steps: tuple[bytes, ...]


class Panicked(NamedTuple):
    """The body of the watch has panicked at `crash_site`, or its value is too large."""

    text: str
    crash_site: str


class Unreadable(NamedTuple):
    """The key's build cannot decode the arguments or the presence."""

    text: str


class UnknownRoster(NamedTuple):
    """The key lacks the presence that the poll has left out, for example after a move."""


Reply = Whole | Delta | Panicked | Unreadable | UnknownRoster

_REPLIES: Final[tuple[type[Reply], ...]] = (Whole, Delta, Panicked, Unreadable, UnknownRoster)


def decode_poll(fields: tuple[Any, ...]) -> Poll:
    """Return the poll for a result of `tuple(poll)`."""
    return Poll._make(fields[: len(Poll._fields)])


def encode_reply(reply: Reply) -> tuple[Any, ...]:
    """Return a reply as a plain tuple that starts with its kind."""
    return _REPLIES.index(reply.__class__), *reply


def decode_reply(fields: tuple[Any, ...]) -> Reply:
    """Return the reply for a result of `encode_reply`."""
    kind: int = fields[0]
    cls = _REPLIES[kind]
    return cls._make(fields[1 : 1 + len(cls._fields)])
