"""Detection of extra bytes that a server sends after a response.

`httpx2` drops an idle connection when data arrives on it. However, bytes that arrived together with
the response are already in the parser's buffer, and would be parsed as the response to the next
request. No public API exposes that parser.
"""

from __future__ import annotations

from collections.abc import AsyncIterator
from contextlib import suppress
from operator import attrgetter
from typing import Final

import httpx2

_PARSER: Final = attrgetter("_stream._httpcore_stream._stream._connection._h11_state")


class CheckedBody(httpx2.AsyncByteStream):
    """A response body that prevents the reuse of its connection if extra bytes follow it."""

    def __init__(self, body: httpx2.AsyncByteStream) -> None:
        self._body = body

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._body.__aiter__()

    async def aclose(self) -> None:
        # Requests must still work if another version of `httpx2` stores the parser elsewhere.
        with suppress(AttributeError):
            parser = _PARSER(self._body)
            if parser.trailing_data[0]:
                parser.send_failed()
        await self._body.aclose()
