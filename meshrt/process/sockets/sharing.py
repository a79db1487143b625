"""Listening sockets that the nodes of a launcher share.

The launcher opens each port once and passes the socket to the nodes (`SCM_RIGHTS`, see unix(7)).
Unlike with `SO_REUSEPORT`, no other program can join the port, and a dead or stalled node strands
no queued connections.

A request is the JSON array `[is_open, port, address, ordinal]`. The ordinal distinguishes a node's
servers on port 0. The reply to an open request is a descriptor or an error number.
"""

import errno
import json
import os
import socket
from collections.abc import Callable
from contextlib import suppress
from itertools import count
from time import monotonic
from typing import NamedTuple

from meshrt.process.sockets.listener import listen
from meshrt.process.sockets.rotation import PORTS, Rotation

_MAX_MESSAGE = 4096


class Port(NamedTuple):
    """A shared socket, as the nodes request it. `number` is 0 for a port that the OS selects."""

    number: int
    address: str
    ordinal: int


class SharedPorts:
    """The launcher's side: the open sockets, and the channels of the nodes that use each."""

    def __init__(self) -> None:
        self._open: dict[Port, tuple[socket.socket, set[socket.socket]]] = {}

    def serve(self, channel: socket.socket) -> Port | None:
        """Handle one request from `channel`, and return the port if the node now listens on it."""
        is_open, port, address, ordinal = json.loads(channel.recv(_MAX_MESSAGE))
        key = Port(port, address, ordinal)
        if not is_open:
            self.release(channel, key)
            return None
        try:
            if key not in self._open:
                self._open[key] = listen(port, address), set()
            stream, users = self._open[key]
            users.add(channel)
            socket.send_fds(channel, [b"0"], [stream.fileno()])
        except (OSError, OverflowError, TypeError) as error:
            is_bind = isinstance(error, OSError) and (error.errno or 0) > 0
            channel.send(b"%d" % (getattr(error, "errno", 0) if is_bind else 0))
            return None
        return key

    def used_by(self, channel: socket.socket) -> dict[Port, int]:
        """Return the ports of a node, each with the number to which its socket is bound."""
        return {
            key: stream.getsockname()[1]
            for key, (stream, users) in self._open.items()
            if channel in users
        }

    def discard_pending(self, channel: socket.socket, far: socket.socket) -> None:
        """Handle the last requests of a node that has exited, and remove the replies from `far`.

        The node's successor reuses the channel, and must not receive them.
        """
        with suppress(BlockingIOError):
            while channel.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT):
                self.serve(channel)
        with suppress(BlockingIOError):
            while True:
                far.recv(1, socket.MSG_DONTWAIT)

    def release(self, channel: socket.socket | None, only: Port | None = None) -> None:
        """Release one socket of a node or all of them, and close those that no node uses.

        If `channel` is None, close all sockets.
        """
        for key, (stream, users) in list(self._open.items()):
            if only in (None, key) and (channel is None or not users - {channel}):
                stream.close()
                del self._open[key]
            elif only in (None, key):
                users -= {channel}

    def hand_over(self, channels: set[socket.socket]) -> None:
        """Close the launcher's copy of each socket that all these stopping nodes already have.

        The socket then closes with its last node. Until the launcher is notified, its copy would
        otherwise queue connections that no node accepts.
        """
        for key, (_, users) in list(self._open.items()):
            if channels <= users:
                self.release(None, key)


class _SharedSocket(socket.socket):
    on_close: Callable[[], None]
    rotation: Rotation

    def close(self) -> None:
        if self.fileno() >= 0:
            self.rotation.leave()
            self.on_close()
        super().close()


class PortClient:
    """The side of node `index`: it requests sockets through `channel`. See `shared_times`."""

    def __init__(self, channel: socket.socket, times: memoryview[float], index: int) -> None:
        self._channel = channel
        self._times = times
        self._index = index
        self._held: set[Port] = set()

    def listen(self, port: int, address: str) -> socket.socket:
        """Return the shared socket for a port. Raises the same errors as `listener.listen`."""
        key = next(key for n in count() if (key := Port(port, address, n)) not in self._held)
        request = json.dumps([True, *key]).encode()
        if len(request) > _MAX_MESSAGE // 2:
            raise TypeError(address)
        self._channel.send(request)
        reply, descriptors, _, _ = socket.recv_fds(self._channel, _MAX_MESSAGE, 1)
        if not descriptors:
            if number := int(reply):
                raise OSError(number, os.strerror(number))
            # The address is invalid, or this node has no free descriptor. Reproduce the error.
            listen(port, address).close()
            raise OSError(errno.EMFILE, os.strerror(errno.EMFILE))
        stream = _SharedSocket(fileno=descriptors[0])
        stream.set_inheritable(False)
        stream.on_close = lambda: self._release(key)
        times = self._times[stream.getsockname()[1] :: PORTS]
        stream.rotation = Rotation(times, self._index, monotonic())
        self._held.add(key)
        return stream

    def _release(self, key: Port) -> None:
        self._held.discard(key)
        with suppress(OSError):
            self._channel.send(json.dumps([False, *key]).encode())
