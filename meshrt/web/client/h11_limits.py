"""Limits for h11, the HTTP parser under `httpx2`.

Two regular expressions of h11 backtrack quadratically on a malformed line with many spaces: a
response of 100 KB would block the node for a minute. h11 also accepts any number of header lines.
It has no option for either, so `install` replaces two private names. The change applies to the
whole OS process. It rejects no valid message, except one with more than `MAX_HEADER_LINES` lines.
"""

import re
from collections.abc import Iterable
from functools import cache
from typing import Any, Final

from h11 import LocalProtocolError, _readers

MAX_HEADER_LINES: Final = 1000
"""The number of header lines, or of trailer lines, in a response to the HTTP client.

Limit (web, lines): The result is an `Err`.
"""

_FORBIDDEN: Final = re.compile(rb"[\0\n\v\f\r]")


@cache
def install() -> None:
    """Make h11 reject such input in linear time. Further calls do nothing."""
    readers: Any = _readers
    decode = readers._decode_header_lines

    def decode_checked(lines: list[bytes]) -> Iterable[tuple[bytes, bytes]]:
        # h11 turns a LocalProtocolError of its readers into a RemoteProtocolError.
        if len(lines) > MAX_HEADER_LINES:
            raise LocalProtocolError(f"more than {MAX_HEADER_LINES} header lines")
        if any(map(_FORBIDDEN.search, lines)):
            raise LocalProtocolError("illegal header line")
        return decode(lines)  # type: ignore[no-any-return]

    readers._decode_header_lines = decode_checked
    readers.chunk_header_re = re.compile(rb"(?=[^\n]*\r\n\Z)" + readers.chunk_header_re.pattern)
