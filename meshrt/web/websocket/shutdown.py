"""What becomes of WebSocket connections when the program ends.

As with requests: the message that is being handled is handled to its end, no other is taken, and
then `on_close` is called. All of that has the time that `before_shutdown` gives.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.web.websocket.frames import CloseFrame, Inbox, failure

if TYPE_CHECKING:
    from typing import Protocol

    class Conversation(Protocol):
        """A connection whose process runs callbacks of the program."""

        def depart(self) -> None:
            """Take no further message: the program ends."""


AWAY: Final = 1001
"""The code of an end because one side goes away."""

_conversations: Final[set[Any]] = per_run(set())
# Exists once the shutdown has begun, and is set when the last connection has closed.
_ended: Final[RunLocal[trio.Event]] = RunLocal()


def begin(conversation: Conversation) -> None:
    """A process runs callbacks for a connection, until `over`."""
    if _finish not in scheduler.last_hooks:
        # The first of this program.
        scheduler.before_shutdown(_finish)
    _conversations.add(conversation)
    if _ended.value is not None:
        # Its handshake was under way.
        conversation.depart()


def over(conversation: Conversation) -> None:
    """It does no longer."""
    _conversations.discard(conversation)
    if _ended.value is not None and not _conversations:
        _ended.value.set()


def last(inbox: Inbox) -> Inbox:
    """Return the inbox of a connection whose program stops: only its closing remains."""
    closings = (entry for entry in inbox if entry.__class__ is CloseFrame)
    return [next(closings, failure(AWAY, ""))]


async def _finish() -> None:
    _ended.value = trio.Event()
    for conversation in list(_conversations):
        conversation.depart()
    if _conversations:
        await _ended.value.wait()
