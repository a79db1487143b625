"""Connections, TLS and redirects."""

from __future__ import annotations

import re
import ssl
from http.cookiejar import CookieJar, DefaultCookiePolicy
from typing import Any, Final

import httpx2

from meshrt.process.core.scheduler import scheduler
from meshrt.web.client.errors import CLOSED
from meshrt.web.client.requests import NUMBERS, Request
from meshrt.web.client.trailing_bytes import CheckedBody

MOST_REDIRECTS: Final = 10

_NAME: Final = re.compile(r"[!#$%&'*+\-.^_`|~0-9A-Za-z]+")
_CONTROL: Final = re.compile(r"[\0\n\v\f\r]")

# A larger number would count modulo 65536, and reach another port.
_LAST_PORT: Final = 65535

# Fields that follow from the body, whatever the program says.
_OWN_FIELDS: Final = frozenset({"content-length", "transfer-encoding"})


class Refused(Exception):
    """A request that cannot be sent as it is; its text is for the program."""


class Pool:
    """Connections that stay open for further requests, `kept` of them while they are idle.

    There is no limit to how many are busy: who waits for a long answer keeps nobody out."""

    def __init__(self, kept: int) -> None:
        self._limits = httpx2.Limits(max_connections=None, max_keepalive_connections=kept)
        self._clients: dict[str, httpx2.AsyncClient] = {}
        self.is_closed = False

    async def open(self, request: Request) -> httpx2.Response:
        """Send a request, and follow redirects: the answer without its body. To be closed.

        Raises Refused, httpx2.HTTPError, httpx2.InvalidURL."""
        message = _message(self._client("http"), request)
        for _ in range(MOST_REDIRECTS + 1):
            if self.is_closed:
                raise Refused(CLOSED)
            port = message.url.port
            if port is not None and not 0 <= port <= _LAST_PORT:
                raise Refused(f"invalid URL: there is no port {port}")
            client = self._client(message.url.scheme)
            response = await client.send(message, stream=True)
            assert isinstance(response.stream, httpx2.AsyncByteStream)
            response.stream = CheckedBody(response.stream)
            following = response.next_request
            if following is None:
                return response
            await response.aclose()
            if "cookie" in message.headers and _origin(following) == _origin(message):
                following.headers["Cookie"] = message.headers["Cookie"]
            message = following
        raise Refused(f"more than {MOST_REDIRECTS} redirects")

    async def close(self) -> None:
        """Close all connections; requests under way fail."""
        self.is_closed = True
        for client in self._clients.values():
            await client.aclose()

    def _client(self, scheme: str) -> httpx2.AsyncClient:
        client = self._clients.get(scheme)
        if client is None:
            client = self._clients[scheme] = httpx2.AsyncClient(
                # To read the certificates of the system takes 40 ms, which plain HTTP does without.
                # A context that was never told of any trusts nobody.
                verify=trusted() if scheme == "https" else ssl.SSLContext(_CLIENT),
                limits=self._limits,
                timeout=None,
                # One request does not hear of another's cookies.
                cookies=CookieJar(DefaultCookiePolicy(allowed_domains=[])),
                headers={"User-Agent": "Mesh"},
            )
        return client


POOLS: Final[dict[int, Pool | None]] = {}
"""The pools that the program has made, by their handles; None of one that is closed."""


def make_pool() -> int:
    """A pool for the program: its handle."""
    if _close_all not in scheduler.shutdown_hooks:
        scheduler.at_shutdown(_close_all)
    handle = next(NUMBERS)
    POOLS[handle] = Pool(kept=_KEPT)
    return handle


async def _close_all() -> None:
    """The program ends."""
    for pool in POOLS.values():
        if pool is not None:
            await pool.close()


# How many idle connections the program's own pools keep; each for 5 seconds, as servers do.
_KEPT: Final = 100

_CLIENT: Final = ssl.PROTOCOL_TLS_CLIENT

_contexts: list[ssl.SSLContext] = []


def trusted() -> ssl.SSLContext:
    """What all pools check certificates with: by the roots of the system, or those that
    `SSL_CERT_FILE` or `SSL_CERT_DIR` names."""
    if not _contexts:
        _contexts.append(httpx2.create_ssl_context())
    return _contexts[0]


def _message(client: httpx2.AsyncClient, request: Request) -> httpx2.Request:
    url = httpx2.URL(request.url)
    if url.scheme not in ("http", "https") or not url.host:
        raise Refused(f"invalid URL: {request.url}")
    for name, value in request.headers:
        if _NAME.fullmatch(name) is None:
            raise Refused(f'"{_on_one_line(name)}" is no name of a header')
        if _CONTROL.search(value):
            raise Refused(f"the header {name} has a line break or a control character in its value")
    fields: list[Any] = [
        (name.encode(errors="replace"), value.strip(" \t").encode(errors="replace"))
        for name, value in request.headers
        if name.lower() not in _OWN_FIELDS
    ]
    content = request.body.encode(errors="replace")
    return client.build_request(request.method, url, headers=fields, content=content or None)


def _on_one_line(text: str) -> str:
    return _CONTROL.sub(" ", text)


def _origin(message: httpx2.Request) -> tuple[str, str, int | None]:
    return message.url.scheme, message.url.host, message.url.port
