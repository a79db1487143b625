"""`Csv`: tables as texts (RFC 4180), lines of fields with a separator between them. A field with a
separator, a quote or a line end in it stands in quotes."""

from __future__ import annotations

from _csv import Error, field_size_limit, reader, writer
from io import StringIO

from meshrt.library import mesh
from meshrt.values import Err, List, Map, Ok, Panic, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from _csv import Reader

__mesh_preemptible__ = True

# The module would take no field of more than 131,072 characters.
field_size_limit((1 << 31) - 1)


@mesh("Csv.parse", "(String) -> Result<List<List<String>>, String>")
def parse(text: str) -> Variant:
    """The fields of each line; empty lines do not count. `Err` tells the line that is wrong.

    Example: Csv.parse("a,\\"b, c\\"\\n1,\\n") == Ok([["a", "b, c"], ["1", ""]])
    """
    return parse_separated(text, ",")


@mesh("Csv.parse/2", "(String, String) -> Result<List<List<String>>, String>")
def parse_separated(text: str, separator: str) -> Variant:
    """As `Csv.parse`, with another separator than a comma.

    Example: Csv.parse("a;b", ";") == Ok([["a", "b"]])
    """
    lines = _reader(text, separator, "Csv.parse")
    try:
        return Ok(List.adopt([List.adopt(row) for row in lines if row]))
    except Error as error:
        return Err(_what_is_wrong(error, text, separator))


@mesh("Csv.rows", "(String) -> Result<List<Map<String, String>>, String>")
def rows(text: str) -> Variant:
    """The lines behind the first one, which has the names of the columns: of each a map from these
    to its fields. What a line does not have is not in its map.

    Example: Csv.rows("id,name\\n7,Ann\\n") == Ok([%{"id" => "7", "name" => "Ann"}])
    """
    return rows_separated(text, ",")


@mesh("Csv.rows/2", "(String, String) -> Result<List<Map<String, String>>, String>")
def rows_separated(text: str, separator: str) -> Variant:
    """As `Csv.rows`, with another separator than a comma.

    Example: Csv.rows("id;name\\n7", ";") == Ok([%{"id" => "7"}])
    """
    lines = _reader(text, separator, "Csv.rows")
    found: list[Map] = []
    try:
        names = next(filter(None, lines), [])
        count = len(names)
        for row in lines:
            if len(row) != count:
                if not row:
                    continue
                if len(row) > count:
                    return Err(f"line {lines.line_num}: {len(row)} fields, but {count} columns")
            found.append(Map(dict(zip(names, row))))  # noqa: B905 - there may be fewer fields
    except Error as error:
        return Err(_what_is_wrong(error, text, separator))
    return Ok(List.adopt(found))


def _reader(text: str, separator: str, function: str) -> Reader:
    """The rows of a text, as Python's lists; they raise Error."""
    if len(separator) != 1 or separator in '"\r\n':
        raise Panic(f"{function}: `{separator}` cannot be the separator")
    # What office programs put before a text is no part of its first field.
    lines = StringIO(text.removeprefix("\ufeff"), "\n")
    return reader(lines, delimiter=separator, strict=True)


def _what_is_wrong(error: Error, text: str, separator: str) -> str:
    """The message for a text that raises an error, with the line. A quote that is not closed takes
    all lines to the end: the first one of the row is told."""
    lines = _reader(text, separator, "")
    begin = 1
    try:
        for _ in lines:
            begin = lines.line_num + 1
    except Error:
        pass
    message = str(error)
    if "end of data" in message:
        return f"line {begin}: a quote is not closed"
    if "new-line" in message:
        return f"line {lines.line_num}: a carriage return outside of quotes"
    return f"line {lines.line_num}: {message}"


class _Lines(list[str]):
    write = list.append


@mesh("Csv.encode", "(List<List<String>>) -> String")
def encode(rows: List) -> str:
    """The text of a table, with quotes where they are needed. Each row ends in `\\n`.

    Example: Csv.encode([["a", "b, c"], ["1", ""]]) == "a,\\"b, c\\"\\n1,\\n"
    """
    lines = _Lines()
    # Only what can end a line is quoted, and that is both of these for others.
    writer(lines, lineterminator="\r\n").writerows([row.to_python() for row in rows])
    return "".join([line[:-2] + "\n" for line in lines])
