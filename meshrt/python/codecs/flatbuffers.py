"""A reader for FlatBuffers, the format of Arrow's metadata. A table is given by its position.

Source: https://flatbuffers.dev/internals/
"""

from struct import unpack_from


def read(data: bytes, form: str, at: int) -> int:
    """Return the integer at a position. `form` is its format for `struct`."""
    return int(unpack_from(form, data, at)[0])


def follow(data: bytes, at: int) -> int:
    """Return the position to which the offset at `at` refers."""
    return at + read(data, "<I", at)


def field(data: bytes, table: int, number: int) -> int:
    """Return the position of a field of a table, or 0 if the field is absent."""
    vtable, entry = table - read(data, "<i", table), 4 + 2 * number
    offset = read(data, "<H", vtable + entry) if entry < read(data, "<H", vtable) else 0
    return offset and table + offset


def subtable(data: bytes, table: int, number: int) -> int:
    """Return the position of the table in a field, or 0 if the field is absent."""
    at = field(data, table, number)
    return at and follow(data, at)


def scalar(data: bytes, table: int, number: int, form: str) -> int:
    """Return a field that is an integer, or 0 if it is absent."""
    at = field(data, table, number)
    return at and read(data, form, at)


def vector(data: bytes, table: int, number: int, item_size: int) -> range:
    """Return the positions of the items of a field that is a vector or a string."""
    if not (at := field(data, table, number)):
        return range(0)
    start = follow(data, at) + 4
    stop = start + item_size * read(data, "<I", start - 4)
    # The readers reject a vector that is longer than its message.
    return range(start, min(stop, len(data)), item_size)
