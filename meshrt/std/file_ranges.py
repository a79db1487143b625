"""`File`: reading and writing a range of bytes."""

import os

from meshrt.library.functions import mesh
from meshrt.std.blocking_calls import attempt
from meshrt.system.os_strings import to_os
from meshrt.values import Err, Variant

__mesh_preemptible__ = True

_MAX_LENGTH = 1 << 16
"""The data of one `File.read_bytes` or `File.write_bytes` with an offset.

Limit (library, bytes): The call returns an `Err`. The forms without an offset have no limit.
"""

_MAX_END = 16 << 20
"""The part of a file that `File.read_bytes` and `File.write_bytes` can reach with an offset.

Limit (library, bytes): The call returns an `Err`.
"""

_INVALID_RANGE = "invalid binary file range"


@mesh("File.read_bytes/3", "(String, Int, Int) -> Result<Bytes, String>", parks=True, reads=True)
def read_range(path: str, offset: int, length: int) -> Variant:
    """Read `length` bytes at `offset`, or fewer if the file ends first.

    Returns `Err` unless the range has 1 to 65,536 bytes and is within the first 16 MiB.

    Example: File.read_bytes("notes.txt", 4, 100)?.to_string()  # => Ok("cake\\n")
    """
    if not _is_valid(offset, length):
        return Err(_INVALID_RANGE)
    return attempt(_read, path, offset, length)


def _read(path: str, offset: int, length: int) -> bytes:
    with open(to_os(path), "rb") as file:
        file.seek(offset)
        return file.read(length)


@mesh("File.write_bytes/4", "(String, Int, Bytes, Bool) -> Result<(), String>", parks=True)
def write_range(path: str, offset: int, data: bytes, truncate: bool) -> Variant:
    """Write Bytes at `offset`, creating the file if necessary.

    Later bytes are kept, and a gap is filled with zeros. `truncate` empties the file first, and
    requires the offset 0. Returns `Err` unless the range has 1 to 65,536 bytes and is within the
    first 16 MiB.

    Example: File.write_bytes("notes.txt", 4, Bytes.from_utf8("l"), false)?
             File.read("notes.txt")  # => Ok("tea\\nlake\\n")
    """
    if truncate and offset:
        return Err("invalid binary file write")
    if not _is_valid(offset, len(data)):
        return Err(_INVALID_RANGE)
    return attempt(_write, path, offset, data, truncate)


def _write(path: str, offset: int, data: bytes, truncate: bool) -> None:
    with open(to_os(path), "wb", opener=None if truncate else _open_untruncated) as file:
        file.seek(offset)
        file.write(data)


def _open_untruncated(path: str, flags: int) -> int:
    return os.open(path, flags & ~os.O_TRUNC, 0o666)


def _is_valid(offset: int, length: int) -> bool:
    return 1 <= length <= _MAX_LENGTH and 0 <= offset <= _MAX_END - length
