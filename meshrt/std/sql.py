"""`Sql`: typed values in PostgreSQL and SQLite parameters and rows.

Parameters and column values are Strings. The special Strings for NULL, binary data and typed values
retain their meaning as long as the program does not modify them.
"""

from meshrt.library.functions import mesh
from meshrt.sql.parameters import instant_parameter
from meshrt.sql.row_decoding import decode_row, row_bytes, row_datetime
from meshrt.values import NONE, Some, Variant
from meshrt.values.sql_strings import NULL, Blob
lazy from meshrt.values.calendar.civil import Instant


@mesh("Sql.value", "(String) -> String", binds=(-1,))
def value(value: str) -> str:
    """Return the parameter for a typed value, to put it into a `List<String>` or a map.

    The value is a String, Int, Float, Decimal, Bool, DateTime or Bytes, an Option of one, or a list
    of those. The functions that take parameters apply this conversion themselves to their
    arguments, and to the items of a list or map that is written in the call.

    A function of your own that passes its parameters on takes Strings, so its caller converts the
    other values. A parameter without an annotation also counts as a String, so write `ids ::
    List<Int>` for a list.

    A list is one parameter, of any length. PostgreSQL receives an array, as in `id = ANY($1)`.
    SQLite receives JSON, as in `id IN (SELECT value FROM json_each($1))`. Panics if the items of a
    list were converted from different types, or from lists. A String or an item that contains NUL
    makes the statement return `Err`.

    Example: Sql.value(true)  # => "true"
    """
    return value


@mesh("Sql.null", "() -> String")
def null() -> str:
    """Return the parameter for NULL. As a String, it equals `""`.

    Example: Pool.execute(pool, "UPDATE beds SET width = $1", [Sql.null()])  # => Ok(2)
    """
    return NULL


@mesh("Sql.from_option", "(Option<String>) -> String")
def from_option(value: Variant) -> str:
    """Return the parameter for an optional value, which is NULL for `None`.

    Example: Pool.execute(pool, "UPDATE beds SET width = $1", [Sql.from_option(Some("9"))])?
    """
    return value._0 if isinstance(value, Some) else NULL


@mesh("Sql.to_option", "(String) -> Option<String>")
def to_option(column: str) -> Variant:
    """Return `None` if the value of a column is NULL, and otherwise the value, even an empty one.

    Example: Sql.to_option(Sql.null())  # => None
    """
    return NONE if column is NULL else Some(column)


@mesh("Sql.from_bytes", "(Bytes) -> String")
def from_bytes(data: bytes) -> str:
    """Return the parameter for a PostgreSQL `bytea` or an SQLite BLOB.

    Example: Sql.to_bytes(Sql.from_bytes(Bytes.from_list([0, 255])))?.to_list()  # => [0, 255]
    """
    return Blob(data)


@mesh("Sql.to_bytes", "(String) -> Result<Bytes, String>")
def to_bytes(column: str) -> Variant:
    """Return the data in a `bytea` or BLOB column. NULL and other values are an `Err`.

    Example: Sql.to_bytes("tea")  # => Err("cannot parse 'tea' as Bytes")
    """
    return decode_row(column, row_bytes)


@mesh("Sql.from_datetime", "(DateTime) -> String")
def from_datetime(instant: Instant) -> str:
    """Return the parameter for a timestamp, in UTC.

    Unlike `DateTime.to_iso8601`, it writes the years before 1 and after 9999 in the form that
    PostgreSQL accepts. SQLite receives the parameter as `1970-01-01 00:00:00`, like a DateTime.

    Example: Sql.from_datetime(DateTime.from_unix_ms(0)?)  # => "1970-01-01T00:00:00.000Z"
    """
    return instant_parameter(instant)


@mesh("Sql.to_datetime", "(String) -> Result<DateTime, String>")
def to_datetime(column: str) -> Variant:
    """Return the instant in a timestamp or date column.

    A value without an offset is in UTC. NULL, `infinity` and other values are an `Err`.

    Example: Sql.to_datetime("2024-03-10 09:30:00+01")?.hour()  # => 8
    """
    return decode_row(column, row_datetime)
