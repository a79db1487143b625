"""Strict decoding of response bodies in the charset that `Content-Type` names."""

import codecs
from collections.abc import Buffer
from encodings import utf_8_sig
from typing import Final

from meshrt.values.charset_names import find_codec
from meshrt.web.client.errors import RequestError


class _Utf16Decoder(codecs.BufferedIncrementalDecoder):
    """A decoder that, unlike Python's, accepts UTF-16 without a byte order mark. .NET sends it."""

    # -1 is little-endian and 1 is big-endian. With 0, the codec reads the mark.
    _order = 0

    def _buffer_decode(self, data: Buffer, errors: str, final: bool) -> tuple[str, int]:
        text, length, order = codecs.utf_16_ex_decode(data, errors, self._order, final)
        if length:
            self._order = order or -1
        return text, length


_DECODERS: Final = {"utf-8": utf_8_sig.IncrementalDecoder, "utf-16": _Utf16Decoder}


class TextDecoder:
    """An incremental decoder for a body. A missing or unknown charset means UTF-8."""

    def __init__(self, content_type: str) -> None:
        self._content_type = content_type
        self._charset = ""
        self._decoder: codecs.IncrementalDecoder | None = None

    def decode(self, data: bytes, is_last: bool) -> str:
        """Return the characters that `data` completes. Raises RequestError for invalid bytes.

        Raises OSError if no file descriptor is free to import the codec.
        """
        if self._decoder is None:
            name = self._charset = find_codec(self._content_type)
            self._decoder = (_DECODERS.get(name) or codecs.getincrementaldecoder(name))()
        try:
            text = self._decoder.decode(data, is_last)
            # `utf-8-sig` ignores a body that ends within the first character.
            if is_last and self._decoder.getstate()[0]:
                raise UnicodeError
            return text
        # The ISO-2022 codecs raise RuntimeError for some escape sequences.
        except UnicodeError, RuntimeError:
            raise RequestError(
                f"the body is not valid {self._charset}; "
                "use Http.send_bytes or Http.stream_bytes for binary data"
            ) from None
