"""Validation of the names that the query builder writes without quotes.

Quotes would change their meaning: `"int"` is not a type, and `"LOWER"` is not a function. Each
function returns the SQL to write, and panics if the argument would allow SQL injection.
"""

import re
from typing import Final

from meshrt.values import Panic

_NAME: Final = r"[^\W\d][\w$]*"
_QUALIFIED: Final = rf"{_NAME}(?:\.{_NAME}){{0,2}}"
_MODIFIERS: Final = r"(?:\ ?\([\w\ ,-]+\))?"
_UNIT: Final = "(?:year|month|day|hour|minute|second)"

_ALIAS: Final = re.compile(rf'(?:as\ )?(?:{_NAME}|"(?:[^"]|"")+")', re.IGNORECASE)
_FUNCTION: Final = re.compile(_QUALIFIED)
# The multi-word types are those in the PostgreSQL documentation, chapter "Data Types".
_TYPE: Final = re.compile(
    rf"""(?: double\ precision | (?:character|char|bit)\ varying
           | interval\ {_UNIT}(?:\ to\ {_UNIT})? | {_QUALIFIED} )
         {_MODIFIERS} (?:\ with(?:out)?\ time\ zone)? (?:\ array)? (?:\ ?\[[0-9]*\])*""",
    re.IGNORECASE | re.VERBOSE,
)


def checked_alias(alias: str) -> str:
    """Validate the alias of a table, which may be in double quotes."""
    return _validate_name(_ALIAS, alias, "a table alias")


def checked_function(name: str) -> str:
    """Validate the name of a function, and remove double quotes from it."""
    return _validate_name(_FUNCTION, name.replace('"', ""), "the name of a function")


def checked_type(name: str) -> str:
    """Validate the name of a type, and remove double quotes from it."""
    return _validate_name(_TYPE, name.replace('"', ""), "the name of a type")


def _validate_name(pattern: re.Pattern[str], text: str, description: str) -> str:
    if pattern.fullmatch(text.strip()) is None:
        raise Panic(f"Query: `{text}` is not {description}")
    return text.strip()
