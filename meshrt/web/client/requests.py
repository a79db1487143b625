"""Requests under construction, and the Ints by which programs know them.

A program may send a request as often as it likes, and never says that it is done with it. So one
that has been sent is forgotten when many others have been sent since.
"""

from __future__ import annotations

from itertools import count
from typing import Final
from urllib.parse import quote

from meshrt.web.client.errors import MAX_URL

DEFAULT_TIMEOUT: Final = 30_000
"""Milliseconds."""

# An Int that means something else in a program is no handle by accident.
NUMBERS: Final = count(1 << 32)

# How many bytes all requests that have been sent may hold, and what a small one takes.
_MOST_SENT: Final = 32 << 20
_SMALL: Final = 1000


class Request:
    """A request under construction.

    `timeout` is in milliseconds and covers the whole exchange. A negative value disables it."""

    __slots__ = ("body", "follows_redirects", "headers", "method", "timeout", "url")

    def __init__(self, method: str, url: str) -> None:
        self.method = method
        self.url = url
        self.headers: list[tuple[str, str]] = []
        self.body: str | bytes = ""
        self.follows_redirects = True
        self.timeout = DEFAULT_TIMEOUT

    def put_json(self, text: str) -> None:
        """A body that is JSON."""
        self.headers = [pair for pair in self.headers if pair[0].lower() != "content-type"]
        self.headers.append(("Content-Type", "application/json"))
        self.body = text

    def add_query(self, name: str, value: str) -> None:
        """Append `name=value` to the URL, escaped. What follows a `#` is never sent."""
        url = self.url.partition("#")[0]
        if len(url) > MAX_URL:
            # Sending fails anyway, and each further parameter would copy the URL.
            return
        self.url = f"{url}{'&' if '?' in url else '?'}{escape(name)}={escape(value)}"

    @property
    def size(self) -> int:
        """About how many bytes of memory it takes."""
        return _SMALL + len(self.url) + len(self.body)


def escape(text: str) -> str:
    """Percent-encode all characters but ASCII letters, digits and `-_.~`.

    Text that cannot be part of a valid URL is returned unchanged, so that sending fails."""
    if len(text) > MAX_URL:
        return text
    try:
        return quote(text, safe="")
    except UnicodeEncodeError:
        return text


class Requests:
    """The requests of a program, by their handles."""

    def __init__(self, most_sent: int = _MOST_SENT) -> None:
        self._known: dict[int, Request] = {}
        # What was sent, the latest last, with its size.
        self._sent: dict[int, int] = {}
        self._size = 0
        self._most_sent = most_sent

    def add(self, request: Request) -> int:
        """Its handle."""
        handle = next(NUMBERS)
        self._known[handle] = request
        return handle

    def get(self, handle: int) -> Request | None:
        """The request of a handle; None if there is none, or no longer."""
        return self._known.get(handle)

    def take(self, handle: int) -> Request | None:
        """As `get`, for a request that is about to be sent."""
        request = self._known.get(handle)
        if request is not None:
            self._size += request.size - self._sent.pop(handle, 0)
            self._sent[handle] = request.size
            while self._size > self._most_sent and len(self._sent) > 1:
                oldest = next(iter(self._sent))
                self._size -= self._sent.pop(oldest)
                del self._known[oldest]
        return request


REQUESTS: Final = Requests()
