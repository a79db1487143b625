"""`Bytes`: Base58 with the Bitcoin alphabet (draft-msporny-base58).

The data is one big-endian number, and each leading zero byte is written as `1`. A change of base
takes more than linear time and cannot be preempted, so long numbers are split in halves, and their
size is limited.
"""

from meshrt.library.functions import mesh
from meshrt.values import Err, Ok, Panic, Variant

__mesh_preemptible__ = True

_ALPHABET = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
_VALUES = {digit: value for value, digit in enumerate(_ALPHABET)}

_MAX_BYTES = 1 << 16
"""The data that is converted to or from Base58.

Limit (library, bytes): `Bytes.to_base58` panics, and `Bytes.from_base58` returns an `Err`.
"""

_TOO_LONG = f"base58 data has more than {_MAX_BYTES} bytes"

# Up to this many digits, a loop is faster than splitting the number.
_SHORT = 64


@mesh("Bytes.to_base58", "(Bytes) -> String")
def to_base58(data: bytes) -> str:
    """Encode the bytes as Base58, with the Bitcoin alphabet. Panics for more than 64 KiB.

    Example: Bytes.to_base58(Bytes.from_list([0, 255]))  # => "15Q"
    """
    if len(data) > _MAX_BYTES:
        raise Panic(f"Bytes.to_base58: {_TOO_LONG}")
    significant = data.lstrip(b"\0")
    digits = _digits(int.from_bytes(significant), _max_digits(len(significant)))
    return "1" * (len(data) - len(significant)) + digits.lstrip("1")


@mesh("Bytes.from_base58", "(String) -> Result<Bytes, String>")
def from_base58(text: str) -> Variant:
    """Decode Base58 with the Bitcoin alphabet.

    Returns `Err` for any other character, or if the result has more than 64 KiB.

    Example: Bytes.from_base58("15Q")?.to_list()  # => [0, 255]
    """
    if len(text) > _max_digits(_MAX_BYTES):
        return Err(_TOO_LONG)
    significant = text.lstrip("1")
    try:
        number = _number(significant)
    except KeyError:
        return Err("invalid base58")
    size = len(text) - len(significant) + (number.bit_length() + 7) // 8
    return Ok(number.to_bytes(size)) if size <= _MAX_BYTES else Err(_TOO_LONG)


def _max_digits(size: int) -> int:
    """Return an upper bound for the digits of `size` bytes. A byte needs 1.3657 digits."""
    return size * 137 // 100 + 1


def _digits(number: int, count: int) -> str:
    """Return `number` as exactly `count` digits."""
    if count > _SHORT:
        half = count // 2
        high, low = divmod(number, 58**half)
        return _digits(high, count - half) + _digits(low, half)
    digits = ""
    for _ in range(count):
        number, value = divmod(number, 58)
        digits = _ALPHABET[value] + digits
    return digits


def _number(digits: str) -> int:
    """Return the value of `digits`. Raises KeyError for a character outside the alphabet."""
    if len(digits) > _SHORT:
        half = len(digits) // 2
        factor: int = 58**half
        return _number(digits[:-half]) * factor + _number(digits[-half:])
    number = 0
    for digit in digits:
        number = number * 58 + _VALUES[digit]
    return number
