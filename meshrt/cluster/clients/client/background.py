"""The client of a Python program, whose driver runs in a thread of its own.

It does not use the scheduler, which cannot survive a fork. A forked child starts a new driver with
its first request. That driver has a new id, so the child's requests never count as repetitions.

The driver's thread also enforces the timeouts, so the program's code must never block it. A second
thread passes its log lines to the program's handlers. The garbage collector can still run a
finalizer in it, so a blocking call raises an exception there (`meshrt.system.threads`). uWSGI forks
without Python's hooks, so each call also compares the id of its OS process.
"""

import atexit
import os
import threading
from concurrent.futures import Future
from contextlib import suppress
from queue import SimpleQueue
from typing import Final

import trio

from meshrt.cluster.clients.client.driver import ClientDriver, write_log
from meshrt.cluster.clients.client.requests import Outcome, Request
from meshrt.cluster.clients.client.target import Target
from meshrt.cluster.wire.statuses import REFUSED, UNAVAILABLE
from meshrt.system.forking import after_fork, notice_fork
from meshrt.system.threads import ROLE, start_thread

# The seconds for which a fork waits for the driver's thread to become idle.
_FORK_TIMEOUT: Final = 1.0

# The seconds for which `close` waits for the driver, which needs 4 at most, and for its log lines.
_CLOSE_TIMEOUT: Final = 5.0
_LOG_TIMEOUT: Final = 1.0


class _Activity(trio.abc.Instrument):
    """A lock that the driver's thread holds unless it waits for I/O.

    A fork takes it, because the child would inherit any lock that OpenSSL holds for that thread.
    """

    def __init__(self) -> None:
        self.lock = threading.RLock()

    def before_run(self) -> None:
        self.lock.acquire()

    def before_io_wait(self, timeout: float) -> None:
        self.lock.release()

    def after_io_wait(self, timeout: float) -> None:
        self.lock.acquire()

    def after_run(self) -> None:
        self.lock.release()


class _Log:
    """The log lines of a driver, which another thread passes to the program's handlers.

    A handler may block, or call the cluster. In the driver's thread, that would stop all calls.
    """

    def __init__(self) -> None:
        self._lines: SimpleQueue[tuple[str, str] | None] = SimpleQueue()
        self._thread: threading.Thread | None = None

    def write(self, level: str, text: str) -> None:
        """Queue a line."""
        self._lines.put((level, text))
        if self._thread is None:
            thread = threading.Thread(target=self._run, name="mesh-client-log", daemon=True)
            # Without a free thread, the next line tries again.
            with suppress(RuntimeError):
                thread.start()
                self._thread = thread

    def _run(self) -> None:
        for level, text in iter(self._lines.get, None):
            write_log(level, text)

    def close(self) -> None:
        """Wait briefly for the queued lines. Python can crash if it exits during a write."""
        self._lines.put(None)
        if self._thread is not None:
            self._thread.join(_LOG_TIMEOUT)


class _Thread:
    """A driver and its thread in one OS process."""

    def __init__(self, client: BackgroundClient) -> None:
        self.key = client, os.getpid()
        self.log = _Log()
        self.driver = ClientDriver(client.target, self.log.write)
        self.activity = _Activity()
        self.thread = threading.Thread(target=self._run, name="mesh-client", daemon=True)

    def _run(self) -> None:
        ROLE.is_client = True
        reason = "the client was closed"
        try:
            trio.run(self.driver.run, instruments=[self.activity])
        except OSError as error:
            # Trio needs file descriptors before the driver runs.
            reason = f"the client could not start: {error.strerror}"
        finally:
            self.abandon(Outcome(UNAVAILABLE, reason))
            self.log.close()

    def abandon(self, outcome: Outcome) -> None:
        """Fail the requests of this thread, and make the next request start another one."""
        if _threads.get(self.key) is self:
            _threads.pop(self.key, None)
        self.driver.abandon(outcome)


# The threads by client and OS process. A server such as uWSGI forks without Python's hooks.
_threads: Final[dict[tuple[BackgroundClient, int], _Thread]] = {}
_forking: Final = threading.local()


class BackgroundClient:
    """A client of `target` that any thread can use, also in a forked child."""

    def __init__(self, target: Target) -> None:
        self.target = target

    @property
    def gateway(self) -> str | None:
        """The name of the node to which this OS process is connected, if there is one."""
        running = _threads.get((self, os.getpid()))
        return None if running is None else running.driver.gateway

    def submit(self, request: Request) -> Future[Outcome]:
        """Send a request, like `ClientDriver.submit`. It is refused if no thread can start."""
        running = _threads.get((self, os.getpid()))
        if running is None:
            notice_fork()
            # A lock could be held by another thread during a fork, but `setdefault` is atomic.
            created = _Thread(self)
            if (running := _threads.setdefault(created.key, created)) is created:
                try:
                    start_thread(created.thread)
                except RuntimeError as error:
                    created.abandon(Outcome(REFUSED, str(error)))
        return running.driver.submit(request)

    def close(self) -> None:
        """Close the connection, and wait a few seconds at most.

        A later request opens a new one, because a program's exit handlers may still make calls.
        """
        if (running := _threads.pop((self, os.getpid()), None)) is not None:
            running.driver.close()
            # A finalizer can call this in the driver's thread.
            if running.thread.is_alive() and not ROLE.is_client:
                running.thread.join(_CLOSE_TIMEOUT)


def _local_threads() -> list[tuple[BackgroundClient, _Thread]]:
    return [(client, thread) for (client, pid), thread in [*_threads.items()] if pid == os.getpid()]


def _before_fork() -> None:
    locks = (thread.activity.lock for _, thread in _local_threads())
    _forking.locks = [lock for lock in locks if lock.acquire(timeout=_FORK_TIMEOUT)]


def _after_fork_in_parent() -> None:
    for lock in _forking.locks:
        lock.release()


def _after_fork_in_child() -> None:
    # A later descendant may get the id of an OS process that has exited. The objects must stay
    # alive, because their finalizers would change the parent's epoll instance.
    for client, pid in [*_threads]:
        _threads[client, -abs(pid)] = _threads.pop((client, pid))


@atexit.register
def _close_all() -> None:
    for client, _ in _local_threads():
        client.close()


after_fork(_after_fork_in_child)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=_after_fork_in_parent)
