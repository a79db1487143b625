"""Detection of extra bytes that a server sends after a response.

`httpx2` drops an idle connection when data arrives on it. However, bytes that arrived together with
the response are already in the parser's buffer, and would be parsed as the response to the next
request. No public API exposes that parser.

The same private attributes lead to the generator that reads a body. `httpx2` leaves it to the
garbage collector if the caller stops reading early, so this module also closes that generator.
"""

from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing
from operator import attrgetter
from typing import Any, Final

import httpx2

from meshrt.web.client.errors import RequestError

_TRANSPORT_STREAM: Final = attrgetter("_stream")
_PARSER: Final = attrgetter("_stream._httpcore_stream._stream._connection._h11_state")


class _ClosingStream:
    """A body stream of `httpcore2` that closes its generator when it is closed."""

    def __init__(self, stream: Any) -> None:
        self._stream = stream
        self._chunks: AsyncGenerator[bytes] = aiter(stream)

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._chunks

    async def aclose(self) -> None:
        async with aclosing(self._chunks):
            await self._stream.aclose()


class CheckedBody(httpx2.AsyncByteStream):
    """A response body that prevents the reuse of its connection if extra bytes follow it."""

    def __init__(self, body: httpx2.AsyncByteStream) -> None:
        """Wrap `body`. Raises `RequestError` if this release of `httpx2` hides its parser."""
        self._body = body
        try:
            self._parser = _PARSER(body)
        except AttributeError:
            raise RequestError(
                f"Mesh does not support httpx2 {httpx2.__version__}: pip install 'httpx2<2.19'"
            ) from None
        stream = _TRANSPORT_STREAM(body)
        stream._httpcore_stream = _ClosingStream(stream._httpcore_stream)

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._body.__aiter__()

    async def aclose(self) -> None:
        if self._parser.trailing_data[0]:
            self._parser.send_failed()
        await self._body.aclose()
