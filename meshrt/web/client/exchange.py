"""A request sent and its answer read, with all limits."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from contextlib import aclosing
from functools import cache
from typing import Any, Final

import httpx2
import trio

from meshrt.values import Err, Ok, Variant
from meshrt.values.collections.map import Map
from meshrt.values.structs.http_response import HttpResponse
from meshrt.web.client import errors
from meshrt.web.client.charsets import text_of
from meshrt.web.client.pool import Pool, Refused
from meshrt.web.client.requests import Request

MOST_BODY: Final = 64 << 20
"""Bytes of a body that is read as a whole, once it has been decompressed."""


@cache
def one_shot() -> Pool:
    """Connections that serve one request each."""
    return Pool(kept=0)


async def send(pool: Pool, request: Request) -> Variant:
    """`Ok(HttpResponse)` whatever the status is, or `Err(text)`."""

    async def exchange() -> HttpResponse:
        response = await pool.open(request)
        try:
            body = await _read(response)
        finally:
            await response.aclose()
        headers = Map.from_pairs(response.headers.multi_items())
        text = text_of(body, response.charset_encoding)
        return HttpResponse(response.status_code, text, headers)

    return await attempt(pool, request.timeout, exchange)


async def attempt(pool: Pool, ms: int, action: Callable[[], Awaitable[Any]]) -> Variant:
    """`Ok(await action())`, or `Err(text)` of what went wrong or took longer than `ms`
    milliseconds; no limit if that is negative."""
    if pool.is_closed:
        return Err(errors.CLOSED)
    if ms == 0:
        return Err(errors.timed_out(ms))
    try:
        with trio.move_on_after(ms / 1000 if ms > 0 else float("inf")):
            return Ok(await action())
        return Err(errors.timed_out(ms))
    except httpx2.InvalidURL as error:
        return Err(f"invalid URL: {error}")
    except (
        httpx2.HTTPError,
        httpx2.StreamError,
        Refused,
        OSError,
        ValueError,
        ImportError,
    ) as error:
        return Err(errors.CLOSED if pool.is_closed else errors.text_of(error))


async def _read(response: httpx2.Response) -> bytes:
    pieces: list[bytes] = []
    left = MOST_BODY
    async with aclosing(response.aiter_bytes()) as body:
        async for piece in body:
            left -= len(piece)
            if left < 0:
                raise Refused(f"the body is larger than {MOST_BODY >> 20} MiB")
            pieces.append(piece)
    return b"".join(pieces)
