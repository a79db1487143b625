"""The state of a thread that runs Python code for a process."""

from __future__ import annotations

import threading
from contextvars import ContextVar
from typing import Any, Final


class _ThreadState(threading.local):
    call: Any = None
    """The call of `meshrt.python.thread` that the thread is running."""


THREAD: Final = _ThreadState()

WAITING_THREAD: Final[ContextVar[int | None]] = ContextVar("mesh waiting thread", default=None)
"""The identifier of the thread that blocks on the current asyncio task."""
