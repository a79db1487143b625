"""Detection of extra bytes that a server sends after a response.

`httpcore2` drops an idle connection when data arrives on it. However, bytes that arrived together
with the response are already in the parser's buffer, and would be parsed as the response to the
next request. No public API exposes that parser.

`httpcore2` leaves the generator that reads a body to the garbage collector if the caller stops
reading early, so this module also closes that generator.
"""

from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing
from operator import attrgetter
from typing import Any, Final

import httpcore2
import httpx2

from meshrt.web.client.errors import RequestError

_PARSER: Final = attrgetter("_stream._connection._h11_state")


class CheckedBody(httpx2.AsyncByteStream):
    """A response body that prevents the reuse of its connection if extra bytes follow it."""

    def __init__(self, response: httpcore2.Response) -> None:
        """Wrap the body of `response`. Raises `RequestError` if `httpcore2` hides its parser."""
        body: Any = response.stream
        self._body = body
        try:
            self._parser = _PARSER(self._body)
        except AttributeError:
            raise RequestError(
                f"Mesh does not support httpx2 {httpx2.__version__}: pip install 'httpx2<2.19'"
            ) from None
        self._chunks: AsyncGenerator[bytes] = aiter(body)

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._chunks

    async def aclose(self) -> None:
        if self._parser.trailing_data[0]:
            self._parser.send_failed()
        async with aclosing(self._chunks):
            await self._body.aclose()
