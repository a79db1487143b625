"""Bodies handed to a function piece by piece, or written to a file.

A stream has a process of its own, which sends the request, reads and calls the function. So a
function that fails ends its stream alone, and one that is slow slows down the server.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Generator
from contextlib import aclosing, suppress
from typing import Any, Final

import httpx2
import trio

from meshrt.process import Process, Suspending, scheduler, spawn
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import per_run
from meshrt.system.stdio import write_error
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.client.body import BodyReader
from meshrt.web.client.charsets import TextDecoder
from meshrt.web.client.errors import RequestError, text_of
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
    """A body that is passed to a function, as Bytes if `is_binary` and otherwise as Strings.

    `starter` is the process that waits until the body begins."""

    def __init__(self, starter: Process, is_binary: bool) -> None:
        self.handle = next(NUMBERS)
        self._starter = starter
        self._is_binary = is_binary
        self._response: httpx2.Response | None = None
        self._reader: BodyReader | None = None
        self._decoder: TextDecoder | None = None
        self._waiting: trio.CancelScope | None = None
        self._is_cancelled = False

    async def open(self, request: Request) -> bool:
        """Send the request, and return whether a response arrived."""
        outcome = await _open(request)
        if not isinstance(outcome, Ok):
            return False
        self._response = response = outcome._0
        self._reader = BodyReader(response)
        if not self._is_binary:
            self._decoder = TextDecoder(response.headers.get("content-type", ""))
        return True

    def begin(self) -> None:
        """Let the starter go on."""
        _STREAMS[self.handle] = self
        self._starter.answer(self, self.handle)

    async def read(self) -> str | bytes:
        """Return the next piece. It is empty at the end, after a failure and after `cancel`."""
        piece: str | bytes = ""
        if not self._is_cancelled:
            with trio.CancelScope() as self._waiting:
                try:
                    piece = await self._read_piece()
                except (httpx2.HTTPError, httpx2.StreamError, RequestError) as failure:
                    # The function has no parameter for an error.
                    message = f"[mesh-rt] Http.stream broke off: {text_of(failure)}\n"
                    write_error(message, report=True)
        return "" if self._is_cancelled else piece

    async def _read_piece(self) -> str | bytes:
        assert self._reader is not None
        while True:
            data = await self._reader.read(_PIECE)
            piece = data if self._decoder is None else self._decoder.decode(data, not data)
            if piece or not data:
                return piece

    def cancel(self) -> None:
        """No piece comes after the one that the function is looking at."""
        self._is_cancelled = True
        if self._waiting is not None:
            self._waiting.cancel()

    def ended(self, _process: Process) -> None:
        """Release the stream after its process has exited."""
        _STREAMS.pop(self.handle, None)
        self._starter.answer(self, 0)
        if self._response is not None and not self._response.is_closed:
            scheduler.nursery.start_soon(self._close)

    async def _close(self) -> None:
        assert self._response is not None and self._reader is not None
        await self._reader.aclose()
        await self._response.aclose()


def start(
    me: Process, request: Request, function: Callable[..., Any], is_binary: bool
) -> Generator[Any, Any, int]:
    """Send a request, and start a process that passes the pieces of the body to `function`.

    Returns a handle for `cancel` when the response begins, or 0 if none arrives."""
    stream = Stream(me, is_binary)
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
    while piece := (yield from me.trio(stream.read)):
        if function.__class__ is Suspending:
            result = yield from function.generator(me, piece)
        else:
            result = function(piece)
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
        async with (
            aclosing(BodyReader(response)) as reader,
            await trio.open_file(unfinished, "wb") as file,
        ):
            while piece := await reader.read():
                size += await file.write(piece)
        os.replace(unfinished, path)
    except BaseException:
        with suppress(OSError, ValueError):
            os.unlink(unfinished)
        raise
    return size
