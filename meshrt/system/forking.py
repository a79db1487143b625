"""Closing of the runtime's sockets in a forked child, such as a `multiprocessing` worker.

A socket stays open while any OS process has a descriptor for it, and close-on-exec does not help a
child that never calls `exec`. If the parent died, its peers and clients would see no EOF, and its
successor could not listen on the same port.
"""

from __future__ import annotations

import os
import stat
from collections.abc import Iterable
from socket import socket
from typing import Final, Protocol
from weakref import WeakSet


class SocketOwner(Protocol):
    """An object that owns a changing set of sockets."""

    def descriptors(self) -> Iterable[int]:
        """Return the file descriptors of the sockets."""


_owners: Final[WeakSet[socket | SocketOwner]] = WeakSet()


def close_on_fork(owner: socket | SocketOwner) -> None:
    """Close a socket, or all sockets of an owner, in every child that is forked from now on."""
    _owners.add(owner)


def _close_inherited() -> None:
    descriptors = {
        descriptor
        for owner in _owners
        for descriptor in ([owner.fileno()] if isinstance(owner, socket) else owner.descriptors())
        if _is_socket(descriptor)
    }
    _owners.clear()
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


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_inherited)
