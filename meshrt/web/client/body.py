"""Incremental reading of response bodies.

One socket read can contain 10,000 chunks or decompress to gigabytes, and neither `httpx2` nor zlib
executes a Trio checkpoint while processing it. Without checkpoints, other processes stall and
timeouts do not fire.
"""

from collections.abc import Iterator
from io import BytesIO
from time import monotonic
from typing import Final

import httpx2
import trio

from meshrt.web.client.content_codings import Decompressor

# Seconds between two checkpoints.
_TIME_SLICE: Final = 0.002


class BodyReader:
    """A reader that decompresses the body of a response. The caller closes the response."""

    def __init__(self, response: httpx2.Response) -> None:
        self._decompressor = Decompressor(response.headers.get("content-encoding", ""))
        self._chunks = response.aiter_raw()
        self._steps: Iterator[bytes] = iter(())
        self._output = BytesIO()
        self._next_checkpoint = 0.0

    async def read(self, limit: int = -1) -> bytes:
        """Return the next bytes, at most `limit` unless that is negative, or `b""` at the end.

        Raises RequestError and the exceptions in `pool.TRANSPORT_ERRORS`."""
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
        return data

    async def aclose(self) -> None:
        """Stop reading."""
        await self._chunks.aclose()
