"""`Base64`: Base64 encoding (RFC 4648) with the standard or the URL-safe alphabet.

Strings are encoded as UTF-8. To decode binary data, use `Bytes.from_base64`.
"""

from binascii import b2a_base64

from meshrt.library.functions import mesh
from meshrt.std.bytes import bytes_of, from_base64, text_of
from meshrt.values import Err, Variant
lazy from meshrt.std.bytes import Data

__mesh_preemptible__ = True

_INVALID = "invalid base64"
_TO_URL = str.maketrans("+/", "-_")


@mesh("Base64.encode", "(D) -> String where D: Data")
def encode(data: Data) -> str:
    """Encode a String or Bytes with the standard alphabet and padding.

    Example: Base64.encode("hi?>")  # => "aGk/Pg=="
    """
    return b2a_base64(bytes_of(data), newline=False).decode()


@mesh("Base64.encode_url", "(D) -> String where D: Data")
def encode_url(data: Data) -> str:
    """Encode a String or Bytes with the URL-safe alphabet and no padding.

    Example: Base64.encode_url("hi?>")  # => "aGk_Pg"
    """
    return encode(data).rstrip("=").translate(_TO_URL)


@mesh("Base64.decode", "(String) -> Result<String, String>")
def decode(text: str) -> Variant:
    """Decode standard Base64, with or without padding.

    Returns `Err` if the input is invalid or the result is not UTF-8.

    Example: Base64.decode("aGk")  # => Ok("hi")
    """
    if "-" in text or "_" in text:
        return Err(_INVALID)
    return text_of(from_base64(text))


@mesh("Base64.decode_url", "(String) -> Result<String, String>")
def decode_url(text: str) -> Variant:
    """Decode URL-safe Base64 without padding.

    Returns `Err` if the input is invalid or padded, or if the result is not UTF-8.

    Example: Base64.decode_url("aGk=")  # => Err("invalid base64")
    """
    if "+" in text or "/" in text or "=" in text:
        return Err(_INVALID)
    return text_of(from_base64(text))
