"""The lines of an export. docs/reference/store-export.md specifies the format.

The encoding of a value depends on nothing else, so equal data produces equal bytes.
"""

import json
import re
from binascii import a2b_base64, b2a_base64
from collections.abc import Callable, Iterable, Iterator
from hashlib import sha256
from json.encoder import encode_basestring
from operator import call
from typing import Any, Final, NamedTuple

from meshrt.durable.store.bulk.contents import MESSAGES, TABLES, Column, Kind, Table, is_text
from meshrt.durable.store.interface import decode_key, encode_key
from meshrt.durable.store.statements import Row
from meshrt.system.decoding import decode_lines

FORMAT: Final = "mesh-store-export"
VERSION: Final = 4

OLDEST_VERSION: Final = 2
"""The version that Mesh 0.4.0 writes. See `previous_release`."""

_FIRST_WITH_SENDERS: Final = 4

MAX_LINE: Final = 64 << 20
"""The size of a line of an export, with its line feed.

Limit (store, bytes): The export or the import fails. Remove such a row with `meshc entities`.
"""

# Many JSON tools convert each number to a double (RFC 7493, section 2.2).
_MAX_NUMBER: Final = 2**53 - 1

# The store must have ids left for new messages.
_MAX_MESSAGE_ID: Final = 2**62

# A line without its strings is short, so a longer one is refused before it is parsed. It could
# otherwise overflow the stack, or take many times its size in memory.
_MAX_STRUCTURE: Final = 1024
_MAX_STRINGS: Final = 128
_STRING: Final = re.compile(rb'"(?>[^"\\]++|\\.)*+"?')

# JSON allows these in a string, but tools such as Python's `splitlines` split a line at them.
_LINE_BREAKS: Final = {code: f"\\u{code:04x}" for code in (0x85, 0x2028, 0x2029)}

_DIGITS: Final = re.compile(r"-?[1-9][0-9]{15,18}")

# An object becomes a tuple of pairs, which keeps the order of its members and any duplicate.
_parse: Final = json.JSONDecoder(object_pairs_hook=tuple).decode


class InvalidExport(Exception):
    """An export that cannot be written or read. The text is a message for the user."""


class Header(NamedTuple):
    """The data of a store that is not in its rows.

    Attributes:
        package: The package name, or "".
        last_message_id: The greatest id that the store has given to a message, or 0.
    """

    package: str
    last_message_id: int


class Line(NamedTuple):
    """A row of an export. `size` is the length of its line in bytes."""

    number: int
    size: int
    table: Table
    row: Row
    is_damaged: bool


# Values.


def _string(text: str) -> str:
    literal = encode_basestring(text)
    return literal if text.isascii() else literal.translate(_LINE_BREAKS)


def _base64(data: bytes) -> str:
    return f'"{b2a_base64(data, newline=False).decode()}"'


def _integer(value: int) -> str:
    return str(value) if -_MAX_NUMBER <= value <= _MAX_NUMBER else f'"{value}"'


def _name(data: bytes) -> str:
    try:
        return _string(data.decode())
    except UnicodeError:
        return f'{{"base64":{_base64(data)}}}'


def _key(data: bytes) -> str:
    try:
        if data[:1] == b"s":
            return _string(data[1:].decode())
        key = decode_key(data)
    except ValueError:
        return f'{{"base64":{_base64(data)}}}'
    if not isinstance(key, int):
        return "null"
    return str(key) if abs(key) <= _MAX_NUMBER else f'{{"integer":"{key}"}}'


def _damaged(value: object) -> str:
    match value:
        case None:
            kind = "null"
            text = '""'
        case int():
            kind = "integer"
            text = f'"{value}"'
        case float():
            kind = "real"
            text = f'"{value!r}"'
        case str():
            kind = "text"
            text = _base64(value.encode(errors="surrogateescape"))
        case bytes():
            kind = "blob"
            text = _base64(value)
        case _:
            raise InvalidExport("the type of a column has been changed. Restore the store")
    return f'{{"damaged":"{kind}","value":{text}}}'


def _read_text(value: Any) -> str:
    if value.__class__ is not str or not is_text(value):
        raise ValueError
    return value


def _read_integer(value: Any) -> int:
    if value.__class__ is int and -_MAX_NUMBER <= value <= _MAX_NUMBER:
        return value
    if not _DIGITS.fullmatch(value) or abs(number := int(value)) <= _MAX_NUMBER:
        raise ValueError
    return _check_range(number)


def _check_range(number: int) -> int:
    if not -(2**63) <= number < 2**63:
        raise ValueError
    return number


def _read_bytes(value: Any) -> bytes:
    return a2b_base64(value, strict_mode=True)


def _read_name(value: Any) -> bytes:
    match value:
        case str():
            return value.encode()
        case tuple([("base64", text)]):
            return _read_bytes(text)
    raise ValueError


def _read_key(value: Any) -> bytes:
    match value:
        case str():
            return b"s" + value.encode()
        case None:
            return encode_key(None)
        case int(number) | tuple([("integer", str(number))]):
            return encode_key(_read_integer(number))
    return _read_name(value)


def _read_damaged(value: Any) -> object:
    match value:
        case tuple([("damaged", "null"), ("value", "")]):
            return None
        case tuple([("damaged", "integer"), ("value", str(text))]):
            return _check_range(int(text))
        case tuple([("damaged", "real"), ("value", str(text))]):
            return float(text)
        case tuple([("damaged", "text"), ("value", text)]):
            return _read_bytes(text).decode(errors="surrogateescape")
        case tuple([("damaged", "blob"), ("value", text)]):
            return _read_bytes(text)
    raise ValueError


_FORMS: Final[dict[Kind, tuple[Callable[[Any], str], Callable[[Any], Any]]]] = {
    Kind.TEXT: (_string, _read_text),
    Kind.INTEGER: (_integer, _read_integer),
    Kind.BYTES: (_base64, _read_bytes),
    Kind.KEY: (_key, _read_key),
    Kind.NAME: (_name, _read_name),
}


def _column_writer(column: Column) -> Callable[[Any], str]:
    write = _FORMS[column.kind][0]
    return (
        (lambda value: "null" if value is None else write(value)) if column.is_nullable else write
    )


def _column_reader(column: Column) -> Callable[[Any], Any]:
    read = _FORMS[column.kind][1]
    return (lambda value: None if value is None else read(value)) if column.is_nullable else read


class Writer:
    """The encoder of an export. Call `header`, `rows` for each of `TABLES`, and `trailer`.

    Attributes:
        counts: The number of rows so far, by table.
        damaged: The number of those that have a damaged value.
    """

    def __init__(self) -> None:
        self.counts = {table.name: 0 for table in TABLES}
        self.damaged = 0
        self._digest = sha256()

    def header(self, header: Header, version: int = VERSION) -> bytes:
        """Return the first line."""
        package = _string(header.package)
        last_id = _integer(header.last_message_id)
        return self._line(
            f'{{"format":"{FORMAT}","version":{version},"package":{package},'
            f'"last_message_id":{last_id}}}\n'
        )

    def rows(self, table: Table, rows: Iterable[Row]) -> Iterator[bytes]:
        """Yield a line for each row. Raises `InvalidExport` if one would be too long."""
        members = "".join(f',"{column.name}":%s' for column in table.columns)
        template = f'{{"table":"{table.name}"{members}}}\n'
        writers = list(map(_column_writer, table.columns))
        for row in rows:
            if table.is_undamaged(row):
                line = self._line(template % tuple(map(call, writers, row, strict=False)))
            else:
                self.damaged += 1
                values = [
                    write(value) if column.accepts(value) else _damaged(value)
                    for column, write, value in zip(table.columns, writers, row, strict=True)
                ]
                line = self._line(template % tuple(values))
            if len(line) > MAX_LINE:
                raise InvalidExport(
                    f"the row {line[:200].decode(errors='ignore')}… is larger than "
                    f"{MAX_LINE >> 20} MiB. Remove it with `meshc entities`"
                )
            self.counts[table.name] += 1
            yield line
            # A large row must not stay in memory while the next one is read.
            del line, row

    def trailer(self) -> bytes:
        """Return the last line."""
        trailer = {"counts": self.counts, "sha256": self._digest.hexdigest()}
        return json.dumps(trailer, separators=(",", ":")).encode() + b"\n"

    def _line(self, text: str) -> bytes:
        self._digest.update(line := text.encode())
        return line


class Reader:
    """The decoder of an export. The constructor reads the header.

    Both it and `rows` raise `InvalidExport`. `read_line(limit)` returns the next line, of at most
    `limit` bytes, or nothing at the end.

    Attributes:
        version: The version of the format, from `OLDEST_VERSION` to `VERSION`.
        counts: The number of rows so far, by table.
    """

    def __init__(self, read_line: Callable[[int], bytes]) -> None:
        self._read_line = read_line
        self._number = 1
        line = decode_lines(read_line(_MAX_STRUCTURE), "replace").encode()
        self._digest = sha256(line)
        self.version, self.header = self._header(line)
        self.counts = {table.name: 0 for table in TABLES}

    def _header(self, line: bytes) -> tuple[int, Header]:
        if not line:
            raise InvalidExport("the input is empty. If it is a pipe, the export has failed")
        if FORMAT.encode() not in line:
            raise self._error(
                "this is not the start of a file from `meshc store export`. If the file is "
                "compressed, decompress it first. If it is UTF-16, convert it to UTF-8"
            )
        match self._members(line):
            case [("format", _), ("version", int(version)), *_] if version > VERSION:
                raise self._error(
                    f"a newer version of Mesh has written this file (format {version}; this "
                    f"version reads {VERSION}). Upgrade Mesh"
                )
            case [("format", _), ("version", int(version)), *_] if version < OLDEST_VERSION:
                raise self._error(
                    f"a version of Mesh before 0.4.0 has written this file (format {version}). "
                    "Import it with Mesh 0.4.0, and export that store again"
                )
            case [_, (_, int(version)), ("package", package), ("last_message_id", last_id)]:
                try:
                    header = Header(_read_text(package), _read_integer(last_id))
                except ValueError, TypeError:
                    raise self._changed("the header is invalid") from None
                is_canonical = Writer().header(header, version) == line
                if is_canonical and 0 <= header[1] <= _MAX_MESSAGE_ID:
                    return version, header
        raise self._changed("the header is invalid")

    def rows(self) -> Iterator[Line]:
        """Yield the rows. They are valid only if the iteration finishes without an error."""
        remaining = list(TABLES)
        table = TABLES[0]
        names = tuple[str, ...]()
        readers = []
        previous: Row | None = None
        while True:
            self._number += 1
            # JSON escapes a carriage return in a value, so this changes only the line ending.
            line = self._read_line(MAX_LINE + 1).replace(b"\r\n", b"\n")
            members = self._members(line)
            if members[0][0] != "table":
                self._finish(members)
                return
            self._digest.update(line)
            # Each copy of a large row is freed as soon as the next one exists.
            size = len(line)
            del line
            if self.version < _FIRST_WITH_SENDERS and members[0][1] == MESSAGES.name:
                members += (("sender", None),)
            row_names, values = zip(*members, strict=True)
            if values[0] != table.name or previous is None:
                while remaining and remaining[0].name != values[0]:
                    del remaining[0]
                if not remaining:
                    raise self._changed("the table is unknown or out of order")
                table = remaining[0]
                previous = None
                names = ("table", *(column.name for column in table.columns))
                readers = list(map(_column_reader, table.columns))
            if row_names != names:
                raise self._changed(f"a row of {table.name} must have exactly {', '.join(names)}")
            try:
                row = tuple(map(call, readers, values[1:], strict=False))
                is_damaged = False
            except ValueError, TypeError:
                row = tuple(map(self._value, table.columns, values[1:], strict=False))
                is_damaged = True
            del members, values
            key = row[: table.key_length]
            if previous is not None and not _precedes(previous, key):
                raise self._changed("the row is a duplicate or out of order")
            if table is MESSAGES and not (
                row[0].__class__ is int and row[0] <= self.header.last_message_id
            ):
                raise self._changed("the id of the message exceeds `last_message_id`")
            previous = key
            self.counts[table.name] += 1
            yield Line(self._number, size, table, row, is_damaged)
            del row

    def _value(self, column: Column, value: Any) -> object:
        """Decode a value that may be marked as damaged."""
        try:
            return _column_reader(column)(value)
        except ValueError, TypeError:
            pass
        try:
            if not column.accepts(damaged := _read_damaged(value)):
                return damaged
        except ValueError, TypeError:
            pass
        raise self._changed(f"`{column.name}` is not a valid {column.kind.value} value")

    def _members(self, line: bytes) -> tuple[tuple[str, Any], ...]:
        if len(line) > MAX_LINE:
            raise self._changed(f"the line is longer than {MAX_LINE >> 20} MiB")
        if not line.endswith(b"\n"):
            raise self._error(
                "the file is truncated, or the export has failed. Copy or export it again"
            )
        is_long = len(line) > _MAX_STRUCTURE
        if is_long and len(_STRING.sub(b"", line, _MAX_STRINGS)) > _MAX_STRUCTURE:
            raise self._changed("the line has too many values")
        try:
            members = _parse(line.decode())
        except ValueError, RecursionError:
            raise self._changed("the line is not valid JSON") from None
        if not isinstance(members, tuple) or not members:
            raise self._changed("the line is neither a row nor the trailer")
        return members

    def _finish(self, members: tuple[tuple[str, Any], ...]) -> None:
        match members:
            case [("counts", counts), ("sha256", digest)]:
                if counts != tuple(self.counts.items()):
                    raise self._changed("the numbers of rows differ from those in the trailer")
                if digest != self._digest.hexdigest():
                    raise self._changed("the lines above do not match the digest in the trailer")
            case _:
                raise self._changed("the line is neither a row nor the trailer")
        self._number += 1
        if self._read_line(1):
            raise self._error("the file continues after its trailer. Import exactly one export")

    def _changed(self, reason: str) -> InvalidExport:
        return self._error(f"{reason}. The file was edited or damaged, so copy or export it again")

    def _error(self, text: str) -> InvalidExport:
        return InvalidExport(f"line {self._number}: {text}")


def _precedes(first: Row, second: Row) -> bool:
    """Compare the keys of two rows. The order of code points is that of their UTF-8 bytes."""
    try:
        if first < second:
            return True
    except TypeError:
        pass
    return list(map(_sqlite_order, first)) < list(map(_sqlite_order, second))


def _sqlite_order(value: object) -> tuple[int, Any]:
    """Return the place of a value that may be damaged (SQLite manual, "Sort Order")."""
    if isinstance(value, str):
        return 2, value.encode(errors="surrogateescape")
    return (0, 0) if value is None else (3 if isinstance(value, bytes) else 1, value)
