"""Python code that invokes callbacks, stores its arguments and sends messages."""

import asyncio
import queue
import sys
import threading


def apply(function, count):
    return [function(n) for n in range(count)]


def later(function):
    """Return the outcome of calling the function from a separate thread."""
    found = []

    def call():
        try:
            found.append(function(1))
        except Exception as failure:
            found.append(f"{type(failure).__name__}: {failure}")

    thread = threading.Thread(target=call)
    thread.start()
    thread.join()
    return found[0]


def count_down(process):
    """Return immediately and send from a background thread."""

    def send():
        for n in range(3):
            process.send(n)

    threading.Thread(target=send).start()


_exits = queue.Queue()


class Noted:
    """A context manager that records how it was exited."""

    def __enter__(self):
        return 1

    def __exit__(self, kind, value, trace):
        _exits.put(kind.__name__ if kind else "nothing")


def left_after():
    """Wait for a context manager to exit, and return the cause of its exit."""
    return _exits.get(timeout=30)


barrier = threading.Barrier(101, timeout=60)


def give_up(reason: str) -> None:
    """Raise `CancelledError`, which is not a subclass of `Exception`."""
    raise asyncio.CancelledError(reason)


async def leave_together(status: object) -> None:
    """Exit the program from an asyncio task."""
    async with asyncio.TaskGroup() as group:
        group.create_task(_leave(status))


async def _leave(status: object) -> None:
    sys.exit(status)


class Odd(BaseException):
    """A user-defined exception that is not a subclass of `Exception`."""


async def be_odd() -> None:
    """Raise `Odd`."""
    raise Odd("odd")
