"""Bytes that a server sends behind its answer.

`httpx2` drops an idle connection on which something arrives. What came together with the answer is
in the buffer of its parser by then, and would be the next request's answer. There is no public way
to that parser.
"""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import suppress
from operator import attrgetter
from typing import Final

import httpx2

_PARSER: Final = attrgetter("_stream._httpcore_stream._stream._connection._h11_state")


class CheckedBody(httpx2.AsyncByteStream):
    """The body of an answer, whose connection is not kept if anything follows it."""

    def __init__(self, body: httpx2.AsyncByteStream) -> None:
        self._body = body

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._body.__aiter__()

    async def aclose(self) -> None:
        # Requests must not fail with a version that keeps its parser elsewhere.
        with suppress(AttributeError):
            parser = _PARSER(self._body)
            if parser.trailing_data[0]:
                parser.send_failed()
        await self._body.aclose()
