"""`Csv`: tables as texts (RFC 4180), lines of fields with a separator between them. A field with a
separator, a quote or a line end in it stands in quotes."""

from __future__ import annotations

from _csv import __spec__ as _spec
from _frozen_importlib import module_from_spec
from io import StringIO

from meshrt.library import mesh
from meshrt.std.string_lazy_split import LONG, PART
from meshrt.values import Err, List, Map, Ok, Panic, Variant
from meshrt.values.collections.chunked import PIECE, join, keyed, mapped

TYPE_CHECKING = False
if TYPE_CHECKING:
    from _csv import Error, Reader, reader, writer
    from collections.abc import Iterator

__mesh_preemptible__ = True

# `_csv` rejects fields of more than 131,072 characters. The limit belongs to the module object, so
# a private instance leaves the limit of Python code as it is.
_csv = module_from_spec(_spec)
_spec.loader.exec_module(_csv)  # type: ignore[union-attr]
_csv.field_size_limit((1 << 31) - 1)
if not TYPE_CHECKING:
    Error, reader, writer = _csv.Error, _csv.reader, _csv.writer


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
    """Parse CSV whose first line names the columns, and return a map for each other line. A short
    line lacks the last keys. Return `Err` if a line has more fields than there are columns, or
    different values in two columns of the same name.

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
        has_duplicates = len(keyed(names)) < count
        for row in lines:
            if len(row) != count:
                if not row:
                    continue
                if len(row) > count:
                    return Err(f"line {lines.line_num}: {len(row)} fields, but {count} columns")
            pairs = zip(names, row)  # noqa: B905 - there may be fewer fields
            entries = dict(pairs) if count <= PIECE else mapped(pairs, len(row))
            if has_duplicates:
                for name, field in zip(names, row, strict=False):
                    if entries[name] != field:
                        return Err(f"line {lines.line_num}: two columns are named `{name}`")
            found.append(Map(entries))
    except Error as error:
        return Err(_what_is_wrong(error, text, separator))
    return Ok(List.adopt(found))


def _reader(text: str, separator: str, function: str) -> Reader | _LongReader:
    """Return an iterator over the rows of `text`, which raises Error for invalid CSV."""
    if len(separator) != 1 or separator in '"\r\n':
        raise Panic(f"{function}: `{separator}` cannot be the separator")
    # What office programs put before a text is no part of its first field.
    text = text.removeprefix("\ufeff")
    if len(text) > LONG:
        return _LongReader(text, separator)
    return reader(StringIO(text, "\n"), delimiter=separator, strict=True)


class _LongReader:
    """A reader that passes a long line to C code in pieces, between which other processes can run.

    A line is cut before a separator. Inside quotes, the C reader continues the field with the next
    piece. Outside, it ends the row, and the next row starts with an extra empty field.
    """

    def __init__(self, text: str, separator: str) -> None:
        self.line_num = 0
        self._is_cut = False
        self._rows = self._joined(
            reader(self._pieces(text, separator), delimiter=separator, strict=True)
        )

    def __iter__(self) -> Iterator[list[str]]:
        return self._rows

    def _joined(self, rows: Iterator[list[str]]) -> Iterator[list[str]]:
        for row in rows:
            while self._is_cut:
                row += next(rows)[1:]
            yield row

    def _pieces(self, text: str, separator: str) -> Iterator[str]:
        start = 0
        while start < len(text):
            self.line_num += 1
            end = text.find("\n", start) + 1 or len(text)
            while end - start > PART:
                cut = text.find(separator, start + PART, end)
                # A carriage return at the end of a piece would count as a line break.
                while cut >= 0 and text[cut - 1] == "\r":
                    cut = text.find(separator, cut + 1, end)
                if cut < 0:
                    break
                self._is_cut = True
                yield text[start:cut]
                start = cut
            self._is_cut = False
            yield text[start:end]
            start = end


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
    """Encode rows as CSV, with quotes where they are needed. Each row ends in `\\n`.

    Example: Csv.encode([["a", "b, c"], ["1", ""]]) == "a,\\"b, c\\"\\n1,\\n"
    """
    lines = _Lines()
    # Only what can end a line is quoted, and that is both of these for others.
    write = writer(lines, lineterminator="\r\n").writerow
    for row in rows:
        write(row.to_python())
    return join([line[:-2] + "\n" for line in lines], "")
