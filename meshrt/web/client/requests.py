"""Request builders and their Int handles.

A program may send a request any number of times and never frees its handle. To bound memory,
requests that have been sent are evicted in least-recently-used order.
"""

from collections.abc import Mapping
from itertools import count
from typing import Final
from urllib.parse import quote

from meshrt.web.client.errors import MAX_URL, RequestError, out_of_range

DEFAULT_TIMEOUT: Final = 30_000
"""The time for a request of the HTTP client, with its redirects and its body.

Limit (web, milliseconds): The result is an `Err` that starts with `TIMEOUT: `. `Http.timeout`
changes the limit.
"""

MAX_BODY: Final = 64 << 20
"""The decompressed size of a response body that the HTTP client reads into memory.

Limit (web, bytes): The result is an `Err`. `Http.max_response_bytes` lowers the limit. Streams and
downloads have none by default.
"""

_DEFAULT_REDIRECTS: Final = 10
"""The number of redirects that the HTTP client follows.

Limit (web, redirects): The result is an `Err`. `Http.max_redirects` changes the limit, up to 20.
"""

_MAX_REDIRECTS: Final = 20

_STAGES: Final = ("resolve", "connect", "send", "first_byte", "body")

_MAX_STAGE_TIMEOUT: Final = 120_000
"""The time that `Http.stage_timeout` can set.

Limit (web, milliseconds): Sending the request returns an `Err`.
"""

# Handles start at a large value, so that an unrelated Int is unlikely to be a valid handle.
NUMBERS: Final = count(1 << 32)

_MAX_SENT_BYTES: Final = 32 << 20
"""The memory in which the HTTP client keeps sent requests, so that a program can send them again.

Limit (web, bytes): Sending the oldest one again returns `Err("invalid request handle")`. Build a
new request for each attempt.
"""

# The memory of a request apart from its URL, headers and body, in bytes.
_OVERHEAD: Final = 1000


class Request:
    """A request under construction.

    Attributes:
        timeout: The milliseconds for the whole exchange. A negative value disables the timeout.
        stage_timeouts: The milliseconds for single stages, by name. A setter replaces the mapping,
            because a request in flight refers to it.
        max_body: The limit that the program has set for the response body, in bytes.
    """

    __slots__ = (
        *("body", "follows_redirects", "headers", "max_body", "max_redirects", "method"),
        *("stage_timeouts", "timeout", "url"),
    )

    def __init__(self, method: str, url: str) -> None:
        self.method = method
        self.url = url
        self.headers: list[tuple[str, str]] = []
        self.body: str | bytes = ""
        self.follows_redirects = True
        self.timeout = DEFAULT_TIMEOUT
        self.stage_timeouts: Mapping[str, int] = {}
        self.max_body: int | None = None
        self.max_redirects = _DEFAULT_REDIRECTS

    def check_limits(self) -> None:
        """Raise RequestError if the program has set an invalid limit."""
        problem = out_of_range("Http.max_redirects", self.max_redirects, 0, _MAX_REDIRECTS)
        if self.max_body is not None:
            problem = problem or out_of_range("Http.max_response_bytes", self.max_body, 1, MAX_BODY)
        for stage, ms in self.stage_timeouts.items():
            if stage not in _STAGES:
                problem = f"Http.stage_timeout: :{stage} is not one of :{', :'.join(_STAGES)}"
            problem = problem or out_of_range("Http.stage_timeout", ms, 1, _MAX_STAGE_TIMEOUT)
        if problem:
            raise RequestError(problem)

    def put_json(self, text: str) -> None:
        """Set the body to the JSON string `text`, and set `Content-Type` to match."""
        self.headers = [pair for pair in self.headers if pair[0].lower() != "content-type"]
        self.headers.append(("Content-Type", "application/json"))
        self.body = text

    def add_query(self, name: str, value: str) -> None:
        """Append the escaped `name=value` to the URL, dropping the fragment, which is never
        sent.
        """
        url = self.url.partition("#")[0]
        if len(url) > MAX_URL:
            # Sending fails anyway, and each further parameter would copy the URL.
            return
        self.url = f"{url}{'&' if '?' in url else '?'}{escape(name)}={escape(value)}"

    @property
    def size(self) -> int:
        """The approximate memory use, in bytes."""
        headers = sum(len(name) + len(value) for name, value in self.headers)
        return _OVERHEAD + len(self.url) + headers + len(self.body)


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
    """The table of a program's requests, by handle."""

    def __init__(self, max_sent_bytes: int = _MAX_SENT_BYTES) -> None:
        self._by_handle: dict[int, Request] = {}
        # The sizes of the requests that have been sent, the most recent last.
        self._sent: dict[int, int] = {}
        self._size = 0
        self._max_sent_bytes = max_sent_bytes

    def add(self, request: Request) -> int:
        """Store `request` and return its handle."""
        handle = next(NUMBERS)
        self._by_handle[handle] = request
        return handle

    def get(self, handle: int) -> Request | None:
        """Return the request for `handle`, or None if it is unknown or has been evicted."""
        return self._by_handle.get(handle)

    def take(self, handle: int) -> Request | None:
        """Look up a request like `get`, and mark it as sent. This may evict older requests."""
        request = self._by_handle.get(handle)
        if request is not None:
            self._size += request.size - self._sent.pop(handle, 0)
            self._sent[handle] = request.size
            while self._size > self._max_sent_bytes and len(self._sent) > 1:
                oldest = next(iter(self._sent))
                self._size -= self._sent.pop(oldest)
                del self._by_handle[oldest]
        return request


REQUESTS: Final = Requests()
