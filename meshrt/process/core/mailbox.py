"""The messages that wait for a process, oldest first.

Most processes wait for their messages, which are then handed to them directly: so a process
begins with `EMPTY`, an immutable empty tuple that any number of them share, and gets a
deque when a first message has to wait. (An empty one takes 600 bytes. It is of no subclass,
whose methods Python would call more slowly.) A process that has ended has `CLOSED`, into which
messages vanish.

A selective receive takes out one message after the other until one matches, and puts back those
that did not, in order: to look into the middle of a deque takes the longer, the more messages there
are.
"""

from __future__ import annotations

from collections import deque
from typing import Any, Final

from meshrt.values import Atom

DOWN: Final = Atom("down")
EXIT: Final = Atom("exit")


def flush_down(mailbox: deque[Any], ref: int) -> None:
    """Remove the message that tells of the end of the process watched by `ref`."""
    for at, message in enumerate(mailbox):
        if (
            message.__class__ is tuple
            and len(message) == 4
            and message[0] is DOWN
            and message[1] == ref
        ):
            del mailbox[at]
            return


class _Closed(tuple[Any, ...]):
    """Empty, and stays empty."""

    __slots__ = ()

    def append(self, message: object) -> None:
        """Lose `message`."""

    def extend(self, messages: object) -> None:
        """Lose them."""


EMPTY: Final[tuple[Any, ...]] = ()
CLOSED: Final = _Closed()
