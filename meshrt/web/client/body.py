"""Incremental reading of response bodies.

One socket read can contain 10,000 chunks or decompress to gigabytes, and neither `httpx2` nor zlib
executes a Trio checkpoint while processing it. Without checkpoints, other processes stall and
timeouts do not fire.
"""

from collections.abc import Awaitable, Iterator
from io import BytesIO
from time import monotonic
from typing import Final

import httpx2
import trio

from meshrt.web.client.content_codings import Decompressor
from meshrt.web.client.errors import RequestError
from meshrt.web.client.metrics import COUNTERS
from meshrt.web.client.progress import Progress

# Seconds between two checkpoints.
_TIME_SLICE: Final = 0.002


class BodyReader:
    """A reader that decompresses the body of a response. The caller closes the response.

    `max_size` limits the decompressed body, in bytes."""

    def __init__(self, response: httpx2.Response, progress: Progress, max_size: int | None) -> None:
        self._progress = progress
        self._max_size = max_size
        self._size = 0
        self._decompressor = Decompressor(response.headers.get("content-encoding", ""))
        self._chunks = response.aiter_raw()
        self._steps: Iterator[bytes] = iter(())
        self._output = BytesIO()
        self._next_checkpoint = 0.0

    def read(self, limit: int = -1) -> Awaitable[bytes]:
        """Return the next bytes, at most `limit` unless that is negative, or `b""` at the end.

        Raises RequestError and the exceptions in `pool.TRANSPORT_ERRORS`."""
        return self._progress.timed(self._read(limit))

    async def _read(self, limit: int) -> bytes:
        while not (data := self._output.read(limit)):
            if monotonic() > self._next_checkpoint:
                await trio.lowlevel.checkpoint()
                self._next_checkpoint = monotonic() + _TIME_SLICE
            piece = next(self._steps, None)
            if piece is not None:
                self._output = BytesIO(piece)
            elif (chunk := await anext(self._chunks, None)) is not None:
                self._steps = self._decompressor.feed(chunk)
            else:
                self._decompressor.finish()
                break
        self._size += len(data)
        if self._max_size is not None and self._size > self._max_size:
            mebibytes, rest = divmod(self._max_size, 1 << 20)
            size = f"{self._max_size} bytes" if rest else f"{mebibytes} MiB"
            raise RequestError(f"the body is larger than {size}")
        COUNTERS.totals["response_bytes"] += len(data)
        return data

    async def aclose(self) -> None:
        """Stop reading."""
        await self._chunks.aclose()
