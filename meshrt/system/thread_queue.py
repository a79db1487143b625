"""A queue from one thread to another, with the fewest context switches.

`queue.SimpleQueue` and `threading.Lock` wake the receiver while the sender holds the GIL. The
receiver then runs only to sleep on the GIL, which doubles the switches. This module calls the same
locks of CPython's stable API through `ctypes`, which can release the GIL first. Unlike a pipe, a
lock needs no file descriptor, and unlike `SimpleQueue.get`, it keeps its timeout when a signal
arrives.
"""

from collections import deque
from ctypes import CFUNCTYPE, PYFUNCTYPE, c_int, c_longlong, c_void_p, pythonapi
from typing import Any, Final

IDLE_TIMEOUT: Final = 10.0
"""The seconds after which an unused thread exits, as in Trio's thread cache."""

NOTHING = sentinel("NOTHING")
"""The result of `ThreadQueue.take` without an item."""

# The arguments are instances of the C types already. Declaring them would convert them again.
_sleep: Final = CFUNCTYPE(c_int)(("PyThread_acquire_lock_timed", pythonapi))
_release_without_gil: Final = CFUNCTYPE(None)(("PyThread_release_lock", pythonapi))

# These keep the GIL, because a thread that continues to work would wait to get it back.
_allocate: Final = PYFUNCTYPE(c_void_p)(("PyThread_allocate_lock", pythonapi))
_free: Final = PYFUNCTYPE(None)(("PyThread_free_lock", pythonapi))
_acquire: Final = PYFUNCTYPE(c_int)(("PyThread_acquire_lock", pythonapi))
_release: Final = PYFUNCTYPE(None)(("PyThread_release_lock", pythonapi))

FOREVER: Final = c_longlong(-1)


def timeout_of(seconds: float) -> c_longlong:
    """Return the timeout of `ThreadQueue.take` for a duration."""
    return c_longlong(round(seconds * 1e6))


class ThreadQueue:
    """An unbounded queue with any number of senders and a single receiver.

    Attributes:
        items: The queued items. A sender that appends to them directly must call `wake`.
    """

    __slots__ = ("_free", "_lock", "_sleeper", "items")

    def __init__(self) -> None:
        self.items: deque[Any] = deque()
        # The receiver adds an entry before it sleeps. Only the sender that removes the entry
        # releases the lock, because releasing it twice is a fatal error.
        self._sleeper: list[None] = []
        # The module's globals may be gone when `__del__` runs.
        self._free = _free
        # Most queues of a burst of slow calls never need a lock, so the first sleep allocates it.
        self._lock: c_void_p | None = None

    def __del__(self) -> None:
        if self._lock is not None:
            self._free(self._lock)

    def put(self, item: object, will_wait: bool = False) -> None:
        """Add an item, and `wake` the receiver."""
        self.items.append(item)
        self.wake(will_wait)

    def wake(self, will_wait: bool) -> None:
        """Wake the receiver if it sleeps. `will_wait` says that the sender sleeps next."""
        if self._sleeper:
            try:
                self._sleeper.pop()
            except IndexError:
                return
            (_release_without_gil if will_wait else _release)(self._lock)

    def take(self, timeout: c_longlong) -> Any:
        """Return the oldest item, or `NOTHING` after a timeout from `timeout_of`."""
        items = self.items
        while not items:
            if self._lock is None:
                self._lock = c_void_p(_allocate())
                _acquire(self._lock, 0)
            self._sleeper.append(None)
            # The loop repeats after a late wake-up for an item that has been taken already.
            if items or not _sleep(self._lock, timeout, 0):
                try:
                    self._sleeper.pop()
                except IndexError:
                    # A sender is about to release the lock.
                    _sleep(self._lock, FOREVER, 0)
                return items.popleft() if items else NOTHING
        return items.popleft()
