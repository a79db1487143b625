"""The events of the HTTP client, in the style of `trio.abc.Instrument`."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final, Protocol

import httpx2

from meshrt.web.client.requests import Request

Send = Callable[[Request], Awaitable[httpx2.Response]]
"""A function that sends a request, and returns when the head of the last response has arrived."""


class ClientInstrument(Protocol):
    """A listener, such as `meshrt.web.client.spans`."""

    async def request_started(self, send: Send, request: Request) -> httpx2.Response:
        """Return the response of `send` to `request`, or to a copy with additional headers."""


INSTRUMENTS: Final[list[ClientInstrument]] = []
