"""Cleanup in a forked child, such as a `multiprocessing` worker: sockets, threads and signals.

A socket stays open while any OS process has a descriptor for it, and close-on-exec does not help a
child that never calls `exec`. If the parent died, its peers and clients would see no EOF, and its
successor could not listen on the same port.
"""

import os
import signal
import stat
import sys
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from socket import AF_INET, SOCK_STREAM, socket
from typing import Any, Final, Protocol
from weakref import WeakSet

import trio
from trio._core._thread_cache import clear_worker_threads


class SocketOwner(Protocol):
    """An object that owns a changing set of sockets."""

    def descriptors(self) -> Iterable[int]:
        """Return the file descriptors of the sockets."""


_owners: Final[WeakSet[socket | SocketOwner]] = WeakSet()
_descriptors: Final[set[int]] = set()

_cleanups: Final[list[Callable[[], None]]] = []
_cleaned_pid = os.getpid()
# Each OS process has its own lock, because another thread may hold the parent's during a fork.
_cleanup_locks: Final[dict[int, threading.RLock]] = {}

# The signal handlers for a child, and the signal mask of each thread that is forking.
_handlers: Final[dict[signal.Signals, Any]] = {}
_masks: Final = threading.local()


def after_fork(cleanup: Callable[[], None]) -> None:
    """Call `cleanup` in every child that is forked from now on, after the earlier cleanups."""
    _cleanups.append(cleanup)


def notice_fork() -> None:
    """Run the cleanups if this is a forked child in which they have not run yet.

    A server such as uWSGI forks without Python's hooks. Call this before relying on a thread.
    """
    global _cleaned_pid
    if _cleaned_pid != (pid := os.getpid()):
        with _cleanup_locks.setdefault(pid, threading.RLock()):
            if _cleaned_pid != pid:
                for cleanup in _cleanups:
                    cleanup()
                _cleaned_pid = pid


def close_on_fork(owner: socket | SocketOwner) -> None:
    """Close a socket, or all sockets of an owner, in every child that is forked from now on."""
    _owners.add(owner)


@contextmanager
def closing_on_fork(descriptor: int) -> Iterator[None]:
    """Close a socket of a C library in every child that is forked while the block runs."""
    _descriptors.add(descriptor)
    try:
        yield
    finally:
        _descriptors.discard(descriptor)


@contextmanager
def restoring_on_fork(handlers: Mapping[signal.Signals, Any]) -> Iterator[None]:
    """Install these signal handlers in every child that is forked while the block runs.

    The runtime's handlers only notify its loop, which the child does not have. The child would
    ignore SIGTERM, so `multiprocessing.Pool.terminate` would wait forever.
    """
    _handlers.update(handlers)
    try:
        yield
    finally:
        _handlers.clear()


def _block_signals() -> None:
    # A child would lose a signal that arrives before it has its handlers.
    if sys.platform != "win32" and _handlers:
        _masks.before = signal.pthread_sigmask(signal.SIG_BLOCK, [*_handlers])


def _unblock_signals() -> None:
    if sys.platform != "win32" and (mask := vars(_masks).pop("before", None)) is not None:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _restore_signals() -> None:
    for number, handler in _handlers.items():
        # A handler that C code has installed is None.
        signal.signal(number, signal.SIG_DFL if handler is None else handler)
    _handlers.clear()
    _unblock_signals()


class TrioSockets(trio.abc.SocketFactory):
    """A socket factory that passes the sockets of a Trio run to `close_on_fork`.

    Trio and the WebSocket client library reveal their sockets only after they have connected.
    """

    def socket(
        self, family: int = AF_INET, type: int = SOCK_STREAM, proto: int = 0
    ) -> trio.socket.SocketType:
        """Create a socket, like `trio.socket.socket`."""
        created = socket(family, type, proto)
        close_on_fork(created)
        return trio.socket.from_stdlib_socket(created)


def _close_inherited() -> None:
    for owner in _owners:
        _descriptors.update([owner.fileno()] if isinstance(owner, socket) else owner.descriptors())
    descriptors = set(filter(_is_socket, _descriptors))
    _owners.clear()
    _descriptors.clear()
    if not descriptors:
        return
    # The socket objects still exist and close their descriptors when they are collected, so the
    # numbers must not be reused. Free one first, because the parent may have none left.
    os.close(min(descriptors))
    null = os.open(os.devnull, os.O_RDWR)
    for descriptor in descriptors - {null}:
        os.dup2(null, descriptor, inheritable=False)
    if null not in descriptors:
        os.close(null)


def _is_socket(descriptor: int) -> bool:
    try:
        return stat.S_ISSOCK(os.fstat(descriptor).st_mode)
    except OSError:
        return False


after_fork(_close_inherited)
# Trio would pass work, such as a DNS lookup, to an idle thread that the child does not have. It
# registers this function itself, but only with Python's hooks.
after_fork(clear_worker_threads)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=notice_fork)
    os.register_at_fork(
        before=_block_signals, after_in_parent=_unblock_signals, after_in_child=_restore_signals
    )
