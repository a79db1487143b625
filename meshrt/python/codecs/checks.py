"""Validation of the values that codecs encode, and of the data that they decode.

Arrow's readers decompress and allocate whatever a stream announces, and have no limit for that. The
announced sizes are therefore checked first. See "Serialization and Interprocess Communication" in
the Arrow columnar format, and its `Message.fbs` for the positions of the fields.
"""

import re

from meshrt.python.codecs.expansion import Expansion
from meshrt.python.codecs.flatbuffers import follow, read, scalar, subtable

_CONTINUATION = b"\xff\xff\xff\xff"
_END = _CONTINUATION + bytes(4)
_VERSION_5 = 4
_SCHEMA, _DICTIONARY_BATCH = 1, 2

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


def check_stream(data: bytes, member_size: int = 0) -> None:
    """Raise an exception unless `data` is one complete Arrow IPC stream that expands little.

    `member_size` is as for `Expansion`.
    """
    at = 0
    expansion = Expansion(len(data), member_size)
    while at + len(_END) < len(data) and data.startswith(_CONTINUATION, at):
        start = at + len(_END)
        metadata = data[start : start + read(data, "<I", at + 4)]
        message = follow(metadata, 0)
        # Version 4 can announce compression in another place.
        if scalar(metadata, message, 0, "<h") != _VERSION_5:
            raise ValueError("the Arrow stream does not have version 5 of the format")
        # pyarrow before 14.0.1 unpickles this type (CVE-2023-47248).
        if b"arrow.py_extension_type" in metadata:
            raise ValueError("the Arrow stream has a pickled type")
        kind, size = scalar(metadata, message, 1, "B"), scalar(metadata, message, 3, "<Q")
        header = subtable(metadata, message, 2)
        body = memoryview(data)[start + len(metadata) :][:size]
        expansion.add_metadata(metadata, message, 4)
        if kind == _SCHEMA:
            # A reader might look for the next message at the start of a schema's body.
            if at or size or scalar(metadata, header, 0, "<h"):
                raise ValueError("the Arrow stream does not have exactly one little-endian schema")
            expansion.add_schema(metadata, header)
        elif kind == _DICTIONARY_BATCH:
            expansion.add_dictionary(metadata, header, body)
        else:
            expansion.add_batch(metadata, header, body)
        at = start + len(metadata) + size
    if data[at:] != _END:
        raise ValueError("the Arrow stream is truncated, or has bytes that belong to no message")
