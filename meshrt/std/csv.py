"""`Csv`: parsing and encoding of CSV (RFC 4180).

A field that contains a separator, a quote or a newline is enclosed in quotes. Lines end in LF, CRLF
or CR, and a byte order mark at the start is ignored. So is a first line such as `sep=;`.
"""

from _csv import __spec__ as _spec
from _frozen_importlib import module_from_spec
from io import StringIO
lazy from collections.abc import Iterator

from meshrt.library.functions import mesh
from meshrt.std.string_lazy_split import LONG, PART
from meshrt.values import Err, List, Map, Ok, Panic, Variant
from meshrt.values.byte_order_mark import without_mark
from meshrt.values.collections.chunked import CHUNK_SIZE, build_dict, dict_from_keys, join

TYPE_CHECKING = False
if TYPE_CHECKING:
    from _csv import Error, Reader, reader, writer

__mesh_preemptible__ = True

# `_csv` rejects fields of more than 131,072 characters. The limit belongs to the module object, so
# raising it in a private instance does not affect other Python code.
_csv = module_from_spec(_spec)
_spec.loader.exec_module(_csv)  # type: ignore[union-attr]
_csv.field_size_limit((1 << 31) - 1)
if not TYPE_CHECKING:
    Error, reader, writer = _csv.Error, _csv.reader, _csv.writer

# The characters in which to look for the first row's separator.
_EXAMINED = 1 << 13
# Each separator has its spelling in Mesh.
_COMMON_SEPARATORS = {",": '","', ";": '";"', "\t": '"\\t"', "|": '"|"'}


@mesh("Csv.parse", "(String) -> Result<List<List<String>>, String>")
def parse(text: str) -> Variant:
    """Parse CSV into a list of rows, each a list of fields.

    Empty lines are skipped. Returns `Err` with the line number if the input is malformed.

    Example: Csv.parse("a,\\"b, c\\"\\n1,\\n")  # => Ok([["a", "b, c"], ["1", ""]])
    """
    return parse_separated(text, ",")


@mesh("Csv.parse/2", "(String, String) -> Result<List<List<String>>, String>")
def parse_separated(text: str, separator: str) -> Variant:
    """Parse CSV like `Csv.parse`, with a custom separator.

    Panics unless the separator is a single character other than a quote or a line break.

    Example: Csv.parse("a;b", ";")  # => Ok([["a", "b"]])
    """
    lines = _reader(text, separator, "Csv.parse")
    try:
        return Ok(List.adopt([List.adopt(row) for row in lines if row]))
    except Error as error:
        return Err(_error_message(error, text, separator) + _separator_hint(text, separator))


@mesh("Csv.rows", "(String) -> Result<List<Map<String, String>>, String>")
def rows(text: str) -> Variant:
    """Parse CSV with a header line, and return each row as a map from column names to fields.

    A short row lacks the last keys. Returns `Err` if a row has more fields than the header, or
    different values in two columns of the same name. It is also an `Err` if semicolons, tabs or `|`
    split the header into at least as many columns as commas do. Pass the separator for such a file.

    Example: Csv.rows("id,name\\n7,Ann\\n")  # => Ok([%{"id" => "7", "name" => "Ann"}])
    """
    if hint := _separator_hint(text, ","):
        return Err(f"the header does not look comma-separated{hint}")
    return rows_separated(text, ",")


@mesh("Csv.rows/2", "(String, String) -> Result<List<Map<String, String>>, String>")
def rows_separated(text: str, separator: str) -> Variant:
    """Parse CSV like `Csv.rows`, with a custom separator.

    Panics unless the separator is a single character other than a quote or a line break.

    Example: Csv.rows("id;name\\n7", ";")  # => Ok([%{"id" => "7"}])
    """
    lines = _reader(text, separator, "Csv.rows")
    records: list[Map] = []
    try:
        names = next(filter(None, lines), [])
        count = len(names)
        has_duplicates = len(dict_from_keys(names)) < count
        for row in lines:
            if len(row) != count:
                if not row:
                    continue
                if len(row) > count:
                    problem = f"line {lines.line_num}: {len(row)} fields, but {count} columns"
                    return Err(problem + _separator_hint(text, separator))
            pairs = zip(names, row)  # noqa: B905 - there may be fewer fields
            entries = dict(pairs) if count <= CHUNK_SIZE else build_dict(pairs, len(row))
            if has_duplicates:
                for name, field in zip(names, row, strict=False):
                    if entries[name] != field:
                        return Err(f"line {lines.line_num}: two columns are named `{name}`")
            records.append(Map(entries))
    except Error as error:
        return Err(_error_message(error, text, separator) + _separator_hint(text, separator))
    return Ok(List.adopt(records))


def _reader(text: str, separator: str, function: str) -> Reader | _LongReader:
    """Return an iterator over the rows of `text`, which raises Error for invalid CSV."""
    if len(separator) != 1 or separator in '"\r\n':
        raise Panic(f"{function}: invalid separator `{separator}`")
    text = without_mark(text)
    if text.startswith((f"sep={separator}\r", f"sep={separator}\n")):
        # This line tells Excel the separator. It remains as a blank line, for the line numbers.
        text = text[5:]
    if len(text) > LONG:
        return _LongReader(text, separator)
    return reader(StringIO(text, ""), delimiter=separator, strict=True)


class _LongReader:
    """A reader that passes long lines to C code in chunks, so that other processes can run.

    A line is cut before a separator. Inside quotes, the C reader continues the field with the next
    chunk. Outside, it finishes the row, and the next row starts with an extra empty field.
    """

    def __init__(self, text: str, separator: str) -> None:
        self.line_num = 0
        self._is_cut = False
        self._rows = self._join_cut_rows(
            reader(self._pieces(text, separator), delimiter=separator, strict=True)
        )

    def __iter__(self) -> Iterator[list[str]]:
        return self._rows

    def _join_cut_rows(self, rows: Iterator[list[str]]) -> Iterator[list[str]]:
        for row in rows:
            while self._is_cut:
                row += next(rows)[1:]
            yield row

    def _pieces(self, text: str, separator: str) -> Iterator[str]:
        start = after_feed = 0
        while start < len(text):
            self.line_num += 1
            # A text without line feeds must not be searched to its end for each line.
            if after_feed <= start:
                after_feed = text.find("\n", start) + 1 or len(text)
            end = text.find("\r", start, after_feed) + 1 or after_feed
            if end + 1 == after_feed and text[end] == "\n":
                end += 1
            while end - start > PART:
                cut = text.find(separator, start + PART, end)
                if cut < 0:
                    break
                self._is_cut = True
                yield text[start:cut]
                start = cut
            self._is_cut = False
            yield text[start:end]
            start = end


def _error_message(error: Error, text: str, separator: str) -> str:
    """Return the message for a parse error, with its line number.

    An unclosed quote consumes the rest of the input, so it is reported at the first line of its
    row.
    """
    lines = _reader(text, separator, "")
    begin = 1
    try:
        for _ in lines:
            begin = lines.line_num + 1
    except Error:
        pass
    message = str(error)
    if "end of data" in message:
        return f"line {begin}: unclosed quote"
    return f"line {lines.line_num}: {message}"


def _header_width(text: str, separator: str) -> int:
    """Return the number of fields in the first row, or 0 if it is malformed."""
    try:
        return len(next(filter(None, _reader(text, separator, "")), []))
    except Error:
        return 0


def _separator_hint(text: str, separator: str) -> str:
    """Return advice to append to an error if another separator fits the first row as well."""
    start = text[:_EXAMINED]
    others = [each for each in _COMMON_SEPARATORS if each != separator and each in start]
    if not others:
        return ""
    best = max(others, key=lambda each: _header_width(start, each))
    if _header_width(start, best) < max(_header_width(start, separator), 2):
        return ""
    return f". If the separator is {_COMMON_SEPARATORS[best]}, pass it as the second argument"


class _Lines(list[str]):
    write = list.append


@mesh("Csv.encode", "(List<List<String>>) -> String")
def encode(rows: List) -> str:
    """Encode rows as CSV, with quotes where they are needed. Each row ends in `\\n`.

    Example: Csv.encode([["a", "b, c"], ["1", ""]])  # => "a,\\"b, c\\"\\n1,\\n"
    """
    lines = _Lines()
    write = writer(lines, lineterminator="\n").writerow
    for row in rows:
        write(row.to_python())
    return join(lines, "")
