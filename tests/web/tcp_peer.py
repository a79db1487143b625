"""Helpers for the Python end of a TCP connection."""

import socket

# This is more than the kernel buffers, and less than the limit on pending output.
LARGE = 12 << 20


def read_to_end(client: socket.socket) -> bytes:
    """Return all input until EOF."""
    return b"".join(iter(lambda: client.recv(1 << 20), b""))


def read_until_reset(client: socket.socket) -> bytes:
    """Return all input until a reset. Fail if the connection closes normally."""
    data = bytearray()
    try:
        while piece := client.recv(1 << 20):
            data += piece
    except ConnectionResetError:
        return bytes(data)
    raise AssertionError("the connection has closed normally")
