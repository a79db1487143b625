"""SQL text that knows its parameters, and gets its placeholders when it is written out.

A text is a tuple of pieces: plain strings, parameters, and what the dialects write differently. So
texts are joined and put into one another as they are; only `render` counts parameters.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING, Final, NamedTuple

from meshrt.values import Panic, inspect
from meshrt.values.sql_strings import NULL

if TYPE_CHECKING:
    from meshrt.sql.database import Dialect


class BoundParameters(NamedTuple):
    """Parameters, and the text around them. A number in `template` stands for the placeholder of
    the parameter with that index, and may occur again."""

    template: tuple[str | int, ...]
    parameters: tuple[str, ...]


class ByDialect(NamedTuple):
    """What SQLite writes in another way."""

    postgresql: Text
    sqlite: Text


Text = tuple[str | BoundParameters | ByDialect, ...]

EVERYTHING: Final[Text] = ("*",)

LONGEST_NAME: Final = 63
"""The bytes of a name that PostgreSQL keeps. It drops the rest without an error."""


def identifier(name: str) -> str:
    """A name in double quotes, whatever is in it."""
    return '"' + name.replace('"', '""') + '"'


def qualified(name: str) -> str:
    """The name of a table, which may follow that of its schema and a dot."""
    return ".".join(map(identifier, name.split(".")))


def identifiers(names: Iterable[str]) -> str:
    """Names in double quotes with commas between them."""
    return ", ".join(map(identifier, names))


def parameter(value: str) -> Text:
    """A placeholder for a value."""
    return (BoundParameters((0,), (value,)),)


def join(separator: str, texts: Iterable[Text]) -> Text:
    """The texts, one after the other, with a separator between them."""
    pieces: list[str | BoundParameters | ByDialect] = []
    for text in texts:
        if pieces:
            pieces.append(separator)
        pieces += text
    return tuple(pieces)


# Literals, quoted names, words and comments are left alone.
_TOKEN = re.compile(
    r"""[eE]'(?:[^'\\]|\\.|'')*' | '(?:[^']|'')*' | "(?:[^"]|"")*" | [^\W\d][\w$]*
      | \$(?P<tag>(?:[^\W\d]\w*)?)\$ .*? \$(?P=tag)\$
      | --[^\n]*\n | (?P<last_comment>--.*) | /\*.*?\*/ | (?P<open_comment>/\*)
      | (?P<mark>\?\?) | (?P<next>\?) | \$(?P<number>[1-9][0-9]{0,8})""",
    re.VERBOSE | re.DOTALL,
)


def closed(sql: str) -> str:
    """SQL of the program, such that a comment in it does not reach what is written behind it."""
    if "--" in sql or "/*" in sql:
        for found in _TOKEN.finditer(sql):
            if found.lastgroup == "open_comment":
                # SQLite would take all the rest for it.
                raise Panic(f"Query: a comment is not closed in `{sql}`")
            if found.lastgroup == "last_comment":
                return sql + "\n"
    return sql


def raw(sql: str, parameters: Sequence[str]) -> Text:
    """SQL of the program with placeholders of its own: each `?` is the next parameter, `$2` the
    second one; `??` is a question mark. A panic unless it has as many parameters as it takes."""
    text = closed(sql)
    template: list[str | int] = []
    done = count = 0
    for found in _TOKEN.finditer(text):
        if found.lastgroup not in ("mark", "next", "number"):
            continue
        template.append(text[done : found.start()])
        done = found.end()
        if found["mark"]:
            template.append("?")
        elif found["next"]:
            template.append(count)
            count += 1
        else:
            template.append(int(found["number"]) - 1)
    template.append(text[done:])
    taken = max((part + 1 for part in template if isinstance(part, int)), default=0)
    if taken != len(parameters):
        raise Panic(f"Query: `{sql}` takes {taken} parameters, but has {len(parameters)}")
    return (BoundParameters(tuple(template), tuple(parameters)),)


def render(text: Text, dialect: Dialect = "postgresql") -> tuple[str, list[str]]:
    """The statement with numbered placeholders, and its parameters in their order."""
    written: list[str] = []
    parameters: list[str] = []
    _write(text, dialect == "sqlite", written.append, parameters)
    return "".join(written), parameters


def _write(text: Text, sqlite: bool, write: Callable[[str], None], parameters: list[str]) -> None:
    for piece in text:
        if isinstance(piece, str):
            write(piece)
        elif isinstance(piece, BoundParameters):
            # In SQLite `$1` is a name like any other, and `?1` the first parameter.
            mark, first = "?" if sqlite else "$", len(parameters) + 1
            for part in piece.template:
                write(part if isinstance(part, str) else f"{mark}{first + part}")
            parameters += piece.parameters
        else:
            _write(piece.sqlite if sqlite else piece.postgresql, sqlite, write, parameters)


def _shown(value: str) -> str:
    return "NULL" if value is NULL else inspect(value)


class SqlValue:
    """A value of the program that is a piece of SQL. Two are equal if the same is written for
    them; the text form ends with the parameters, as a comment."""

    __slots__ = ()

    def text(self) -> Text:
        raise NotImplementedError

    def __eq__(self, other: object) -> bool:
        return other.__class__ is self.__class__ and self.text() == other.text()

    def __hash__(self) -> int:
        return hash(self.text())

    def mesh_display(self) -> str:
        sql, parameters = render(self.text())
        return f"{sql} -- [{', '.join(map(_shown, parameters))}]" if parameters else sql
