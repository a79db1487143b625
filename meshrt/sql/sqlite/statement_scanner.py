"""What has to be known of the text of a SQLite statement before it runs.

Python's `sqlite3` refuses texts of several statements, and versions of it differ in how they take
parameters that have names. So the text is cut behind its first statement, and every placeholder but
`?` and `?1` gets a number.

SQLite takes a name in double quotes that it does not know for a text: a misspelt column in a
condition then makes it true for all rows. Where names have to be names they are put in backquotes,
which it never takes for texts. (Python can switch that off since 3.12 only.)
"""

from __future__ import annotations

import re
import sqlite3
from functools import lru_cache
from typing import Final

# Texts longer than this are read each time: those that programs put together are many, and large.
_KEPT: Final = 5_000

# A doubled quote in a literal is read as two literals without anything between them, but for names
# in double quotes, which may have to be written anew.
_TOKEN: Final = re.compile(
    r"""
    '[^']*'? | `[^`]*`? | \[[^\]]*\]?
    | (?P<name> "(?:[^"]++|"")*+"?)
    | (?P<comment> --[^\n]* | /\*.*?(?:\*/|\Z) | \s+)
    | (?P<placeholder> \?\d* | [:@$][\w$]+)
    | (?P<call> [^\W\d][\w$]* (?=\s*\())
    | (?P<word> [\w$]+)
    | (?P<end> ;)
    | .
    """,
    re.DOTALL | re.VERBOSE,
)

# Words before a parenthesis that call nothing.
_NO_CALLS: Final = frozenset(
    (
        *(
            "all",
            "and",
            "as",
            "between",
            "by",
            "case",
            "cast",
            "distinct",
            "else",
            "except",
            "exists",
        ),
        *("from", "having", "in", "intersect", "join", "limit", "not", "offset", "on", "or"),
        *("select", "then", "union", "using", "values", "when", "where"),
    )
)

# Operators that are functions, and may take long for a single pair of texts.
_LONG: Final = frozenset(("like", "glob", "match", "regexp"))


# PostgreSQL's types of columns that number rows, as that of a key.
_SERIAL: Final = re.compile(
    r"(?:big|small)?serial\s+primary\s+key\b(?=(\s+(?:autoincrement|asc|desc|on)\b)?)",
    re.IGNORECASE,
)

# After WITH, what tells a change from a query.
_CHANGES: Final = frozenset(("insert", "update", "delete", "replace"))


class Statement:
    """A statement as `sqlite3` takes it. `parameters` is how many it has; `selects`, whether it is
    a query and nothing else; `calls`, whether there is a function in it; `alone`, whether no other
    statement followed it."""

    __slots__ = ("alone", "calls", "parameters", "selects", "text")

    def __init__(self, text: str, parameters: int, selects: bool, calls: bool, alone: bool) -> None:
        self.alone = alone
        self.text = text
        self.parameters = parameters
        self.selects = selects
        self.calls = calls


def statement(sql: str, strict: bool = False) -> Statement:
    """The first statement of a text. If `strict`, what is in double quotes is a name, never a
    text."""
    return _read(sql, strict) if len(sql) > _KEPT else _read_and_keep(sql, strict)


def _read(sql: str, strict: bool) -> Statement:
    pieces: list[str] = []
    numbers: dict[str, int] = {}
    highest = 0
    first = ""
    calls = "->" in sql
    changes = False
    begun = False
    before = ""
    serial: re.Match[str] | None = None
    tokens = _TOKEN.finditer(sql)
    for token in tokens:
        kind = token.lastgroup
        text = token.group()
        if kind == "end":
            if begun and _complete(first, sql[: token.end()]):
                break
        elif kind == "placeholder":
            number = _number(text, highest, numbers)
            highest = max(highest, number)
            if text[0] != "?":
                text = f"?{number}"
        elif kind == "name":
            if strict:
                text = _name(text)
        elif kind == "call":
            calls = calls or text.lower() not in _NO_CALLS
        elif kind == "word":
            if strict and before not in "(," and (key := _SERIAL.match(sql, token.start())):
                serial = key
                # The primary key of this type numbers the rows.
                text = "INTEGER"
            elif serial is not None and token.end() == serial.end() and not serial[1]:
                # Or the number of a row that was deleted would be given to the next one.
                text += " AUTOINCREMENT"
            calls = calls or text.lower() in _LONG
            changes = changes or text.lower() in _CHANGES
        if kind != "comment":
            before = text
        if kind != "comment" and kind != "end" and not begun:
            begun = True
            first = text.lower()
        pieces.append(text)
    selects = first in ("select", "with") and not changes
    alone = all(token.lastgroup in ("comment", "end") for token in tokens)
    return Statement("".join(pieces), highest, selects, calls, alone)


_read_and_keep: Final = lru_cache(500)(_read)


def tokens(sql: str) -> tuple[list[str], dict[int, list[int]]]:
    """Return the tokens of a statement, and the positions of each parameter by its number.

    Tokens are in lower case, names have no quotes, and every placeholder is `?`.
    """
    words: list[str] = []
    places: dict[int, list[int]] = {}
    numbers: dict[str, int] = {}
    highest = 0
    for token in _TOKEN.finditer(sql):
        text = token.group()
        if token.lastgroup == "placeholder":
            number = _number(text, highest, numbers)
            highest = max(highest, number)
            places.setdefault(number, []).append(len(words))
            words.append("?")
        elif token.lastgroup != "comment":
            words.append((text[1:-1] if text[0] in '"`[' else text).lower())
    return words, places


def _name(quoted: str) -> str:
    """A name in double quotes, in backquotes; unchanged if the last quote is missing."""
    if quoted.count('"') % 2:
        return quoted
    name = quoted[1:-1].replace('""', '"')
    return "`" + name.replace("`", "``") + "`"


def _number(placeholder: str, highest: int, numbers: dict[str, int]) -> int:
    """The number of the parameter that a placeholder stands for. `?` is the next, as is a name when
    it is new; `$2` is the second, as in PostgreSQL."""
    digits = placeholder[1:]
    if placeholder == "?":
        return highest + 1
    if placeholder[0] in "?$" and digits.isascii() and digits.isdigit():
        return int(digits[:9])
    return numbers.setdefault(placeholder, highest + 1)


def _complete(first: str, text: str) -> bool:
    """Whether the semicolon at the end of `text` ends the statement: in a trigger others do not."""
    return first != "create" or sqlite3.complete_statement(text)
