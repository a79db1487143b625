"""Composable SQL fragments with bound parameters.

A fragment (`Text`) is a tuple of literal strings, parameters and dialect-specific alternatives.
Placeholders are numbered only in `render`, so fragments can be concatenated and nested freely.
"""

import re
from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Any, Final, NamedTuple

from meshrt.sql.parameters import list_parameter, type_of
from meshrt.values import Panic
from meshrt.values.sql_strings import NULL, Typed
lazy from meshrt.sql.database import Dialect


class BoundParameters(NamedTuple):
    """SQL with bound parameters.

    An integer in `template` is a placeholder for the parameter at that index, and may be repeated.
    """

    template: tuple[str | int, ...]
    parameters: tuple[str, ...]


class ByDialect(NamedTuple):
    """A fragment that differs between PostgreSQL and SQLite."""

    postgresql: Text
    sqlite: Text


class Membership(NamedTuple):
    """The condition `column IN (values)`, or `NOT IN`. `column` is quoted, `values` not empty."""

    column: str
    values: tuple[str, ...]
    is_negated: bool = False

    def text(self, room: int) -> Text:
        """Return the SQL, with a list parameter for each type if the values exceed `room`."""
        negation = "NOT " if self.is_negated else ""
        if len(self.values) <= room:
            return (f"{self.column} {negation}IN (", *join(", ", map(parameter, self.values)), ")")
        by_type: dict[str, list[str]] = {}
        for value in self.values:
            by_type.setdefault(type_of(value), []).append(value)
        return (f"{negation}(", *join(" OR ", map(self._search, by_type.values())), ")")

    def _search(self, values: list[str]) -> Text:
        column, listed = self.column, parameter(list_parameter(values))
        item = "unhex(value)" if type_of(values[0]) == "Bytes" else "value"
        # COALESCE converts the array to the common type of the column and the values, as IN does.
        # The planner then removes it.
        postgresql = (f"{column} = ANY(COALESCE(", *listed, f", ARRAY[{column}, NULL]))")
        sqlite = (f"{column} IN (SELECT {item} FROM json_each(", *listed, "))")
        return (ByDialect(postgresql, sqlite),)


Text = tuple[str | BoundParameters | ByDialect | Membership, ...]

MAX_LISTED: Final = 10_000
"""The values of `Query.where_in`, `Query.where_not_in` and `Repo.preload` that one statement passes
as separate parameters.

Limit (databases, parameters): The statement passes them as one list. That fails for a PostgreSQL
column that is itself an array.

This applies to each `Membership`. A statement can have 65,535 parameters in PostgreSQL and 32,766
in SQLite, which may need two for a value (`meshrt.sql.sqlite.parameter_types`).
"""

EVERYTHING: Final[Text] = ("*",)

LONGEST_NAME: Final = 63
"""The length of the name of a PostgreSQL table, column, index or channel.

Limit (databases, bytes): PostgreSQL silently truncates the name, and `Pg.listen` returns `Err`. The
default name of an index is shortened with a hash.
"""


def identifier(name: str) -> str:
    """Quote and escape an identifier."""
    return '"' + name.replace('"', '""') + '"'


@lru_cache(1_000)
def quote_table_name(name: str) -> str:
    """Quote a table name, which may be qualified as `schema.table`."""
    return ".".join(map(identifier, name.split(".")))


def identifiers(names: Iterable[str]) -> str:
    """Return a comma-separated list of quoted identifiers."""
    return ", ".join(map(identifier, names))


def parameter(value: str) -> Text:
    """Return a fragment that binds `value` as a parameter."""
    # The constructor of a named tuple takes three times as long.
    return (tuple.__new__(BoundParameters, ((0,), (value,))),)


def join(separator: str, texts: Iterable[Text]) -> Text:
    """Concatenate fragments with `separator` between them."""
    pieces: list[str | BoundParameters | ByDialect | Membership] = []
    for text in texts:
        if pieces:
            pieces.append(separator)
        pieces += text
    return tuple(pieces)


# Literals, quoted identifiers, words and comments are matched so that they can be skipped.
TOKEN = re.compile(
    r"""[eE]'(?:[^'\\]|\\.|'')*' | '(?:[^']|'')*' | "(?:[^"]|"")*" | `[^`]*`
      | (?P<word>[^\W\d][\w$]*) | \$(?P<tag>(?:[^\W\d]\w*)?)\$ .*? \$(?P=tag)\$
      | --[^\n]*\n | (?P<last_comment>--.*) | /\*.*?\*/ | (?P<open_comment>/\*)
      | (?P<open_quote>['"]) | [()]
      | (?P<mark>\?\?) | [$?](?P<number>[1-9][0-9]{0,8}) | (?P<next>\?)""",
    re.VERBOSE | re.DOTALL,
)
"""A quoted text, word, comment, parenthesis or placeholder of raw SQL."""


def self_contained(sql: str) -> str:
    """Return raw SQL that cannot affect the SQL around it, by terminating a trailing `--` comment.

    Panics if a `/*` comment, a quote or a parenthesis has no partner.
    """
    return sql + "\n" if any(token["last_comment"] for token in _outer_tokens(sql)) else sql


def outer_words(sql: str) -> list[str]:
    """Return the words of raw SQL that are outside of all parentheses, in lower case."""
    return [token["word"].lower() for token in _outer_tokens(sql) if token["word"]]


def _outer_tokens(sql: str) -> list[re.Match[str]]:
    tokens, depth = [], 0
    for token in TOKEN.finditer(sql):
        if token["open_comment"] or token["open_quote"]:
            kind = "comment" if token["open_comment"] else "quote"
            raise Panic(f"Query: a {kind} is not closed in `{sql}`")
        if token[0] == "(":
            depth += 1
        elif token[0] == ")":
            depth -= 1
        if depth < 0:
            break
        if depth == 0:
            tokens.append(token)
    if depth:
        raise Panic(f"Query: the parentheses are not balanced in `{sql}`")
    return tokens


def raw(sql: str, parameters: Sequence[str]) -> Text:
    """Convert raw SQL with its own placeholders to a fragment.

    `?` is the next parameter, `$2` is the second, and `??` is a literal question mark. Panics if
    the number of parameters does not match the placeholders.
    """
    text = self_contained(sql)
    template: list[str | int] = []
    done = count = 0
    for token in TOKEN.finditer(text):
        if token.lastgroup not in ("mark", "next", "number"):
            continue
        template.append(text[done : token.start()])
        done = token.end()
        if token["mark"]:
            template.append("?")
        elif token["next"]:
            template.append(count)
            count += 1
        else:
            template.append(int(token["number"]) - 1)
    template.append(text[done:])
    taken = max((part + 1 for part in template if isinstance(part, int)), default=0)
    if taken != len(parameters):
        raise Panic(f"Query: `{sql}` takes {taken} parameters, but has {len(parameters)}")
    return (BoundParameters(tuple(template), tuple(parameters)),)


def render(text: Text, dialect: Dialect = "postgresql") -> tuple[str, list[str]]:
    """Return the SQL with numbered placeholders, and the parameters in order."""
    parameters: list[str] = []
    return _sql_of(text, dialect == "sqlite", parameters), parameters


def _sql_of(text: Text, sqlite: bool, parameters: list[str]) -> str:
    parts: list[str] = []
    for piece in text:
        if isinstance(piece, str):
            parts.append(piece)
        elif isinstance(piece, BoundParameters):
            # SQLite treats `$1` as a named parameter. Its syntax for the first parameter is `?1`.
            mark, first = "?" if sqlite else "$", len(parameters) + 1
            for part in piece.template:
                parts.append(part if isinstance(part, str) else f"{mark}{first + part}")
            parameters += piece.parameters
        elif isinstance(piece, ByDialect):
            parts.append(_sql_of(piece.sqlite if sqlite else piece.postgresql, sqlite, parameters))
        else:
            parts.append(_sql_of(piece.text(MAX_LISTED - len(parameters)), sqlite, parameters))
    return "".join(parts)


def _format_value(value: str) -> str:
    if isinstance(value, Typed) and value.type_name != "DateTime":
        return str(value)
    return "NULL" if value is NULL else f'"{value}"'


class SqlValue:
    """The base class of Mesh values that represent SQL.

    Two values are equal if their fragments are equal. The display string is the SQL, followed by
    the parameters as a comment.
    """

    __slots__ = ()

    def text(self) -> Text:
        raise NotImplementedError

    def __eq__(self, other: object) -> bool:
        return other.__class__ is self.__class__ and self.text() == other.text()

    def __hash__(self) -> int:
        return hash(self.text())

    def mesh_hashed_parts(self) -> tuple[str]:
        return (render(self.text())[0],)

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        sql, parameters = render(self.text())
        return {"sql": sql, "parameters": tuple(parameters)}

    def mesh_display(self) -> str:
        sql, parameters = render(self.text())
        return f"{sql} -- [{', '.join(map(_format_value, parameters))}]" if parameters else sql
