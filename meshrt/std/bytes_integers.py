"""`Bytes`: unsigned integers of fixed width, in big-endian or little-endian byte order."""

lazy from collections.abc import Callable
lazy from typing import Literal

from meshrt.library.functions import mesh
from meshrt.std.bytes import OUT_OF_BOUNDS
from meshrt.values import Err, Ok, Variant
from meshrt.values.structs.bytes_error import BytesError
from meshrt.values.wide_integers import U64

type _Order = Literal["big", "little"]
type _Error = Callable[[str], object]

__mesh_preemptible__ = True

_WIDTHS = (1, 2, 4, 8)
_INVALID_WIDTH = "integer width must be 1, 2, 4 or 8"


@mesh("Bytes.read_u16_be", "(Bytes, Int) -> Result<Int, BytesError>")
def read_u16_be(data: bytes, offset: int) -> Variant:
    """Read 2 big-endian bytes at `offset`. Returns `Err` unless all of them exist.

    Example: Bytes.read_u16_be(Bytes.from_list([1, 2]), 0)  # => Ok(258)
    """
    return _read(data, offset, 2, "big", int)


@mesh("Bytes.read_u16_le", "(Bytes, Int) -> Result<Int, BytesError>")
def read_u16_le(data: bytes, offset: int) -> Variant:
    """Read 2 little-endian bytes at `offset`. Returns `Err` unless all of them exist.

    Example: Bytes.read_u16_le(Bytes.from_list([1, 2]), 0)  # => Ok(513)
    """
    return _read(data, offset, 2, "little", int)


@mesh("Bytes.read_u32_be", "(Bytes, Int) -> Result<U64, BytesError>")
def read_u32_be(data: bytes, offset: int) -> Variant:
    """Read 4 big-endian bytes at `offset`. Returns `Err` unless all of them exist.

    Example: Bytes.read_u32_be(Bytes.from_hex("00000102")?, 0)  # prints as Ok(258)
    """
    return _read(data, offset, 4, "big", U64)


@mesh("Bytes.read_u32_le", "(Bytes, Int) -> Result<U64, BytesError>")
def read_u32_le(data: bytes, offset: int) -> Variant:
    """Read 4 little-endian bytes at `offset`. Returns `Err` unless all of them exist.

    Example: Bytes.read_u32_le(Bytes.from_hex("02010000")?, 0)  # prints as Ok(258)
    """
    return _read(data, offset, 4, "little", U64)


@mesh("Bytes.read_u64_be", "(Bytes, Int) -> Result<U64, BytesError>")
def read_u64_be(data: bytes, offset: int) -> Variant:
    """Read 8 big-endian bytes at `offset`. Returns `Err` unless all of them exist.

    Example: Bytes.read_u64_be(Bytes.from_hex("0000000000000102")?, 0)  # prints as Ok(258)
    """
    return _read(data, offset, 8, "big", U64)


@mesh("Bytes.read_u64_le", "(Bytes, Int) -> Result<U64, BytesError>")
def read_u64_le(data: bytes, offset: int) -> Variant:
    """Read 8 little-endian bytes at `offset`. Returns `Err` unless all of them exist.

    Example: Bytes.read_u64_le(Bytes.from_hex("0201000000000000")?, 0)  # prints as Ok(258)
    """
    return _read(data, offset, 8, "little", U64)


@mesh("Bytes.read_uint_le", "(Bytes, Int, Int) -> Result<String, String>")
def read_uint_le(data: bytes, offset: int, width: int) -> Variant:
    """Read `width` little-endian bytes at `offset`, and return the number as decimal text.

    Returns `Err` unless `width` is 1, 2, 4 or 8, and all the bytes exist.

    Example: Bytes.read_uint_le(Bytes.from_list([2, 1]), 0, 2)  # => Ok("258")
    """
    if width not in _WIDTHS:
        return Err(_INVALID_WIDTH)
    return _read(data, offset, width, "little", str, str)


def _read(
    data: bytes,
    offset: int,
    width: int,
    order: _Order,
    result: Callable[[int], object],
    error: _Error = BytesError,
) -> Variant:
    if not 0 <= offset <= len(data) - width:
        return Err(error(OUT_OF_BOUNDS))
    return Ok(result(int.from_bytes(data[offset : offset + width], order)))


@mesh("Bytes.write_u16_be", "(Int) -> Result<Bytes, BytesError>")
def write_u16_be(number: int) -> Variant:
    """Encode a number as 2 big-endian bytes. Returns `Err` unless it is from 0 to 65,535.

    Example: Bytes.write_u16_be(258).map(Bytes.to_hex)  # => Ok("0102")
    """
    return _write(number, 2, "big")


@mesh("Bytes.write_u32_be", "(U64) -> Result<Bytes, BytesError>")
def write_u32_be(value: U64) -> Variant:
    """Encode a number as 4 big-endian bytes. Returns `Err` unless it is less than 2^32.

    Example: Bytes.write_u32_be(U64.parse("258")?).map(Bytes.to_hex)  # => Ok("00000102")
    """
    return _write(value.number, 4, "big")


@mesh("Bytes.write_u64_be", "(U64) -> Result<Bytes, BytesError>")
def write_u64_be(value: U64) -> Variant:
    """Encode a number as 8 big-endian bytes. The result is always `Ok`.

    Example: Bytes.write_u64_be(U64.parse("258")?).map(Bytes.to_hex)  # => Ok("0000000000000102")
    """
    return _write(value.number, 8, "big")


@mesh("Bytes.write_uint_le", "(String, Int) -> Result<Bytes, String>")
def write_uint_le(digits: str, width: int) -> Variant:
    """Encode a number, given as decimal text, as `width` little-endian bytes.

    Returns `Err` unless `width` is 1, 2, 4 or 8, `U64.parse` accepts the text, and the number fits.

    Example: Bytes.write_uint_le("258", 2)?.to_list()  # => [2, 1]
    """
    if width not in _WIDTHS:
        return Err(_INVALID_WIDTH)
    value = U64.parse(digits)
    if value is None:
        return Err("invalid unsigned integer")
    return _write(value.number, width, "little", str)


def _write(number: int, width: int, order: _Order, error: _Error = BytesError) -> Variant:
    try:
        return Ok(number.to_bytes(width, order))
    except OverflowError:
        return Err(error(f"{number} does not fit {8 * width} unsigned bits"))
