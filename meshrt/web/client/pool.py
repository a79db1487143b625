"""Connection pools and TLS.

A `Pool` holds a pool of `httpcore2` for each scheme and proxy. Only those for HTTPS load the
system's certificates, and the others trust none. It follows redirects itself, so that each hop has
the limits and rules of the first.
"""

import logging
import re
import ssl
from base64 import b64encode
from functools import cache, partial
from typing import Final
from urllib.parse import unquote_to_bytes
from urllib.request import getproxies

import httpcore2
import httpx2

from meshrt.process.core.scheduler import scheduler
from meshrt.system.tracing_switch import is_tracing
from meshrt.web.client import h11_limits
from meshrt.web.client.content_codings import ACCEPT_ENCODING
from meshrt.web.client.errors import CLOSED, INVALID_PROXY, RequestError, invalid_url
from meshrt.web.client.instrument import INSTRUMENTS, Send
from meshrt.web.client.network import Backend
from meshrt.web.client.progress import OPENING, Progress
from meshrt.web.client.proxies import proxy_for
from meshrt.web.client.redirects import redirect, redirect_location
from meshrt.web.client.requests import NUMBERS, Request
from meshrt.web.client.trailing_bytes import CheckedBody
from meshrt.web.client.trust import client_context

KEEP_ALIVE: Final = 2.0
"""The idle time after which the HTTP client does not reuse a connection.

Limit (web, seconds): The next request opens a new connection.

A request fails if the server closes the connection at the same moment, and it is not safe to retry.
The value is therefore below the default of `MESH_HTTP_DRAIN_MS`, and below the keep-alive timeout
of most servers.
"""

_MAX_IDLE: Final = 100
"""The number of idle connections that an `Http.client` keeps for each scheme and proxy.

Limit (web, connections): Further ones are closed. The number of active connections is unlimited.
"""

TRANSPORT_ERRORS: Final = (
    httpcore2.NetworkError,
    httpcore2.ProtocolError,
    httpcore2.ProxyError,
    httpx2.StreamError,
    OSError,
)
"""The exceptions of a connection that fails while it sends a request or reads a body."""

# The client of `httpx2` logs its requests here, so the same setting shows those of `Http`.
_LOGGER: Final = logging.getLogger("httpx2")

_CLIENT: Final = ssl.PROTOCOL_TLS_CLIENT

_NAME: Final = re.compile(r"[!#$%&'*+\-.^_`|~0-9A-Za-z]+")
_CONTROL: Final = re.compile(r"[\0\n\v\f\r]")

# A larger port number would wrap around modulo 65536 and reach a different port.
_LAST_PORT: Final = 65535

# These headers are derived from the body. Values that the program sets are ignored.
_FRAMING_FIELDS: Final = frozenset({"content-length", "transfer-encoding"})

_DEFAULT_FIELDS: Final = (
    (b"Accept", b"*/*"),
    (b"Connection", b"keep-alive"),
    (b"User-Agent", b"Mesh"),
    (b"Accept-Encoding", ACCEPT_ENCODING.encode()),
)


class Pool:
    """A pool of keep-alive connections, of which at most `max_idle` may be idle.

    The number of active connections is unlimited, so a slow response never blocks other requests.
    """

    def __init__(self, max_idle: int) -> None:
        h11_limits.install()
        self._max_idle = max_idle
        self._proxies = getproxies()
        self._routes: dict[tuple[str, str | None], httpcore2.AsyncConnectionPool] = {}
        self.is_closed = False

    async def open(self, request: Request, progress: Progress) -> httpx2.Response:
        """Send a request and return the response with its body unread. The caller closes it.

        Redirects are followed unless the request disables that. Raises RequestError and the
        exceptions in `TRANSPORT_ERRORS`."""
        request.check_limits()
        send: Send = partial(self._send, progress)
        for instrument in INSTRUMENTS:
            send = partial(instrument.request_started, send)
        with OPENING.set(progress):
            response = await progress.timed(send(request))
        progress.enter("body")
        return response

    async def _send(self, progress: Progress, request: Request) -> httpx2.Response:
        message = _message(_parse_url(request.url), request)
        for _ in range(request.max_redirects + 1):
            if self.is_closed:
                raise RequestError(CLOSED)
            _move_credentials(message)
            response = await self._send_once(message, progress)
            location = redirect_location(response) if request.follows_redirects else None
            if location is None:
                return response
            await response.aclose()
            message = redirect(message, response.status_code, _parse_url(location))
        raise RequestError(f"more than {request.max_redirects} redirects")

    async def _send_once(self, message: httpx2.Request, progress: Progress) -> httpx2.Response:
        received = await self._connections(message.url).handle_async_request(
            httpcore2.Request(
                message.method,
                _core_url(message.url),
                headers=message.headers.raw,
                content=message.content,
                extensions={"trace": progress.trace},
            )
        )
        try:
            body = CheckedBody(received)
        except RequestError:
            await received.aclose()
            raise
        response = httpx2.Response(
            received.status,
            headers=received.headers,
            stream=body,
            request=message,
            extensions=received.extensions,
        )
        if _LOGGER.isEnabledFor(logging.INFO):
            status = f"{response.http_version} {response.status_code} {response.reason_phrase}"
            _LOGGER.info('HTTP Request: %s %s "%s"', message.method, message.url, status)
        return response

    async def close(self) -> None:
        """Close all connections. Requests in flight fail."""
        self.is_closed = True
        for connections in self._routes.values():
            await connections.aclose()

    def _connections(self, url: httpx2.URL) -> httpcore2.AsyncConnectionPool:
        """Return the connections for the scheme and the proxy of a URL."""
        scheme = url.scheme
        port = url.port or (443 if scheme == "https" else 80)
        proxy = proxy_for(self._proxies, scheme, url.host, port)
        if (scheme, proxy) not in self._routes:
            self._routes[scheme, proxy] = httpcore2.AsyncConnectionPool(
                # Loading the system's certificates takes 40 ms, so skip it for unencrypted HTTP. A
                # context without certificates trusts no server.
                ssl_context=shared_tls_context() if scheme == "https" else ssl.SSLContext(_CLIENT),
                proxy=None if proxy is None else _parse_proxy(proxy),
                max_connections=None,
                max_keepalive_connections=self._max_idle,
                keepalive_expiry=KEEP_ALIVE,
                network_backend=Backend(),
            )
        return self._routes[scheme, proxy]


if is_tracing():
    from meshrt.web.client import spans

    spans.install()


POOLS: Final[dict[int, Pool | None]] = {}
"""The pools that the program has created, by handle. A closed pool is None."""


def make_pool() -> int:
    """Create a pool and return its handle."""
    if _close_all not in scheduler.shutdown_hooks:
        scheduler.at_shutdown(_close_all)
    handle = next(NUMBERS)
    POOLS[handle] = Pool(max_idle=_MAX_IDLE)
    return handle


async def _close_all() -> None:
    """Close all pools at shutdown."""
    for pool in POOLS.values():
        if pool is not None:
            await pool.close()


@cache
def shared_tls_context() -> ssl.SSLContext:
    """Return the TLS context of all pools. Raises RequestError if it cannot be loaded."""
    return client_context()


def proxy_tls_context(proxy: str | None) -> ssl.SSLContext | None:
    """Return the TLS context for the connection to a proxy, or None if that is unencrypted."""
    return shared_tls_context() if proxy and proxy.lower().startswith("https:") else None


def _parse_proxy(text: str) -> httpcore2.Proxy:
    context = proxy_tls_context(text)
    try:
        proxy = httpx2.Proxy(text)
        return httpcore2.Proxy(_core_url(proxy.url), auth=proxy.raw_auth, ssl_context=context)
    except httpx2.InvalidURL, ValueError:
        raise RequestError(INVALID_PROXY) from None


def _core_url(url: httpx2.URL) -> httpcore2.URL:
    return httpcore2.URL(
        scheme=url.raw_scheme, host=url.raw_host, port=url.port, target=url.raw_path
    )


def _parse_url(text: str) -> httpx2.URL:
    try:
        url = httpx2.URL(text)
        if url.scheme in ("http", "https") and url.host and 0 <= (url.port or 0) <= _LAST_PORT:
            return url
    except httpx2.InvalidURL, ValueError:
        pass
    raise RequestError(invalid_url(text))


def _message(url: httpx2.URL, request: Request) -> httpx2.Request:
    # CONNECT opens a tunnel, which the program could not use.
    if _NAME.fullmatch(request.method) is None or request.method == "CONNECT":
        raise RequestError(f"unsupported method: {_on_one_line(request.method)}")
    for name, value in request.headers:
        if _NAME.fullmatch(name) is None:
            raise RequestError(f'"{_on_one_line(name)}" is not a valid header name')
        if _CONTROL.search(value):
            raise RequestError(
                f"the header {name} has a line break or a control character in its value"
            )
    try:
        fields = [
            (name.encode(), value.strip(" \t").encode())
            for name, value in request.headers
            if name.lower() not in _FRAMING_FIELDS
        ]
        content = request.body if isinstance(request.body, bytes) else request.body.encode()
    except UnicodeEncodeError:
        raise RequestError("a header or the body of the request is not valid Unicode") from None
    names = {name.lower() for name, _ in fields}
    defaults = [field for field in _DEFAULT_FIELDS if field[0].lower() not in names]
    return httpx2.Request(request.method, url, headers=defaults + fields, content=content or None)


def _move_credentials(message: httpx2.Request) -> None:
    """Move `user:password@` from the URL to a header (RFC 7617), because the URL is logged."""
    if message.url.userinfo:
        user, _, password = message.url.userinfo.partition(b":")
        credentials = b64encode(unquote_to_bytes(user + b":" + password))
        message.headers["Authorization"] = f"Basic {credentials.decode()}"
        message.url = message.url.copy_with(userinfo=b"")


def _on_one_line(text: str) -> str:
    return _CONTROL.sub(" ", text)
