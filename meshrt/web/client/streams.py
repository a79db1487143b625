"""Bodies handed to a function piece by piece, or written to a file.

A stream has a process of its own, which sends the request, reads and calls the function. So a
function that fails ends its stream alone, and one that is slow slows down the server.
"""

from __future__ import annotations

import os
from codecs import IncrementalDecoder
from collections.abc import AsyncIterator, Callable, Generator
from contextlib import suppress
from typing import Any, Final

import httpx2
import trio

from meshrt.process import Process, Suspending, scheduler, spawn
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import per_run
from meshrt.system.stdio import write_error
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.client.charsets import decoder
from meshrt.web.client.errors import text_of
from meshrt.web.client.exchange import attempt, one_shot
from meshrt.web.client.requests import NUMBERS, Request

# How many bytes are made into text at once. With what a decoder may have kept of a character that
# was cut in two, a piece is made of 8192 at most.
_PIECE: Final = 8192 - 3

_STREAMS: Final[dict[int, Stream]] = per_run({})


async def _open(request: Request) -> Variant:
    """`Ok` with the answer but for its body, or `Err(text)`."""
    pool = one_shot()
    return await attempt(pool, request.timeout, lambda: pool.open(request))


# ---------------------------------------------------------------- to a function


class Stream:
    """A body on its way to a function. `starter` waits until it begins."""

    def __init__(self, starter: Process) -> None:
        self.handle = next(NUMBERS)
        self._starter = starter
        self._response: httpx2.Response | None = None
        self._body: AsyncIterator[bytes] | None = None
        self._decoder: IncrementalDecoder | None = None
        self._bytes = b""
        self._waiting: trio.CancelScope | None = None
        self._is_cancelled = False

    async def open(self, request: Request) -> bool:
        """Send the request; whether there is an answer."""
        outcome = await _open(request)
        if not isinstance(outcome, Ok):
            return False
        self._response = outcome._0
        self._body = outcome._0.aiter_bytes()
        return True

    def begin(self) -> None:
        """Let the starter go on."""
        _STREAMS[self.handle] = self
        self._starter.answer(self, self.handle)

    async def read(self) -> str:
        """The next piece of the text; empty at its end, whatever that is."""
        text = ""
        while not text and not self._is_cancelled:
            if not self._bytes:
                self._bytes = await self._receive()
            is_end = not self._bytes
            part, self._bytes = self._bytes[:_PIECE], self._bytes[_PIECE:]
            text = self._decode(part, is_end)
            if is_end:
                break
        return "" if self._is_cancelled else text

    async def _receive(self) -> bytes:
        """What comes next; nothing at the end, after a failure, and when the stream is
        cancelled."""
        assert self._body is not None
        with trio.CancelScope() as self._waiting:
            try:
                return await anext(self._body, b"")
            except (httpx2.HTTPError, httpx2.StreamError) as failure:
                # The function cannot be told.
                write_error(f"[mesh-rt] Http.stream broke off: {text_of(failure)}\n", report=True)
        return b""

    def _decode(self, part: bytes, is_end: bool) -> str:
        if self._decoder is None:
            assert self._response is not None
            self._decoder = decoder(self._response.charset_encoding, part[:4])
        return self._decoder.decode(part, is_end)

    def cancel(self) -> None:
        """No piece comes after the one that the function is looking at."""
        self._is_cancelled = True
        if self._waiting is not None:
            self._waiting.cancel()

    def ended(self, _process: Process) -> None:
        """Its process has ended."""
        _STREAMS.pop(self.handle, None)
        self._starter.answer(self, 0)
        if self._response is not None and not self._response.is_closed:
            scheduler.nursery.start_soon(self._response.aclose)


def start(me: Process, request: Request, function: Callable[..., Any]) -> Generator[Any, Any, int]:
    """Send a request and, when its answer has begun, leave the body to a process that calls the
    function with one piece after the other: a handle for `cancel`, or 0 if there is no answer."""
    stream = Stream(me)
    process = spawn(_run, stream, request, function)
    process.at_exit(stream.ended)
    me.awaiting = stream
    try:
        handle: int = yield
    except BaseException:
        process.interrupt(KILLED)
        raise
    return handle


@preemptible_in_callback
def _run(
    me: Process, stream: Stream, request: Request, function: Callable[..., Any]
) -> Generator[Any, Any, None]:
    if not (yield from me.trio(stream.open, request)):
        return
    stream.begin()
    while text := (yield from me.trio(stream.read)):
        if function.__class__ is Suspending:
            result = yield from function.generator(me, text)
        else:
            result = function(text)
        if result == "stop":
            return


def cancel(handle: int) -> None:
    """Stop the stream of a handle, if it has not ended."""
    stream = _STREAMS.get(handle)
    if stream is not None:
        stream.cancel()


# ---------------------------------------------------------------- to a file


async def download(request: Request, path: str) -> Variant:
    """Make a file of a body: `Ok` with its size in bytes. The file appears when it is whole."""
    outcome = await _open(request)
    if not isinstance(outcome, Ok):
        return outcome
    response: httpx2.Response = outcome._0
    try:
        if response.status_code >= 400:
            return Err(f"http status: {response.status_code}")
        return await attempt(one_shot(), -1, lambda: _save(response, path))
    finally:
        await response.aclose()


async def _save(response: httpx2.Response, path: str) -> int:
    unfinished = f"{path}.{os.getpid()}-{next(NUMBERS)}"
    size = 0
    try:
        async with await trio.open_file(unfinished, "wb") as file:
            async for piece in response.aiter_bytes():
                size += await file.write(piece)
        os.replace(unfinished, path)
    except BaseException:
        with suppress(OSError, ValueError):
            os.unlink(unfinished)
        raise
    return size
