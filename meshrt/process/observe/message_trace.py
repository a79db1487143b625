"""Message tracing: live messages and recent message history of individual processes.

Tracing slows down sending for all processes, because it replaces `Process.send` and disables the
fast paths.
"""

from collections import deque
from collections.abc import Callable
from itertools import chain, islice
from typing import Final

from meshrt.process.behaviours.service import Request
from meshrt.process.core.mailbox import CLOSED
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.observe.interception import set_tap

HISTORY_LENGTH: Final = 20
"""The latest messages of a process that `meshc observe` shows.

Limit (operating, messages): The older ones are left out.
"""

RECORDS: Final[dict[Process, deque[object]]] = per_run({})
"""The message history of each recorded process, oldest first."""

_keepers: Final[dict[Process, Callable[[object], object]]] = per_run({})

_listeners: Final[dict[Process, list[Callable[[object], object]]]] = per_run({})


def listen(process: Process, listener: Callable[[object], object]) -> None:
    """Call `listener` with each message that is sent to `process`, before it is delivered."""
    if not _listeners:
        set_tap(_notify)
    _listeners.setdefault(process, []).append(listener)


def leave(process: Process, listener: Callable[[object], object]) -> None:
    """Remove a listener that was added with `listen`."""
    process_listeners = _listeners[process]
    process_listeners.remove(listener)
    if not process_listeners:
        del _listeners[process]
    if not _listeners:
        set_tap(None)


def _notify(process: Process, message: object) -> None:
    if process in _listeners and process.mailbox is not CLOSED:
        for listener in [*_listeners[process]]:
            listener(message)


def keep(process: Process) -> None:
    """Start recording the message history of `process`, beginning with its unread messages."""
    if process in RECORDS:
        return
    newest_first = chain(reversed(process.mailbox), reversed(process.skipped))
    waiting = [*islice(newest_first, HISTORY_LENGTH)]
    record = RECORDS[process] = deque(map(_snapshot_message, reversed(waiting)), HISTORY_LENGTH)
    _keepers[process] = lambda message: record.append(_snapshot_message(message))
    listen(process, _keepers[process])


def forget(process: Process) -> None:
    """Stop recording the history of `process` and discard it."""
    if RECORDS.pop(process, None) is not None:
        leave(process, _keepers.pop(process))


def _snapshot_message(message: object) -> object:
    """Return the message to record. A request is copied, because its caller reuses it."""
    if isinstance(message, Request):
        return Request(message.handler, message.arguments, None)
    return message
