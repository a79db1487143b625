"""Ports for programs that listen."""

from __future__ import annotations

import random
import socket
from contextlib import ExitStack


def free_ports(count: int) -> list[int]:
    """Ports that are free now, below those that systems take for outgoing connections."""
    found: list[int] = []
    with ExitStack() as held:
        for port in random.SystemRandom().sample(range(20_000, 32_000), 1000):
            sock = held.enter_context(socket.socket())
            try:
                sock.bind(("127.0.0.1", port))
            except OSError:
                continue
            found.append(port)
            if len(found) == count:
                return found
    raise RuntimeError("no free ports")
