"""`Bytes`: conversions between binary data and text."""

from meshrt.library.functions import mesh
from meshrt.std.base64 import encode as encode_base64
from meshrt.std.bytes import INVALID_UTF8, bytes_of
from meshrt.std.hex import encode as encode_hex
from meshrt.values import Err, Ok, Variant

__mesh_preemptible__ = True


@mesh("Bytes.from_utf8", "(String) -> Bytes")
def from_utf8(text: str) -> bytes:
    """Encode a string as UTF-8, like `String.to_bytes`.

    Example: Bytes.from_utf8("é").to_list()  # => [195, 169]
    """
    return bytes_of(text)


@mesh("Bytes.to_utf8", "(Bytes) -> Result<String, String>")
def to_utf8(data: bytes) -> Variant:
    """Decode the bytes as UTF-8, like `Bytes.to_string`, but keep a byte order mark.

    Returns `Err` if they are not valid UTF-8.

    Example: Bytes.to_utf8(Bytes.from_list([255]))  # => Err("invalid utf-8")
    """
    try:
        return Ok(data.decode())
    except UnicodeDecodeError:
        return Err(INVALID_UTF8)


@mesh("Bytes.to_hex", "(Bytes) -> String")
def to_hex(data: bytes) -> str:
    """Encode the bytes as lower-case hexadecimal digits, like `Hex.encode`.

    Example: Bytes.to_hex(Bytes.from_list([255, 0]))  # => "ff00"
    """
    return encode_hex(data)


@mesh("Bytes.to_base64", "(Bytes) -> String")
def to_base64(data: bytes) -> str:
    """Encode the bytes as standard Base64 with padding, like `Base64.encode`.

    Example: Bytes.to_base64(Bytes.from_list([255, 0]))  # => "/wA="
    """
    return encode_base64(data)
