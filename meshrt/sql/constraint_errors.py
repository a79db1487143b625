"""Translation of constraint violations to changeset errors."""

import re
from typing import Final

BASE: Final = "_base"
"""The field name for errors that concern the whole row."""

OTHER: Final = "database error"
"""The message for errors that no value in the row caused."""

_TAKEN, _MISSING, _BLANK = "has already been taken", "does not exist", "can't be blank"
_MESSAGES = {"23505": _TAKEN, "23503": _MISSING}
_SUFFIX = re.compile(r"(.+)_(?:key|fkey|pkey|check)", re.DOTALL)

_SQLITE = (
    (re.compile(r"UNIQUE constraint failed: (?!index )(.+)", re.DOTALL), _TAKEN),
    (re.compile(r"UNIQUE constraint failed: index ()", re.DOTALL), _TAKEN),
    (re.compile(r"NOT NULL constraint failed: (.+)", re.DOTALL), _BLANK),
    (re.compile(r"FOREIGN KEY constraint failed()"), _MISSING),
)


def constraint_violation(error: str, table: str) -> tuple[str, str]:
    """Return the field and the changeset message for an error from a statement on `table`."""
    if error.count("\t") >= 4:
        state, constraint, _, column, _ = error.split("\t", 4)
        if state == "23502":
            return column or BASE, _BLANK
        if state in _MESSAGES:
            return _field(constraint, table), _MESSAGES[state]
    for pattern, message in _SQLITE:
        if match := pattern.match(error):
            # Join the columns in the same way as PostgreSQL's default constraint names.
            columns = [name.rpartition(".")[2] for name in match[1].split(", ")]
            return "_".join(columns) or BASE, message
    return BASE, OTHER


def _field(constraint: str, table: str) -> str:
    """Return the column in a constraint name such as `TABLE_COLUMN_key`, or else `BASE`."""
    prefix = f"{table.rpartition('.')[2]}_"
    match = _SUFFIX.fullmatch(constraint.removeprefix(prefix))
    return match[1] if match and constraint.startswith(prefix) else BASE
