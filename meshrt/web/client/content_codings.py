"""Decompression of response bodies (RFC 9110, section 8.4.1), without I/O.

The decoders of `httpx2` accept a truncated deflate stream, and they can run for seconds without
returning. These work in short steps, so that the caller can let other processes run.
"""

import zlib
from collections.abc import Iterator
from typing import Final

from meshrt.web.client.errors import RequestError

ACCEPT_ENCODING: Final = "gzip, deflate"

_SUPPORTED: Final = frozenset({"gzip", "x-gzip", "deflate"})
# Browsers ignore other labels, such as `identity`, `none` and `utf-8`, and servers rely on that.
_UNSUPPORTED: Final = frozenset({"br", "zstd", "compress", "x-compress", "dcb", "dcz"})

_MAX_LAYERS: Final = 2
"""The number of times that a response to the HTTP client may be compressed.

Limit (web, content codings): The result is an `Err`.

Each layer multiplies the work that a server can cause with one byte by 1,000.
"""

# Bytes of input in one step. They expand to about 4 MiB at most.
_STEP: Final = 4096


class Decompressor:
    """A decoder for the codings that a `Content-Encoding` header lists.

    Both methods raise RequestError.
    """

    def __init__(self, content_encoding: str) -> None:
        names = [name.strip(" \t") for name in content_encoding.lower().split(",")]
        codings = [name for name in reversed(names) if name in _SUPPORTED]
        self._layers = [_Layer(coding) for coding in codings[:_MAX_LAYERS]]
        # `feed` raises this, because the response to a HEAD request has the header but no body.
        self._error = ""
        if len(codings) > _MAX_LAYERS:
            self._error = f"the body has more than {_MAX_LAYERS} content codings"
        elif unsupported := _UNSUPPORTED.intersection(names):
            self._error = f"unsupported content coding: {min(unsupported)}"

    def feed(self, data: bytes, depth: int = 0) -> Iterator[bytes]:
        """Yield the decompressed output for `data`, one chunk per step. A chunk may be empty."""
        if self._error and data:
            raise RequestError(self._error)
        if depth == len(self._layers) or not data:
            yield data
            return
        for start in range(0, len(data), _STEP):
            yield from self.feed(self._layers[depth].step(data[start : start + _STEP]), depth + 1)

    def finish(self) -> None:
        """Check that the body did not stop in the middle of a compressed stream."""
        for layer in self._layers:
            layer.finish()


class _Layer:
    """One gzip (RFC 1952) or deflate (RFC 1950) coding."""

    def __init__(self, coding: str) -> None:
        self._coding = coding
        self._stream: zlib._Decompress | None = None
        self._first_byte = b""

    def step(self, data: bytes) -> bytes:
        if self._stream is None:
            data = self._first_byte + data
            if len(data) < 2:
                self._first_byte = data
                return b""
            self._stream = zlib.decompressobj(self._window_bits(data))
        pieces = []
        while data:
            if self._stream.eof:
                if self._coding == "deflate":
                    raise RequestError("invalid deflate data in the body")
                # A gzip file may have several members, and zeros as padding.
                data = data.lstrip(b"\0")
                if not data:
                    break
                self._stream = zlib.decompressobj(self._window_bits(data))
            try:
                pieces.append(self._stream.decompress(data))
            except zlib.error:
                raise RequestError(f"invalid {self._coding} data in the body") from None
            data = self._stream.unused_data
        return b"".join(pieces)

    def finish(self) -> None:
        if self._first_byte if self._stream is None else not self._stream.eof:
            raise RequestError(f"truncated {self._coding} data in the body")

    def _window_bits(self, start: bytes) -> int:
        if self._coding != "deflate":
            return zlib.MAX_WBITS | 16
        # Some servers omit the zlib header.
        has_header = start[0] & 15 == 8 and int.from_bytes(start[:2], "big") % 31 == 0
        return zlib.MAX_WBITS if has_header else -zlib.MAX_WBITS
