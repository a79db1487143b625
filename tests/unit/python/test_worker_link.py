"""The node's side of the socket to a Python worker."""

import socket
import tracemalloc
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.process.multicore.protocol import read_message
from meshrt.process.sockets.reactor import WRITE
from meshrt.python.workers import link


def test_long_message_is_copied_once_and_keeps_its_place(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(link, "current_reactor", Mock)
    size = 4 << 20
    messages = [("first",), ("long", bytes(range(256)) * (size // 256)), ("last",)]
    near, far = socket.socketpair()
    with near, far:
        near.setblocking(False)
        far.settimeout(60)
        connection: Any = SimpleNamespace(socket=near)
        sender = link.Link(connection, Mock())
        tracemalloc.start()
        try:
            for message in messages:
                sender.send(*message)
            _, peak = tracemalloc.get_traced_memory()
        finally:
            tracemalloc.stop()
        with ThreadPoolExecutor(1) as pool:
            reading = pool.submit(lambda: [read_message(far) for _ in messages])
            while not reading.done():
                sender.ready(WRITE)
    assert reading.result() == messages
    assert peak < 1.5 * size
