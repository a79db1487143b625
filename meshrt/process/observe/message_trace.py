"""The messages of single processes, while somebody looks at them: as they come, or the last ones.

Sending costs more meanwhile, for everyone: `Process.send` is another function, and nothing goes
past it.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable
from itertools import chain, islice
from typing import Final

from meshrt.process.behaviours.service import Request
from meshrt.process.core.mailbox import CLOSED
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.observe.interception import set_tap

MOST: Final = 20
"""How many messages are kept of a process."""

RECORDS: Final[dict[Process, deque[object]]] = per_run({})
"""By process, the oldest first."""

_keepers: Final[dict[Process, Callable[[object], object]]] = per_run({})

_listeners: Final[dict[Process, list[Callable[[object], object]]]] = per_run({})


def listen(process: Process, hear: Callable[[object], object]) -> None:
    """From now on, call `hear` with each message that `process` is sent, before it gets it."""
    if not _listeners:
        set_tap(_notify)
    _listeners.setdefault(process, []).append(hear)


def leave(process: Process, hear: Callable[[object], object]) -> None:
    """Call `hear` no longer."""
    heard = _listeners[process]
    heard.remove(hear)
    if not heard:
        del _listeners[process]
    if not _listeners:
        set_tap(None)


def _notify(process: Process, message: object) -> None:
    if process in _listeners and process.mailbox is not CLOSED:
        for hear in [*_listeners[process]]:
            hear(message)


def keep(process: Process) -> None:
    """From now on, keep the last messages of `process`, those first that wait at present."""
    if process in RECORDS:
        return
    newest_first = chain(reversed(process.mailbox), reversed(process.passed))
    waiting = [*islice(newest_first, MOST)]
    record = RECORDS[process] = deque(map(_kept, reversed(waiting)), MOST)
    _keepers[process] = lambda message: record.append(_kept(message))
    listen(process, _keepers[process])


def forget(process: Process) -> None:
    """Keep them no longer."""
    if RECORDS.pop(process, None) is not None:
        leave(process, _keepers.pop(process))


def _kept(message: object) -> object:
    """A request is used again for the next one of its caller."""
    if isinstance(message, Request):
        return Request(message.handler, message.arguments, None)
    return message
