"""Helpers for the Python end of a TCP connection."""

from __future__ import annotations

import socket

# This is more than the kernel buffers, and less than the limit on pending output.
LARGE = 12 << 20


def read_to_end(client: socket.socket) -> bytes:
    """Return all input until EOF."""
    return b"".join(iter(lambda: client.recv(1 << 20), b""))
