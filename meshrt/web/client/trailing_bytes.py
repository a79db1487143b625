"""Detection of extra bytes that a server sends after a response.

`httpx2` drops an idle connection when data arrives on it. However, bytes that arrived together with
the response are already in the parser's buffer, and would be parsed as the response to the next
request. No public API exposes that parser.
"""

from collections.abc import AsyncIterator
from operator import attrgetter
from typing import Final

import httpx2

from meshrt.web.client.errors import RequestError

_PARSER: Final = attrgetter("_stream._httpcore_stream._stream._connection._h11_state")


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

    def __aiter__(self) -> AsyncIterator[bytes]:
        return self._body.__aiter__()

    async def aclose(self) -> None:
        if self._parser.trailing_data[0]:
            self._parser.send_failed()
        await self._body.aclose()
