"""A connection whose other end is the test."""

from typing import Any

import trio

from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.messages import Message


class FakeConnection:
    """A connection that records the messages in `sent`. Each adds `size` to `queued_bytes`."""

    address = "127.0.0.1"
    partial_bytes = 0

    def __init__(self, name: str = "peer@host") -> None:
        self.peer = PeerInfo(name, 7)
        self.sent: list[Any] = []
        self.queued_bytes = self.size = 0
        self.last_received = self.last_sent = trio.current_time()
        self.reason: str | None = None
        self._ended = trio.Event()

    @property
    def closed(self) -> bool:
        return self.reason is not None

    @property
    def retained_bytes(self) -> int:
        return 0 if self.closed else self.queued_bytes

    def send(self, message: Message, sender: int | None = None) -> None:
        if not self.closed:
            self.sent.append(message)
            self.queued_bytes += self.size
            self.last_sent = trio.current_time()

    def receive(self, *messages: Message) -> None:
        """Deliver messages from the other end."""
        self.last_received = trio.current_time()
        self._owner.messages_received(self, list(messages))

    def abort(self, reason: str = "") -> None:
        self.reason = self.reason or reason
        self._ended.set()

    close = abort

    async def run(self, owner: Any) -> None:
        self._owner = owner
        try:
            await self._ended.wait()
        finally:
            owner.connection_lost(self, self.reason or "")
