"""DDL statements for tables and indexes.

SQLite has no `IF [NOT] EXISTS` for columns, so callers run the `has_column` query first.
"""

import re
import zlib
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from meshrt.sql.fragment import LONGEST_NAME, Text, identifier, parameter, quote_table_name

_TOKEN: Final = re.compile(
    r"""[eE]'(?:[^'\\]|\\.|'')*' | '[^']*' | "[^"]*" | [^\W\d][\w$]*
      | \$(?P<tag>(?:[^\W\d]\w*)?)\$ .*? \$(?P=tag)\$ | --[^\n]*\n | /\*(?:(?!/\*).)*?\*/
      | :: | -- | /\* | .""",
    re.VERBOSE | re.DOTALL,
)


class SchemaError(Exception):
    """An invalid description of a column or an index."""


class Column(NamedTuple):
    """A column definition. `name` is empty for a table constraint such as `PRIMARY KEY (a, b)`."""

    name: str
    sql: str


def column(entry: str) -> Column:
    """Parse `name:TYPE` or `name:TYPE:CONSTRAINTS`. An entry without such a colon is raw SQL.

    Raises `SchemaError` if the entry defines more than one column or constraint.
    """
    marks = _top_level(entry)
    colons = [mark.start() for mark in marks if mark[0] == ":"]
    if not colons:
        return Column("", entry)
    if any(mark[0] == "," for mark in marks):
        raise SchemaError(f"`{entry}` has a comma: describe one column or constraint per entry")
    first, second = (*colons, len(entry))[:2]
    name = entry[:first].strip()
    parts = (identifier(name), entry[first + 1 : second].strip(), entry[second + 1 :].strip())
    return Column(name, " ".join(part for part in parts if part))


def _top_level(sql: str) -> list[re.Match[str]]:
    """Return the tokens outside of brackets.

    Raises `SchemaError` if the text could change the meaning of the statement around it.
    """
    tokens = []
    depth = 0
    for token in _TOKEN.finditer(sql):
        if token[0] in ("(", "["):
            depth += 1
        elif token[0] in (")", "]"):
            depth -= 1
        if depth < 0 or token[0] in (";", "'", '"', "--", "/*"):
            raise SchemaError(f"`{sql}` has a stray `{token[0]}`")
        if depth == 0:
            tokens.append(token)
    if depth:
        raise SchemaError(f"`{sql}` has a bracket that is not closed")
    return tokens


def create_table(table: str, columns: Iterable[Column]) -> str:
    """Return a `CREATE TABLE IF NOT EXISTS` statement."""
    listing = ", ".join(column.sql for column in columns)
    return f"CREATE TABLE IF NOT EXISTS {quote_table_name(table)} ({listing})"


def add_column(table: str, added: Column, *, sqlite: bool) -> str:
    """Return an `ADD COLUMN` statement, with `IF NOT EXISTS` for PostgreSQL."""
    unless = "" if sqlite or not added.name else "IF NOT EXISTS "
    return f"ALTER TABLE {quote_table_name(table)} ADD COLUMN {unless}{added.sql}"


def drop_column(table: str, name: str, *, sqlite: bool) -> str:
    """Return a `DROP COLUMN` statement, with `IF EXISTS` for PostgreSQL."""
    condition = "" if sqlite else "IF EXISTS "
    return f"ALTER TABLE {quote_table_name(table)} DROP COLUMN {condition}{identifier(name)}"


def has_column(table: str, name: str) -> Text:
    """Return a SQLite query that yields a row if the column exists. Names are case-insensitive."""
    return (
        "SELECT name FROM pragma_table_info(",
        *parameter(table),
        ") WHERE name = ",
        *parameter(name),
        " COLLATE NOCASE",
    )


def create_index(table: str, entries: Sequence[str], options: str) -> str:
    """Return a `CREATE INDEX IF NOT EXISTS` statement. Raises `SchemaError`.

    Each entry is `column`, `column:ASC` or `column:DESC`. The options are `unique:true`,
    `name:INDEX` and `where:CONDITION`, which must come last.
    """
    columns = [_index_column(entry) for entry in entries]
    if not columns:
        raise SchemaError("columns: at least one column is required")
    unique, name, condition = _index_options(options)
    listing = ", ".join(f"{identifier(column)}{order}" for column, order in columns)
    index = identifier(name or index_name(table, [column for column, _ in columns]))
    kind = "UNIQUE INDEX" if unique else "INDEX"
    where = f" WHERE {condition}" if condition else ""
    return f"CREATE {kind} IF NOT EXISTS {index} ON {quote_table_name(table)} ({listing}){where}"


def existing_index(table: str, entries: Sequence[str], options: str, *, sqlite: bool) -> Text:
    """Return a query for an index that would make `create_index` skip a unique index.

    It yields the `name` and the `definition`. The result is empty if the new index is not unique.
    """
    unique, name, _ = _index_options(options)
    if not unique:
        return ()
    name = name or index_name(table, [_index_column(entry)[0] for entry in entries])
    if sqlite:
        return (
            "SELECT name, sql AS definition FROM sqlite_master WHERE type = 'index' AND name = ",
            *parameter(name),
            " COLLATE NOCASE",
        )
    return (
        "SELECT relname AS name, pg_get_indexdef(indexrelid) AS definition FROM pg_index "
        "JOIN pg_class ON pg_class.oid = indexrelid WHERE indrelid = to_regclass(",
        *parameter(quote_table_name(table)),
        ") AND relname = ",
        *parameter(name),
    )


def allows_duplicates(definition: str, options: str) -> bool:
    """Return whether an existing index may allow rows that the new unique index would reject."""
    _, name, condition = _index_options(options)
    head, *existing = re.split(r"(?i)\)\s*WHERE\b", definition, maxsplit=1)
    if "UNIQUE" not in head.upper().split()[:2]:
        return True
    # PostgreSQL rewrites some conditions, so those of an explicitly named index are not compared.
    if not existing or (name and condition):
        return False
    return _words(existing[0]) != _words(condition or "")


def _words(condition: str) -> list[str]:
    """Split a condition, without the parentheses, quotes and casts that PostgreSQL changes."""
    words = re.findall(r"'[^']*'|::\w+(?: varying)?|[\w.]+|[^\s()\"]", condition)
    return [word if word[0] == "'" else word.lower() for word in words if word[:2] != "::"]


def drop_index(table: str, columns: Iterable[str]) -> str:
    """Return a `DROP INDEX IF EXISTS` statement for the index with the default name."""
    schema = table.rpartition(".")[0]
    place = f"{quote_table_name(schema)}." if schema else ""
    return f"DROP INDEX IF EXISTS {place}{identifier(index_name(table, columns))}"


def index_name(table: str, columns: Iterable[str]) -> str:
    """Return the default name of an index, without the schema, which is that of the table."""
    name = "_".join(("idx", table.rpartition(".")[2], *columns))
    encoded = name.encode()
    if len(encoded) <= LONGEST_NAME:
        return name
    # Append a hash. If two names were truncated to the same prefix, IF NOT EXISTS would skip the
    # second index.
    digest = f"_{zlib.crc32(encoded):08x}"
    return encoded[: LONGEST_NAME - len(digest)].decode(errors="ignore") + digest


def _index_column(entry: str) -> tuple[str, str]:
    name, colon, order = (part.strip() for part in entry.partition(":"))
    if not name:
        raise SchemaError("columns: column name must not be empty")
    if colon and order.upper() not in ("ASC", "DESC"):
        raise SchemaError(f"columns: `{name}:{order}` only supports :ASC or :DESC order suffixes")
    return name, f" {order.upper()}" if colon else ""


def _index_options(options: str) -> tuple[bool, str, str]:
    """Return the uniqueness, name and condition of an index. Omitted strings are empty."""
    unique, name = False, ""
    rest = options.strip()
    while rest:
        if rest.startswith("where:"):
            condition = rest.removeprefix("where:").strip()
            if not condition:
                raise SchemaError("options: where clause must not be empty")
            _top_level(condition)
            return unique, name, condition
        token, *more = rest.split(None, 1)
        rest = more[0] if more else ""
        option, colon, value = token.partition(":")
        if not colon:
            raise SchemaError(f"options: invalid token `{token}`")
        if option == "unique":
            if value not in ("true", "false"):
                raise SchemaError(f"options: unique must be `true` or `false`, got `{value}`")
            unique = value == "true"
        elif option == "name":
            if not value:
                raise SchemaError("options: name must not be empty")
            name = value
        else:
            raise SchemaError(f"options: unsupported option `{option}`")
    return unique, name, ""
