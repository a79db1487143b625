"""The events of the HTTP client, in the style of `trio.abc.Instrument`."""

from collections.abc import Awaitable, Callable
from typing import Final, Protocol

lazy import httpx2

lazy from meshrt.web.client.requests import Request

# The WebSocket client imports this module, and does not need `httpx2`.

Send = Callable[["Request"], Awaitable["httpx2.Response"]]
"""A function that sends a request, and returns when the head of the last response has arrived."""


class ClientInstrument(Protocol):
    """A listener, such as `meshrt.web.client.spans`."""

    async def request_started(self, send: Send, request: Request) -> httpx2.Response:
        """Return the response of `send` to `request`, or to a copy with additional headers."""


class ClientObserver(Protocol):
    """A listener for the operations of the network clients, such as the simulator."""

    def stream_requested(self) -> None:
        """Handle a call of the running process for which another task will connect."""

    def operation_started(self) -> None:
        """Handle the start of a request or a download in the current task."""

    def operation_failed(self, error: str) -> None:
        """Handle the failure of that operation, or of a read of its response."""


INSTRUMENTS: Final[list[ClientInstrument]] = []
OBSERVERS: Final[list[ClientObserver]] = []
