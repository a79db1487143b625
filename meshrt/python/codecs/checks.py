"""Validation of the values that codecs encode, and of the data that they decode.

Arrow's readers decompress and allocate whatever a stream announces, and have no limit for that. The
announced sizes are therefore checked first. See "Serialization and Interprocess Communication" in
the Arrow columnar format, and its `Message.fbs` for the positions of the fields.
"""

from __future__ import annotations

import re
from struct import unpack_from

_CONTINUATION = b"\xff\xff\xff\xff"
_END = _CONTINUATION + bytes(4)
_VERSION_5 = 4
_SCHEMA, _DICTIONARY_BATCH = 1, 2

# A value takes at least one bit, except in a column without buffers, such as one of nulls.
_FREE_VALUES = 2**24

_INVALID_UNIT = re.compile(r"(?:[Mm]8|datetime64|timedelta64)\[(?!(?:[1-9]\d{0,8})?[A-Za-z]+[\],])")


def check_class(value: object, cls: type) -> None:
    """Raise ValueError for an instance of a subclass, which would be decoded as `cls`."""
    if type(value) is not cls:
        name = type(value).__name__
        raise ValueError(f"`{name}` is a subclass. Convert it to a plain `{cls.__name__}`")


def check_time_units(header: object) -> None:
    """Raise ValueError for a dtype such as `M8[s/0]`, whose division by zero crashes NumPy."""
    if _INVALID_UNIT.search(repr(header)):
        raise ValueError("a dtype has an invalid time unit")


def check_stream(data: bytes) -> None:
    """Raise an exception unless `data` is one complete and uncompressed Arrow IPC stream."""
    at, values = 0, 0
    while at + len(_END) < len(data) and data.startswith(_CONTINUATION, at):
        start = at + len(_END)
        metadata = data[start : start + _read(data, "<I", at + 4)]
        message = _follow(metadata, 0)
        # Version 4 can announce compression in another place.
        if _scalar(metadata, message, 0, "<h") != _VERSION_5:
            raise ValueError("the Arrow stream does not have version 5 of the format")
        # pyarrow before 14.0.1 unpickles this type (CVE-2023-47248).
        if b"arrow.py_extension_type" in metadata:
            raise ValueError("the Arrow stream has a pickled type")
        kind, size = _scalar(metadata, message, 1, "B"), _scalar(metadata, message, 3, "<Q")
        header = _follow(metadata, _field(metadata, message, 2))
        if kind == _DICTIONARY_BATCH:
            header = _follow(metadata, _field(metadata, header, 1))
        if kind == _SCHEMA:
            _check_schema(metadata, header)
        else:
            values += _check_batch(metadata, header, size)
        at = start + len(metadata) + size
    if data[at:] != _END:
        raise ValueError("the Arrow stream is truncated, or has bytes that belong to no message")
    if values > 8 * len(data) + _FREE_VALUES:
        raise ValueError(f"the Arrow stream has {values} values in only {len(data)} bytes")


def _check_schema(metadata: bytes, schema: int) -> None:
    """Limit the depth and the number of fields, which polars reads by unbounded recursion."""
    fields = [(at, 1) for at in _vector(metadata, schema, 1, 4)]
    for at, depth in fields:
        children = _vector(metadata, _follow(metadata, at), 5, 4)
        if depth > 64 or len(fields) + len(children) > len(metadata) // 8:
            raise ValueError("the schema of the Arrow stream is nested too deeply")
        fields += [(child, depth + 1) for child in children]


def _check_batch(metadata: bytes, batch: int, size: int) -> int:
    """Check a record batch whose body has `size` bytes, and return the number of its values."""
    if _field(metadata, batch, 3):
        raise ValueError("the Arrow stream is compressed")
    if sum(_read(metadata, "<Q", at + 8) for at in _vector(metadata, batch, 2, 16)) > size:
        raise ValueError("the buffers of the Arrow stream exceed their message")
    return sum(_read(metadata, "<Q", at) for at in _vector(metadata, batch, 1, 16))


# ---------------------------------------------------------------- FlatBuffers


def _read(data: bytes, form: str, at: int) -> int:
    return int(unpack_from(form, data, at)[0])


def _follow(data: bytes, at: int) -> int:
    return at + _read(data, "<I", at)


def _field(data: bytes, table: int, number: int) -> int:
    """Return the position of a field of a table, or 0 if the field is absent."""
    vtable, entry = table - _read(data, "<i", table), 4 + 2 * number
    offset = _read(data, "<H", vtable + entry) if entry < _read(data, "<H", vtable) else 0
    return offset and table + offset


def _scalar(data: bytes, table: int, number: int, form: str) -> int:
    at = _field(data, table, number)
    return at and _read(data, form, at)


def _vector(data: bytes, table: int, number: int, item_size: int) -> range:
    """Return the positions of the items of a field that is a vector."""
    if not (at := _field(data, table, number)):
        return range(0)
    start = _follow(data, at) + 4
    stop = start + item_size * _read(data, "<I", start - 4)
    # The readers reject a vector that is longer than its message.
    return range(start, min(stop, len(data)), item_size)
