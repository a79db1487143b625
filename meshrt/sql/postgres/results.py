"""Conversion of PostgreSQL results to rows, row counts and error messages."""

import re
from decimal import Decimal
from typing import Final

from psycopg import pq
from psycopg.abc import Buffer
from psycopg.adapt import AdaptersMap, Loader, Transformer
from psycopg.types.numeric import IntLoader
from psycopg.types.string import TextLoader

from meshrt.sql.rows import table_of
from meshrt.values import EMPTY_LIST, Err, Ok, Variant
from meshrt.values.sql_strings import Blob

_FIELDS: Final = (
    pq.DiagnosticField.SQLSTATE,
    pq.DiagnosticField.CONSTRAINT_NAME,
    pq.DiagnosticField.TABLE_NAME,
    pq.DiagnosticField.COLUMN_NAME,
    pq.DiagnosticField.MESSAGE_PRIMARY,
)

# The SQLSTATEs for a unique and a foreign key violation. Only their detail names the columns, as in
# `Key (a, "B")=(1, 2) already exists.` The server translates the text around the parentheses.
_KEY_VIOLATIONS: Final = (b"23505", b"23503")
_KEY: Final = re.compile(rb"[^(]*\((.+?)\)=\(")
_QUOTE: Final = re.compile(rb'"("?)')

_TUPLES: Final = int(pq.ExecStatus.TUPLES_OK)
_DONE: Final = (int(pq.ExecStatus.COMMAND_OK), int(pq.ExecStatus.EMPTY_QUERY))
_FAILED: Final = int(pq.ExecStatus.FATAL_ERROR)


BYTEA: Final = 17
"""The OID of the type `bytea`."""

_INTEGERS: Final = (20, 21, 23)
_FLOATS: Final = (700, 701, 1021, 1022)
_NUMERIC: Final = 1700

_NOT_UTF8: Final = Err("read query: a string in the result is not valid UTF-8")
_ROUNDED: Final = Err(
    "read query: the server rounds floats, and a connection pooler does not keep the setting that "
    "prevents it: run ALTER ROLE ... SET extra_float_digits = 3"
)


class _BlobLoader(Loader):
    def load(self, data: Buffer) -> Blob:
        return Blob(pq.Escaping().unescape_bytea(bytes(data)))


class _DecimalLoader(Loader):
    def load(self, data: Buffer) -> str:
        return f"{Decimal(bytes(data).decode()):f}"


class _Texts:
    """The context in which psycopg reads a `bytea` as a `Blob` and an integer as an `int`.

    All other types stay text, because the server's spelling cannot be restored from their values.
    """

    connection = None

    def __init__(self, has_exponents: bool) -> None:
        self.adapters = AdaptersMap()
        self.adapters.register_loader(0, TextLoader)
        self.adapters.register_loader(BYTEA, _BlobLoader)
        for oid in _INTEGERS:
            self.adapters.register_loader(oid, IntLoader)
        if has_exponents:
            self.adapters.register_loader(_NUMERIC, _DecimalLoader)


# psycopg's C loader is four times as fast as fetching each value from Python.
_transformers: Final = {False: Transformer(_Texts(False)), True: Transformer(_Texts(True))}


def rows(result: pq.abc.PGresult, rounds_floats: bool, has_exponents: bool = False) -> Variant:
    """Return `Ok` of the rows, or `Err`. With `rounds_floats`, a column of floats is an error.

    `has_exponents` is for CockroachDB, which sends the decimal 0.0000001 as `1E-7`.
    """
    if result.status != _TUPLES:
        return Ok(EMPTY_LIST) if result.status in _DONE else Err(error(result))
    numbers = range(result.nfields)
    if rounds_floats and any(result.ftype(number) in _FLOATS for number in numbers):
        return _ROUNDED
    try:
        transformer = _transformers[has_exponents]
        transformer.set_pgresult(result)
        records = transformer.load_rows(0, result.ntuples, tuple)
        return Ok(table_of([result.fname(number) or b"" for number in numbers], records))
    except UnicodeDecodeError:
        return _NOT_UTF8


def count(result: pq.abc.PGresult) -> Variant:
    """Return `Ok` with the row count from the command tag, or `Err`."""
    if result.status == _TUPLES or result.status in _DONE:
        return Ok(result.command_tuples or 0)
    return Err(error(result))


def error(result: pq.abc.PGresult) -> str:
    """Return the error message of a result. A server error has five tab-separated fields."""
    if result.status != _FAILED:
        return "read query: COPY from and to the client is not supported"
    fields = [result.error_field(field) or b"" for field in _FIELDS]
    if not fields[-1]:
        # The error comes from libpq rather than from the server.
        return f"read query: {result.get_error_message()}"
    if fields[0] in _KEY_VIOLATIONS and (
        key := _KEY.match(result.error_field(pq.DiagnosticField.MESSAGE_DETAIL) or b"")
    ):
        fields[3] = _QUOTE.sub(rb"\1", key[1])
    return b"\t".join(fields).decode("utf-8", "replace")
