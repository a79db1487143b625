"""Streaming of response bodies to a callback or a file.

Each stream has its own process, which sends the request, reads the body and runs the callback. A
panic in the callback therefore affects only that stream, and a slow callback applies backpressure
to the server.
"""

from collections.abc import Awaitable, Callable, Generator
from contextlib import aclosing
from functools import partial
from typing import Any, Final

import httpx2
import trio

from meshrt.process.api import Process, scheduler, spawn
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import per_run
from meshrt.process.core.suspending import call
from meshrt.system import log
from meshrt.system.atomic_files import overwriting
from meshrt.system.tracebacks import drop_tracebacks
from meshrt.system.tracing_switch import is_tracing
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.client.body import BodyReader
from meshrt.web.client.charsets import TextDecoder
from meshrt.web.client.errors import INVALID_HANDLE, RequestError, text_of
from meshrt.web.client.exchange import attempt, one_shot
from meshrt.web.client.instrument import OBSERVERS
from meshrt.web.client.pool import TRANSPORT_ERRORS
from meshrt.web.client.progress import Progress
from meshrt.web.client.requests import NUMBERS, Request

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import CURRENT, await_in

# The number of bytes that are decoded at a time. The decoder may have buffered 3 bytes of a split
# character, so a chunk has at most 8192 bytes.
_CHUNK_SIZE: Final = 8192 - 3

_STREAMS: Final[dict[int, Stream]] = per_run({})


async def _open(request: Request, progress: Progress) -> Variant:
    """Return `Ok(response)` with the body unread, or `Err(message)`."""
    pool = one_shot()
    return await attempt(pool, request.timeout, lambda: pool.open(request, progress))


# ---------------------------------------------------------------- Streaming to a callback


class Stream:
    """A body that is passed to a function, as Bytes if `is_binary` and otherwise as Strings.

    `starter` is the process that waits until the body begins. `outcome` is `Ok(status)` once the
    whole body has arrived, and otherwise `Err(reason)`. `failure` is the reason if reading the
    body failed."""

    def __init__(self, starter: Process, is_binary: bool) -> None:
        self.outcome: Variant = Err("cancelled")
        self.failure = ""
        self.handle = next(NUMBERS)
        self._starter = starter
        self._is_binary = is_binary
        self._progress: Progress | None = None
        self._response: httpx2.Response | None = None
        self._reader: BodyReader | None = None
        self._decoder: TextDecoder | None = None
        self._waiting: trio.CancelScope | None = None
        self._is_cancelled = False

    async def open(self, request: Request | None) -> bool:
        """Send `request`, which is None for an invalid handle. Return whether a response came."""
        if request is None:
            self.outcome = Err(INVALID_HANDLE)
            return False
        send: Callable[[Request, Progress], Awaitable[Variant]] = _open
        if _IS_TRACING and (span := CURRENT.get(self._starter)):
            send = partial(await_in, span, _open)
        self._progress = Progress(request)
        outcome = await send(request, self._progress)
        if not isinstance(outcome, Ok):
            self.outcome = outcome
            self.finish()
            return False
        self._response = response = outcome._0
        self._reader = BodyReader(response, self._progress, request.max_body)
        if not self._is_binary:
            self._decoder = TextDecoder(response.headers.get("content-type", ""))
        return True

    def begin(self) -> None:
        """Register the stream, and resume the starter with its handle."""
        _STREAMS[self.handle] = self
        self._starter.resume(self, self.handle)

    def finish(self) -> None:
        """Count the request as over, and as cancelled if a part of its body will not be read."""
        if self._progress is not None:
            is_over = self._response is None or self.failure or isinstance(self.outcome, Ok)
            self._progress.finish(is_cancelled=not is_over)

    def abandon(self) -> None:
        """Resume the starter with 0, unless it already has the handle."""
        self._starter.resume(self, 0)

    async def read(self) -> str | bytes:
        """Return the next chunk. It is empty at EOF, after a failure and after `cancel`."""
        piece: str | bytes = ""
        if not self._is_cancelled:
            with trio.CancelScope() as self._waiting:
                try:
                    piece = await self._read_chunk()
                except (*TRANSPORT_ERRORS, RequestError) as failure:
                    self.failure = text_of(failure)
                    drop_tracebacks(failure)
                    self.outcome = Err(self.failure)
        if self.failure:
            for observer in OBSERVERS:
                observer.operation_failed(self.failure)
        return "" if self._is_cancelled else piece

    async def _read_chunk(self) -> str | bytes:
        assert self._response is not None and self._reader is not None
        while True:
            data = await self._reader.read(_CHUNK_SIZE)
            piece = data if self._decoder is None else self._decoder.decode(data, not data)
            if not (piece or data or self._is_cancelled):
                self.outcome = Ok(self._response.status_code)
            if piece or not data:
                return piece

    def error_status(self) -> str:
        """Return the error for a status of 400 or above, and otherwise ""."""
        status = 0 if self._response is None else self._response.status_code
        return f"http status: {status}" if status >= 400 else ""

    def cancel(self) -> None:
        """Stop the stream after the chunk that the callback is processing."""
        self._is_cancelled = True
        self.finish()
        if self._waiting is not None:
            self._waiting.cancel()

    def on_exit(self, _process: Process) -> None:
        """Release the stream after its process has exited."""
        _STREAMS.pop(self.handle, None)
        self.finish()
        self.abandon()
        if self._response is not None and not self._response.is_closed:
            scheduler.nursery.start_soon(self._close)

    async def _close(self) -> None:
        assert self._response is not None and self._reader is not None
        await self._reader.aclose()
        await self._response.aclose()


def start(
    me: Process,
    request: Request | None,
    function: Callable[..., Any],
    on_done: Callable[..., Any] | None,
    is_binary: bool,
) -> Generator[Any, Any, int]:
    """Send a request, and start a process that passes each chunk of the body to `function`.

    That process finally calls `on_done` with the `outcome` of the stream. Returns a handle for
    `cancel` when the response begins, or 0 if no response arrives.
    """
    for observer in OBSERVERS:
        observer.stream_requested()
    stream = Stream(me, is_binary)
    process = spawn(_run, stream, request, function, on_done)
    process.at_exit(stream.on_exit)
    me.awaiting = stream
    try:
        handle: int = yield
    except BaseException:
        process.interrupt(KILLED)
        raise
    return handle


@preemptible_in_callback
def _run(
    me: Process,
    stream: Stream,
    request: Request | None,
    function: Callable[..., Any],
    on_done: Callable[..., Any] | None,
) -> Generator[Any, Any]:
    try:
        if (yield from me.trio(stream.open, request)):
            stream.begin()
            while piece := (yield from me.trio(stream.read)):
                if (yield from call(me, function, piece)) == "stop":
                    break
    except Exception:
        if on_done is not None:
            yield from call(me, on_done, Err("the callback panicked"))
        raise
    stream.finish()
    # `on_done` may wait for the starter.
    stream.abandon()
    if on_done is not None:
        yield from call(me, on_done, stream.outcome)
    elif failure := stream.failure or stream.error_status():
        log.report("error", "mesh.http", f"Http.stream failed: {failure}", prefix=log.PREFIX)


def cancel(handle: int) -> None:
    """Cancel the stream for `handle`, if it is still active."""
    stream = _STREAMS.get(handle)
    if stream is not None:
        stream.cancel()


# ---------------------------------------------------------------- Downloading to a file


async def download(request: Request, path: str) -> Variant:
    """Save the response body to `path`. Return `Ok(size in bytes)` or `Err(message)`.

    The file appears atomically when the download is complete.
    """
    with Progress(request) as progress:
        outcome = await _open(request, progress)
        if not isinstance(outcome, Ok):
            return outcome
        response: httpx2.Response = outcome._0
        try:
            if response.status_code >= 400:
                return Err(f"http status: {response.status_code}")
            save = partial(_save, response, progress, request.max_body, path)
            return await attempt(one_shot(), -1, save)
        finally:
            await response.aclose()


async def _save(
    response: httpx2.Response, progress: Progress, max_size: int | None, path: str
) -> int:
    size = 0
    with overwriting(path) as temporary:
        async with (
            aclosing(BodyReader(response, progress, max_size)) as reader,
            trio.wrap_file(temporary) as file,
        ):
            while piece := await reader.read():
                size += await file.write(piece)
    return size
