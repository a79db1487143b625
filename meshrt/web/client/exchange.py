"""A single HTTP request and its response, with timeouts and size limits.

The overall timeout is a Trio cancel scope. Killing the process cancels the request in the same way.
"""

from collections.abc import Awaitable, Callable
from contextlib import aclosing
from functools import cache
from io import BytesIO
from typing import Any, Final

import httpx2
import trio

from meshrt.system.tracebacks import drop_tracebacks
from meshrt.values import Err, Ok, Variant
from meshrt.values.structs.http_response import HttpBytesResponse, HttpResponse
from meshrt.web.client import errors
from meshrt.web.client.body import BodyReader
from meshrt.web.client.charsets import TextDecoder
from meshrt.web.client.errors import RequestError
from meshrt.web.client.instrument import OBSERVERS
from meshrt.web.client.metrics import COUNTERS
from meshrt.web.client.pool import TRANSPORT_ERRORS, Pool
from meshrt.web.client.progress import Progress
from meshrt.web.client.requests import MAX_BODY, Request
from meshrt.web.headers import combine

# Bytes that are decoded to text between two checkpoints.
_TEXT_STEP: Final = 1 << 20


@cache
def one_shot() -> Pool:
    """Return the shared pool that closes each connection after one request."""
    return Pool(max_idle=0)


async def send(pool: Pool, request: Request) -> Variant:
    """Return `Ok(HttpResponse)` for any status, or `Err(message)`."""

    async def exchange() -> HttpResponse:
        response = await _receive(pool, request)
        return HttpResponse(response.status, await _decode(response), response.headers)

    return await attempt(pool, request.timeout, exchange)


async def send_bytes(pool: Pool, request: Request) -> Variant:
    """Return `Ok(HttpBytesResponse)` for any status, or `Err(message)`."""
    return await attempt(pool, request.timeout, lambda: _receive(pool, request))


async def fetch_text(request: Request) -> Variant:
    """Return `Ok(body)`, or `Err(message)`. A status of 400 or more is an error."""

    async def exchange() -> str:
        response = await _receive(one_shot(), request)
        if response.status >= 400:
            raise RequestError(f"http status: {response.status}")
        return await _decode(response)

    return await attempt(one_shot(), request.timeout, exchange)


async def attempt(pool: Pool, ms: int, action: Callable[[], Awaitable[Any]]) -> Variant:
    """Return `Ok(await action())`, or `Err(message)` if the action fails or times out.

    The timeout is `ms` milliseconds. A negative value disables it."""
    for observer in OBSERVERS:
        observer.operation_started()
    if pool.is_closed:
        return _failure(errors.CLOSED)
    if ms == 0:
        return _failure(errors.timed_out(ms))
    try:
        with trio.move_on_after(ms / 1000 if ms > 0 else float("inf")):
            return Ok(await action())
        return _failure(errors.timed_out(ms))
    # Parallel connection attempts raise their cancellations as a group.
    except trio.Cancelled, BaseExceptionGroup:
        COUNTERS.totals["cancellations"] += 1
        raise
    except (*TRANSPORT_ERRORS, httpx2.InvalidURL, RequestError, ValueError, ImportError) as error:
        drop_tracebacks(error)
        return _failure(errors.CLOSED if pool.is_closed else errors.text_of(error))


def _failure(error: str) -> Variant:
    # `Progress` counts the timeouts of stages.
    COUNTERS.totals["timeouts"] += error.startswith("TIMEOUT:")
    for observer in OBSERVERS:
        observer.operation_failed(error)
    return Err(error)


async def _receive(pool: Pool, request: Request) -> HttpBytesResponse:
    body = BytesIO()
    with Progress(request) as progress:
        async with (
            aclosing(await pool.open(request, progress)) as response,
            aclosing(BodyReader(response, progress, request.max_body or MAX_BODY)) as reader,
        ):
            while piece := await reader.read():
                body.write(piece)
    headers = combine((_text(name), _text(value)) for name, value in response.headers.raw)
    return HttpBytesResponse(response.status_code, body.getvalue(), headers)


def _text(value: bytes) -> str:
    """Decode a header as UTF-8, or else as ISO-8859-1 (RFC 9110, section 5.5).

    `httpx2` picks one charset for all headers, so that one invalid byte garbles the others."""
    try:
        return value.decode()
    except UnicodeDecodeError:
        return value.decode("latin-1")


async def _decode(response: HttpBytesResponse) -> str:
    headers = dict(response.headers.items())
    decoder = TextDecoder(headers.get("content-type", ""))
    pieces = []
    for start in range(0, len(response.body), _TEXT_STEP):
        end = start + _TEXT_STEP
        pieces.append(decoder.decode(response.body[start:end], end >= len(response.body)))
        if end > _TEXT_STEP:
            await trio.lowlevel.checkpoint()
    return "".join(pieces)
