"""The process that represents a subscriber in a group: a client, or Python code."""

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.process import groups
from meshrt.process.behaviours.bounded_mailbox import set_limit
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run

MAX_PENDING: Final = 100_000
"""The messages of one subscription to a group that wait on the node, before it forwards them to a
client or to Python code.

Limit (clients, messages): The node drops them, and the subscription reports a gap.
"""

TOO_SLOW: Final = "the subscriber was too slow"

# The milliseconds between two checks for room.
_PAUSE: Final = 50

# The function `notify` of each relay.
_relays: Final[dict[Process, Callable[[str], None]]] = per_run({})


def report_gap(reason: str) -> None:
    """Tell all subscribers that they may have missed messages."""
    for notify in list(_relays.values()):
        notify(reason)


def relay(
    me: Process,
    key: groups.Key,
    forward: Callable[[Any], None],
    notify: Callable[[str | None], None],
    has_room: Callable[[], bool] = lambda: True,
) -> Generator[Any, Any]:
    """Join a group, call `notify(None)`, and pass each message to `forward` until `me` is killed.

    Messages are dropped while `has_room` returns False. `notify(reason)` reports each gap at its
    end, so a subscriber that then reloads its state misses nothing more.
    """
    set_limit(me, MAX_PENDING)
    groups.join(key, me)
    _relays[me] = notify
    me.at_exit(_relays.pop)
    notify(None)
    while True:
        message = yield from me.receive()
        if has_room() and not me.mailbox.dropped:
            forward(message)
            del message
            continue
        groups.leave(key, me)
        me.mailbox.clear()
        me.mailbox.dropped = 0
        while not has_room():
            yield from me.sleep(_PAUSE)
        groups.join(key, me)
        notify(TOO_SLOW)
