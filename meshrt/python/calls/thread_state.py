"""The state of a thread that runs Python code for a process."""

import threading
from collections.abc import Sequence
from contextvars import ContextVar
from typing import Any, Final


class _ThreadState(threading.local):
    call: Any = None
    """The `Call` of `meshrt.process.scheduling.thread_pool` that the thread is running."""


THREAD: Final = _ThreadState()

WAITING_THREAD: Final[ContextVar[Sequence[int]]] = ContextVar("mesh waiting thread", default=())
"""Empty, or the identifier of the thread that is blocking on the current asyncio task."""
