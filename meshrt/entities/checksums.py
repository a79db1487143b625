"""Checksums of stored rows.

SQLite has no checksums, and PostgreSQL's are optional. A changed byte in a value often leaves a
valid term, so the program would silently continue with wrong data. CRC-32 detects such accidents,
but not deliberate changes.
"""

from __future__ import annotations

from typing import Final, TypeVar
from zlib import crc32

import msgpack

from meshrt.entities.store.interface import Message, RequestRow, StateRow

Row = TypeVar("Row", StateRow, RequestRow, Message)

MISMATCH: Final = "its checksum does not match. Restore the store from a backup"
"""The end of the error message for a row that is not intact."""

# `msgpack.packb` would allocate a large buffer for each row.
_pack: Final = msgpack.Packer().pack


def with_checksum(row: Row) -> Row:
    """Return `row` with the checksum of its contents."""
    if isinstance(row, Message):
        return row._replace(checksum=_checksum(row))
    # `_replace` would take longer than the checksum.
    return tuple.__new__(type(row), (*row[:-1], _checksum(row)))


def is_intact(row: StateRow | RequestRow | Message) -> bool:
    """Return whether a row from the store matches its checksum."""
    return row.checksum == _checksum(row)


def _checksum(row: StateRow | RequestRow | Message) -> int:
    if isinstance(row, Message):
        # The store assigns the id, and a retry changes the due time and the attempts.
        fields: tuple[object, ...] = (
            *row[:3],
            row.timer,
            row.handler,
            row.signature,
            row.arguments,
        )
    else:
        fields = row[:-1]
    return crc32(_pack(fields))
