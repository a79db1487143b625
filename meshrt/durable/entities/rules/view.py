"""Views: the row that an entity derives from its state, and the values that a row can hold.

A turn fails if either database could not store its row exactly, so both stores behave alike.
"""

from collections.abc import Callable, Sequence
from typing import Any, Final

from meshrt.durable.entities.pages.limits import MAX_PART
from meshrt.durable.entities.rules.row_changes import MAX_INDEXED_TEXT, text_size
from meshrt.durable.store.interface import Column, Key, ViewDefinition
from meshrt.values import NONE, Some
from meshrt.values.calendar.civil import DAY, days_from_civil, to_microseconds
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback

ViewRow = tuple[object, ...]
"""The values of the columns, without the key. See `View.row`."""

# SQLite compares timestamps as text, which needs years of four digits.
_MICROSECONDS: Final = range(
    days_from_civil(1, 1, 1) * DAY * 1000, days_from_civil(10_000, 1, 1) * DAY * 1000
)

# SQLite stores a Decimal as an integer or a float. These limits keep the conversion reversible.
_INTEGERS: Final = range(-(2**63), 2**63)
_MAX_SIGNIFICANT_DIGITS: Final = 15
"""The significant digits of a `Decimal` in a row, unless it is an integer of 64 bits.

Limit (views, digits): The turn fails. Round the result of a division.
"""

_MAX_DIGITS: Final = 300
"""All digits of a `Decimal` in a row.

Limit (views, digits): The turn fails.
"""


class View:
    """The view of an entity type.

    Args:
        function: `function(me, state)` returns a struct whose fields are the columns, or an Option
            of it. It must not modify the state.
        columns: The fields of each `Column`.
        inline: Whether `function` is so short that it can run without a process.

    `ViewDefinition` describes the other arguments.
    """

    def __init__(
        self,
        name: str,
        function: Callable[..., Any],
        *,
        key_type: str | None,
        columns: Sequence[tuple[str, str, bool] | tuple[str, str, bool, str]],
        indexes: tuple[tuple[str, ...], ...] = (),
        digest: str,
        inline: bool = False,
    ) -> None:
        typed = tuple(Column(*column) for column in columns)
        self.definition = ViewDefinition(name, key_type, typed, indexes, digest)
        self.function = function
        self.inline = inline
        self._conversions = [
            (position, column.is_nullable, _CONVERSIONS[column.type])
            for position, column in enumerate(typed)
            if column.is_nullable or column.type not in ("Int", "Bool")
        ]
        self._checks = [
            (position, f"column `{column.name}` of the view `{name}`", _CHECKS[column.type])
            for position, column in enumerate(typed)
            if column.type in _CHECKS
        ]
        self._key_description = f"key of a row of the view `{name}`"

    @preemptible_in_callback
    def row(self, me: Any, state: Any) -> ViewRow | None:
        """Return the row for a state, or None if it has none. Raises the function's exception.

        The values are None, int, float, bool, str and bytes. A Decimal becomes its text, and a
        DateTime becomes microseconds since 1970.
        """
        result = self.function(me, state)
        if result is NONE:
            return None
        if result.__class__ is Some:
            result = result._0
        values = list(result.mesh_parts(result))
        for position, is_nullable, convert in self._conversions:
            value = values[position]
            if not is_nullable:
                values[position] = convert(value)
            else:
                values[position] = None if value is NONE else convert(value._0)
        return tuple(values)

    def check(self, key: Key, row: ViewRow) -> int:
        """Return the bytes of the row's variable-length values. Raises `Panic` if it is invalid."""
        key_size = text_size(key, self._key_description) if isinstance(key, str) else 0
        total = 0
        for position, description, check in self._checks:
            if (value := row[position]) is not None:
                total += check(value, description)
        if total + key_size > MAX_INDEXED_TEXT:
            self._check_sizes(row, total, key_size)
        return total

    def _check_sizes(self, row: ViewRow, total: int, key_size: int) -> None:
        name, _, columns, indexes, _ = self.definition
        if total > MAX_PART:
            raise Panic(
                f"the row of the view `{name}` has {total} bytes, but the limit is {MAX_PART}"
            )
        sizes = {
            columns[position].name: check(row[position], description)
            for position, description, check in self._checks
            if row[position] is not None
        }
        sizes["key"] = key_size
        for index in indexes:
            if (size := sum(sizes.get(column, 0) for column in index)) > MAX_INDEXED_TEXT:
                raise Panic(
                    f"the values for `@index({', '.join(index)})` of the view `{name}` have {size} "
                    f"bytes, but the limit is {MAX_INDEXED_TEXT}"
                )


def _check_float(value: float, description: str) -> int:
    if value != value:
        raise Panic(f"the {description} must not be NaN")
    return 0


def _check_decimal(text: str, description: str) -> int:
    if len(text) <= _MAX_SIGNIFICANT_DIGITS:
        return len(text)
    integer_part, _, fraction = text.partition(".")
    digits = integer_part.removeprefix("-") + fraction
    if len(digits) > _MAX_DIGITS:
        raise Panic(f"the {description} has {len(digits)} digits, but the limit is {_MAX_DIGITS}")
    is_integer = not fraction.strip("0") and int(integer_part) in _INTEGERS
    if not is_integer and len(digits.strip("0")) > _MAX_SIGNIFICANT_DIGITS:
        raise Panic(
            f"the {description} is {text}, but a Decimal column holds {_MAX_SIGNIFICANT_DIGITS} "
            "significant digits. Round it, or convert it to a String"
        )
    return len(text)


def _check_datetime(microseconds: int, description: str) -> int:
    if microseconds not in _MICROSECONDS:
        raise Panic(f"the {description} must lie in the years 1 to 9999")
    return 0


_CONVERSIONS: Final[dict[str, Callable[[Any], Any]]] = {
    "Int": int,
    "Bool": bool,
    # SQLite drops the sign of a negative zero.
    "Float": lambda value: value + 0.0,
    # A String that a query has returned may be a subclass that the drivers treat as NULL.
    "String": str,
    "Bytes": bytes,
    "Decimal": str,
    "DateTime": to_microseconds,
}

# Each function raises `Panic` for an invalid value, and returns the size of a variable-length one.
_CHECKS: Final[dict[str, Callable[[Any, str], int]]] = {
    "Float": _check_float,
    "String": text_size,
    "Bytes": lambda value, _description: len(value),
    "Decimal": _check_decimal,
    "DateTime": _check_datetime,
}
