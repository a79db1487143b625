"""The backlog of a token: the memory that its unhandled requests and publications take on a node.

A gateway's budget covers a request only until its reply. A cast, or a call that has timed out,
outlives that, possibly on another node. The gateway therefore appends a *label* with the token's
name and the decoded size to the arguments. The receiver's node charges that size for as long as it
holds the arguments, and refuses further requests at a limit. The gateway then tries again.

The charge covers mailboxes, running handlers and delayed casts, and the label stays with a request
whose key moves or restarts. A key that moves takes its confirmed casts along, even if the new node
is then above the limit. A token's request never waits in the slot of a key that moves or stops,
because the gateway repeats it.

Before a publication, the gateway asks each responsive peer whether half of the backlog is free.
Each node charges for the message once, until the mailbox of each member is too short to contain it.
The poll of `watch.get` has a label too, and so has the first poll of a feed that serves only one
token.
"""

from collections import defaultdict, deque
from collections.abc import Iterable
from time import monotonic
from typing import Any, Final, NamedTuple

from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.values.failure import Cause, Failure

MAX_BACKLOG_BYTES: Final = 96 << 20
"""The casts, calls and group messages from the clients of one token name that wait in a node's
mailboxes or timers.

Limit (clients, bytes): A request waits until its timeout, and then fails with `Overloaded`. Delayed
casts, group messages and requests to busy services do so from half of this size.
"""

# The bytes of a request in a mailbox or in a timer, without its values.
_QUEUED_SIZE: Final = 2 << 10

# The bytes of a publication's place in the mailbox of one member, and in `_unread`.
_PLACE_SIZE: Final = 16

# The seconds between two searches for publications that the members have read.
_SWEEP_INTERVAL: Final = 0.05


class Label(NamedTuple):
    """The name of a token, and the bytes that the decoded values of one of its requests take."""

    token: str
    size: int

    def as_argument(self) -> object:
        """Return the label as a term. No value of a program is a tuple with one item."""
        return (("token", self.token, self.size),)


def label_of(arguments: tuple[Any, ...]) -> Label | None:
    """Return the label that follows the arguments of a request, if there is one."""
    match arguments:
        case (*_, tuple((("token", str(token), int(size), *_),))):
            return Label(token, size)
    return None


# Every program with actors loads this module, and need not import `dataclasses`.
class _Backlog:
    size = 0


_backlogs: Final[defaultdict[str, _Backlog]] = per_run(defaultdict(_Backlog))


class Charge:
    """A part of a token's backlog. It counts until the last reference to it is dropped.

    A request can leave a mailbox in many ways, and none of them needs to know about tokens.
    """

    __slots__ = ("_backlog", "_size")

    def __init__(self, label: Label) -> None:
        self._backlog = _backlogs[label.token]
        self._size = _QUEUED_SIZE + label.size
        self._backlog.size += self._size

    def __del__(self) -> None:
        self._backlog.size -= self._size


class ChargedArguments(tuple[Any, ...]):
    """The arguments of a token's request. `labelled` has them in the form in which they arrived."""

    charge: Charge
    labelled: tuple[Any, ...]


def token_refusal(token: str, *, must_wait: bool) -> Failure | None:
    """Return the reason why this node has no room for a request of `token`, or None.

    Requests that must wait may fill only half of the backlog, so that a service that hangs does not
    keep the token from the idle ones.
    """
    size = _backlogs[token].size
    if size < (MAX_BACKLOG_BYTES // 2 if must_wait else MAX_BACKLOG_BYTES):
        return None
    text = f"the token `{token}` has {size >> 20} MiB of unhandled messages on a node"
    return Failure(Cause.NO_ROOM, text)


# For each member of a group, the charges of the publications that may be in its mailbox.
_unread: Final[dict[Process, deque[Charge]]] = per_run({})


def charge_publication(members: Iterable[object], label: Label) -> None:
    """Charge for a publication that `members` have just got, until all of them have read it."""
    behind = [member for member in members if isinstance(member, Process) and member.unread]
    charge = Charge(Label(label.token, label.size + _PLACE_SIZE * len(behind)))
    if behind and not _unread:
        scheduler.timers.start(monotonic() + _SWEEP_INTERVAL, _sweep)
    for member in behind:
        _unread.setdefault(member, deque()).append(charge)


def _sweep(_timer: object) -> None:
    # The program may keep a message, so its lifetime does not tell whether it has been read.
    for member, charges in [*_unread.items()]:
        while len(charges) > member.unread:
            charges.popleft()
        if not charges:
            del _unread[member]
    if _unread:
        scheduler.timers.start(monotonic() + _SWEEP_INTERVAL, _sweep)
