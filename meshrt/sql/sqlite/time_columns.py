"""The timestamp columns of a SQLite database, and the form of the text that each one holds."""

from __future__ import annotations

import re
from typing import Final

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.column_search import Column, ColumnSearch

Form = str
"""The text of a timestamp with a zero for each digit before the offset, `NUMBER` or `UNKNOWN`."""

NATIVE: Final = "0000-00-00 00:00:00"
ISO: Final = "0000-00-00T00:00:00.000Z"
NUMBER: Final = "0"
UNKNOWN: Final = ""

HAS_MICROSECONDS: Final = "length({}) > 24"
MICROSECOND_INDEX: Final = "{}_{}_microseconds"
"""The condition of the partial index on a DateTime of an entity's view, and the index's name."""

_TIMESTAMP: Final = re.compile(
    r"(\d{4}-\d\d-\d\d(?:[T ]\d\d(?::[0-5]\d){1,2}(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d|)"
)
_ZEROS: Final = str.maketrans("123456789", "0" * 9)
_CALL: Final = re.compile(
    r"(?i)current_timestamp$|datetime\s*\(|strftime\s*\(\s*'(?:%Y-%m-%d|%F)(?:(T)| )%(?:H:%M|T)"
)


def form_of(value: object) -> Form:
    """Return the form of a stored value or a parameter."""
    if isinstance(value, str) and (match := _TIMESTAMP.fullmatch(value)):
        return match[1].translate(_ZEROS) + match[2]
    return NUMBER if isinstance(value, int | float) else UNKNOWN


def form_of_call(sql: str) -> Form:
    """Return the form of `CURRENT_TIMESTAMP` or the call of a date function, or else `UNKNOWN`."""
    match = _CALL.match(sql)
    return UNKNOWN if match is None else ISO if match[1] else NATIVE


def separator_of(form: Form) -> str:
    """Return the `T` or the space between the date and the time, or "" if there is none."""
    return form[10:11]


def layout_of(form: Form) -> str:
    """Return the part of a form that two timestamps must share to sort correctly as text."""
    # Without a suffix, a text is a prefix of those with more decimals. But `Z` follows all digits.
    return form[10:] if form[11:].strip("0:.") else separator_of(form)


def has_other_layout(value: str, form: Form) -> str:
    """Return the SQL condition that `value` is longer than a date, and has another layout."""
    layout = layout_of(form)
    if len(layout) == 1:
        return f"rtrim(substr({value}, 11), '0123456789:.') NOT IN ('', '{layout}')"
    suffix = layout[1:].lstrip("0:.")
    pattern = layout.removesuffix(suffix).replace("0", "?") + suffix
    return f"nullif(substr({value}, 11), '') NOT GLOB '{pattern}'"


def column_form(search: ColumnSearch, column: Column) -> Form:
    """Return the form of a column's first timestamp or number, or `UNKNOWN` if it is empty."""
    if column.is_in_store:
        return ISO
    is_time = "v NOTNULL AND (v GLOB '????-??-???*' OR v < '')"
    # Numbers come first, so this finds any number that a search of the index would skip.
    start = f"WHERE {identifier(column.name)} NOTNULL ORDER BY 1 LIMIT 1"
    first = search.first(column, is_time, start) if column.leads_index else None
    return form_of(search.find(column, is_time) if first is None else first)


def is_irregular(search: ColumnSearch, column: Column, form: Form, *, expires: bool) -> bool:
    """Return whether a column with this form has a second layout. See `ColumnSearch.find`."""
    if column.is_in_store:
        return search.first(column, HAS_MICROSECONDS.format("v")) is not None
    return search.find(column, has_other_layout("v", form), expires=expires) is not None
