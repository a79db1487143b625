"""Flow control: the number of messages from one producer that a process has not read yet.

A socket stops reading when its owner is behind, so it must learn when the owner takes a frame. The
frames are ordinary messages, which the owner's mailbox recognizes by their identity. A selective
`receive` takes a message before it knows whether it matches, so a skipped one is counted again.
"""

from collections.abc import Callable
from typing import NamedTuple

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler


class Window:
    """The `unread` messages of one producer, and their `size` in bytes.

    `on_read` is called after the count has dropped.
    """

    __slots__ = ("on_read", "size", "unread")

    def __init__(self, on_read: Callable[[], None]) -> None:
        self.on_read = on_read
        self.unread = self.size = 0


class _Taken(NamedTuple):
    """The counted message that `receive` has examined last."""

    message: object
    window: Window
    size: int


class CountedMessages:
    """The unread messages of `process` that belong to a window."""

    __slots__ = ("_process", "_taken", "_windows")

    def __init__(self, process: Process) -> None:
        self._process = process
        # By the `id` of the message. A constant such as `Tick` can be unread several times.
        self._windows: dict[int, list[tuple[Window, int]]] = {}
        self._taken: _Taken | None = None

    def __contains__(self, message: object) -> bool:
        return id(message) in self._windows

    def add(self, message: object, window: Window, size: int) -> None:
        """Count `message`, which occupies `size` bytes, as unread in `window`."""
        window.unread += 1
        window.size += size
        self._windows.setdefault(id(message), []).append((window, size))

    def take(self, message: object) -> None:
        """Record that `receive` has taken `message`, which need not be counted."""
        self._taken = None
        windows = self._windows.get(id(message))
        if windows is None:
            return
        window, size = windows.pop(0)
        if not windows:
            del self._windows[id(message)]
        self._taken = taken = _Taken(message, window, size)
        if not self._process.mailbox:
            scheduler.post(lambda: self._forget(taken))
        window.unread -= 1
        window.size -= size
        window.on_read()

    def skip(self, message: object) -> None:
        """Count `message` again if it was taken last, because `receive` has skipped it."""
        taken, self._taken = self._taken, None
        if taken is not None and taken.message is message:
            self.add(message, taken.window, taken.size)

    def _forget(self, taken: _Taken) -> None:
        """Release the last message after the process's turn, so that it is not kept when idle."""
        if self._taken is taken and not self._process.skipped:
            self._taken = None
