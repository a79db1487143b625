"""A blocking call that a test starts in a thread and releases when it chooses."""

import threading
from collections.abc import Generator
from typing import Any

from meshrt.process.api import Process
from meshrt.python.calls.thread import CallSite, in_thread

Steps = Generator[Any, Any, Any]


class BlockedCall:
    """A function that blocks until `released` is set."""

    def __init__(self) -> None:
        self.begun = threading.Event()
        self.released = threading.Event()
        self.has_returned = False

    def __call__(self, *_arguments: object) -> None:
        self.begun.set()
        assert self.released.wait(30)
        self.has_returned = True

    def in_thread(self, me: Process, *_arguments: object) -> Steps:
        """Make the call like a `@python` function."""
        return in_thread(me, CallSite(False), self)

    def await_start(self, me: Process) -> Steps:
        """Wait until the call has begun."""
        while not self.begun.is_set():
            yield from me.sleep(1)
