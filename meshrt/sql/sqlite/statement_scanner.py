"""A lexical scanner that classifies and rewrites SQLite statements before they run.

Python's `sqlite3` rejects strings with several statements, and its versions differ in how they bind
named parameters. The scanner therefore extracts the first statement and rewrites named placeholders
to the numbered form `?1`.

SQLite treats an unknown double-quoted identifier as a string, so a misspelled column can make a
condition true for all rows. In strict mode, identifiers are rewritten with backquotes, which never
denote strings.
"""

import re
import sqlite3
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

# Longer statements are not cached, because generated SQL tends to be large and rarely repeated.
MAX_CACHED_LENGTH: Final = 5_000

# A literal with a doubled quote is scanned as two adjacent literals. Double-quoted identifiers are
# scanned whole, because they may be rewritten. A call, such as `replace(`, is not a keyword.
_TOKEN: Final = re.compile(
    r"""
    '[^']*'? | `[^`]*`? | \[[^\]]*\]?
    | (?P<name> "(?>[^"]++|"")*+"?)
    | (?P<comment> --[^\n]* | /\*.*?(?:\*/|\Z) | \s+)
    | (?P<placeholder> \?\d* | [:@$][\w$]+)
    | (?P<call> [^\W\d][\w$]* (?=\s*\())
    | (?P<word> [\w$]+)
    | (?P<end> ;)
    | .
    """,
    re.DOTALL | re.VERBOSE,
)

# A primary key with one of PostgreSQL's auto-incrementing column types.
_SERIAL: Final = re.compile(
    r"(?:big|small)?serial\s+primary\s+key\b(?=(\s+(?:autoincrement|asc|desc|on)\b)?)",
    re.IGNORECASE,
)

# The keywords that distinguish a write from a query after WITH.
_CHANGES: Final = frozenset(("insert", "update", "delete", "replace"))


@dataclass(slots=True)
class Statement:
    """A statement that is ready for `sqlite3`.

    Attributes:
        keyword: The first word, in lower case.
        parameters: The number of parameters.
        selects: Whether it is a read-only query.
        uses_rows: Whether it is a query, or inserts, updates or deletes rows.
        is_single: Whether it was the only statement in the input.
    """

    text: str
    keyword: str
    parameters: int
    selects: bool
    uses_rows: bool
    is_single: bool


def statement(sql: str, strict: bool = False) -> Statement:
    """Scan the first statement of `sql`. If `strict`, double quotes always denote identifiers."""
    return _read(sql, strict) if len(sql) > MAX_CACHED_LENGTH else _read_cached(sql, strict)


def _read(sql: str, strict: bool) -> Statement:
    pieces: list[str] = []
    numbers: dict[str, int] = {}
    highest = 0
    first = ""
    changes = False
    before = ""
    serial: re.Match[str] | None = None
    tokens = _TOKEN.finditer(sql)
    for token in tokens:
        kind = token.lastgroup
        text = token.group()
        if kind == "end":
            if not first:
                continue
            if _complete(first, sql[: token.end()]):
                break
        elif kind == "placeholder":
            number = _number(text, highest, numbers)
            highest = max(highest, number)
            if text[0] != "?":
                text = f"?{number}"
        elif kind == "name":
            if strict:
                text = _name(text)
        elif kind == "word":
            if strict and before not in "(," and (key := _SERIAL.match(sql, token.start())):
                serial = key
                # In SQLite, an INTEGER PRIMARY KEY is assigned automatically.
                text = "INTEGER"
            elif serial is not None and token.end() == serial.end() and not serial[1]:
                # Without this, SQLite could reuse the ID of a deleted row.
                text += " AUTOINCREMENT"
            changes = changes or text.lower() in _CHANGES
        if kind != "comment":
            before = text
        if kind != "comment" and not first:
            first = text.lower()
        pieces.append(text)
    selects = first in ("select", "with") and not changes
    uses_rows = first in ("select", "with") or first in _CHANGES
    is_single = all(token.lastgroup in ("comment", "end") for token in tokens)
    return Statement("".join(pieces), first, highest, selects, uses_rows, is_single)


_read_cached: Final = lru_cache(500)(_read)


def numbered_tokens(sql: str) -> list[str]:
    """Return the tokens of a statement, with placeholders as `?1`, and a space for each gap."""
    texts: list[str] = []
    numbers: dict[str, int] = {}
    highest = 0
    for token in _TOKEN.finditer(sql):
        text = token.group()
        if token.lastgroup == "placeholder":
            number = _number(text, highest, numbers)
            highest, text = max(highest, number), f"?{number}"
        texts.append(" " if token.lastgroup == "comment" else text)
    return texts


def tokens(sql: str) -> tuple[list[str], dict[int, list[int]]]:
    """Return the tokens of a statement, and the positions of each parameter by its number.

    Tokens are in lower case, names have no quotes, and every placeholder is `?`.
    """
    words: list[str] = []
    places: dict[int, list[int]] = {}
    for text in numbered_tokens(sql):
        if text[0] == "?":
            places.setdefault(int(text[1:]), []).append(len(words))
            words.append("?")
        elif text != " ":
            words.append((text[1:-1] if text[0] in '"`[' else text).lower())
    return words, places


def _name(quoted: str) -> str:
    """Requote a double-quoted identifier with backquotes, unless it is unterminated."""
    if quoted.count('"') % 2:
        return quoted
    name = quoted[1:-1].replace('""', '"')
    return "`" + name.replace("`", "``") + "`"


def _number(placeholder: str, highest: int, numbers: dict[str, int]) -> int:
    """Return the parameter number for a placeholder.

    `?` and the first use of a name take the next number. `$2` is the second, as in PostgreSQL.
    """
    digits = placeholder[1:]
    if placeholder == "?":
        return highest + 1
    if placeholder[0] in "?$" and digits.isascii() and digits.isdigit():
        return int(digits[:9])
    return numbers.setdefault(placeholder, highest + 1)


def _complete(first: str, text: str) -> bool:
    """Return whether the final semicolon of `text` ends the statement and is not inside a
    trigger.
    """
    return first != "create" or sqlite3.complete_statement(text)
