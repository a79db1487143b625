"""`Hex`: hexadecimal encoding. To decode binary data, use `Bytes.from_hex`."""

from meshrt.library.functions import mesh
from meshrt.std.bytes import bytes_of, from_hex, text_of
from meshrt.values import Variant
lazy from meshrt.std.bytes import Data

__mesh_preemptible__ = True


@mesh("Hex.encode", "(D) -> String where D: Data")
def encode(data: Data) -> str:
    """Encode Bytes, or the UTF-8 bytes of a String, as lower-case hexadecimal digits.

    Example: Hex.encode("é")  # => "c3a9"
    """
    return bytes_of(data).hex()


@mesh("Hex.decode", "(String) -> Result<String, String>")
def decode(digits: str) -> Variant:
    """Decode hexadecimal digits in upper or lower case.

    Returns `Err` if the input is invalid or the result is not UTF-8.

    Example: Hex.decode("C3a9")  # => Ok("é")
    """
    return text_of(from_hex(digits))
