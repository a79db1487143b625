"""The state of a thread that runs Python code for a process."""

import threading
from collections.abc import Sequence
from contextvars import ContextVar
from typing import Any, Final


class _ThreadState(threading.local):
    call: Any = None
    """The call of `meshrt.python.calls.thread` that the thread is running."""


THREAD: Final = _ThreadState()

WAITING_THREAD: Final[ContextVar[Sequence[int]]] = ContextVar("mesh waiting thread", default=())
"""Empty, or the identifier of the thread that is blocking on the current asyncio task."""

IDLE_TIMEOUT: Final = 10.0
"""The seconds after which an unused thread exits, as in Trio's thread cache."""
