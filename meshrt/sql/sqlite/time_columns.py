"""The timestamp columns of a SQLite database, and the form of the text that each one holds."""

from __future__ import annotations

import re
from enum import IntEnum
from typing import Final

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.column_search import Column, ColumnSearch

Form = str
"""The text of a timestamp with a zero for each digit before the offset, `NUMBER` or `UNKNOWN`."""

NATIVE: Final = "0000-00-00 00:00:00"
ISO: Final = "0000-00-00T00:00:00.000Z"
DATETIME_FORMS: Final = (ISO, "0000-00-00T00:00:00.000000Z")
NUMBER: Final = "0"
UNKNOWN: Final = ""

HAS_MICROSECONDS: Final = "length({}) > 24"
MICROSECOND_INDEX: Final = "{}_{}_microseconds"
"""The condition of the partial index on a DateTime of an entity's view, and the index's name."""

_TIMESTAMP: Final = re.compile(
    r"(\d{4}-\d\d-\d\d(?:[T ]\d\d(?::[0-5]\d){1,2}(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d|)"
)
_ZEROS: Final = str.maketrans("123456789", "0" * 9)
_CALL: Final = re.compile(r"(?i)current_timestamp$|datetime\s*\(|strftime\s*\(\s*'([^']*)'")
_FIELDS: Final = {"F": "0000-00-00", "T": "00:00:00", "Y": "0000", "f": "00.000"}


class Variety(IntEnum):
    """The extent to which the strings in a column differ."""

    REGULAR = 0
    """They have one *layout* (`layout_of`), and so sort by time."""
    DATETIMES = 1
    """They are those of DateTimes, with three or six decimals. Equal times have equal strings."""
    ANY = 2

    def can_compare(self, *, is_ordering: bool) -> bool:
        """Return whether the strings have the order, or else the equality, of their times."""
        return self <= (Variety.REGULAR if is_ordering else Variety.DATETIMES)


def form_of(value: object) -> Form:
    """Return the form of a stored value or a parameter."""
    if isinstance(value, str) and (match := _TIMESTAMP.fullmatch(value)):
        return match[1].translate(_ZEROS) + match[2]
    return NUMBER if isinstance(value, int | float) else UNKNOWN


def form_of_call(sql: str) -> Form:
    """Return the form of `CURRENT_TIMESTAMP` or the call of a date function, or else `UNKNOWN`."""
    match = _CALL.match(sql)
    if match is None or match[1] is None:
        return NATIVE if match else UNKNOWN
    form = form_of(re.sub("%(.)", lambda field: _FIELDS.get(field[1], "00"), match[1]))
    return form if separator_of(form) else UNKNOWN


def separator_of(form: Form) -> str:
    """Return the `T` or the space between the date and the time, or "" if there is none."""
    return form[10:11]


def layout_of(form: Form) -> str:
    """Return the part of a form that two timestamps must share to sort correctly as text."""
    # Further decimals sort after the sign of an offset and the end of the text, but before `Z`.
    return form[10:] if form.endswith("Z") else separator_of(form) + form[11:].lstrip("0:.")


def exceeds(value: str, form: Form, variety: Variety) -> str:
    """Return the SQL condition that `value` increases the variety of a column with this form."""
    layout, time = layout_of(form), f"nullif(substr({value}, 11), '')"
    if variety:
        has_three = f"{time} GLOB 'T??:??:??.???Z'"
        return f"NOT ({has_three} OR {time} GLOB 'T??:??:??.??????Z' AND {time} NOT GLOB '*000Z')"
    if len(layout) == 1:
        return f"rtrim({time}, '0123456789:.') <> '{layout}'"
    pattern = layout.replace("0", "?") if form.endswith("Z") else f"{layout[0]}*{layout[1:]}"
    return f"{time} NOT GLOB '{pattern}'"


def column_form(search: ColumnSearch, column: Column) -> Form:
    """Return the form of a column's first timestamp or number, or `UNKNOWN` if it is empty."""
    if column.is_in_store:
        return ISO
    is_time = "v NOTNULL AND (v GLOB '????-??-???*' OR v < '')"
    # Numbers come first, so this finds any number that a search of the index would skip.
    start = f"WHERE {identifier(column.name)} NOTNULL ORDER BY 1 LIMIT 1"
    first = search.first(column, is_time, start) if column.leads_index else None
    return form_of(search.find(column, is_time) if first is None else first)


def variety_of(search: ColumnSearch, column: Column, form: Form, *, expires: bool) -> Variety:
    """Return the variety of a column with this form. See `ColumnSearch.find` for `expires`."""
    if column.is_in_store:
        return Variety(search.first(column, HAS_MICROSECONDS.format("v")) is not None)
    for variety in (Variety.REGULAR, Variety.DATETIMES)[: 1 + (form in DATETIME_FORMS)]:
        if search.find(column, exceeds("v", form, variety), expires=expires) is None:
            return variety
    return Variety.ANY
