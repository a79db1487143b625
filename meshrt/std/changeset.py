"""`Changeset`: validation of input before it is written to a database table.

Each validation returns the changeset with any new errors. Only the first error of each field is
recorded.
"""

from meshrt.library.functions import mesh
from meshrt.sql import changeset
from meshrt.sql.changeset import Changeset
from meshrt.values.number import parse_int
lazy from meshrt.values import Atom, List, Map

# The argument that disables a bound.
_NONE = -1


@mesh("Changeset.cast", "(Map<String, String>, Map<String, String>, List<Atom>) -> Changeset")
def cast(data: Map, params: Map, allowed: List) -> Changeset:
    """Create a changeset from the fields of `params` that are listed in `allowed`.

    `data` holds the current values of the row, and is an empty map for a new row.

    Example: Changeset.cast(%{}, %{"age" => "3", "admin" => "1"}, [:age]) |> Changeset.changes()
             # => %{"age" => "3"}
    """
    return changeset.cast(data, params, (field.name for field in allowed), ())


@mesh(
    "Changeset.cast_with_types",
    "(Map<String, String>, Map<String, String>, List<Atom>, List<String>) -> Changeset",
)
def cast_with_types(data: Map, params: Map, allowed: List, types: List) -> Changeset:
    """Create a changeset like `Changeset.cast`, and check the types of the values.

    Each entry of `types` is `field:SQLTYPE`, as in a struct's `__column_types__()`. An input of the
    wrong type gets the error `is invalid`. An empty input for an optional field becomes NULL,
    except that a `String?` stays `""`; pass `Sql.null()` to clear it. A time becomes the value of
    `Sql.from_datetime`, and is in UTC if it has no offset. `__field_types__()` reports every type
    but Int, Float and Bool as TEXT, which is neither checked nor converted.

    Example: let changes = Changeset.cast_with_types(%{}, %{"n" => " 07 "}, [:n], ["n:BIGINT"])
             Changeset.get_change(changes, :n)  # => "7"
    """
    return changeset.cast(data, params, (field.name for field in allowed), types)


# ---------------------------------------------------------------- validations


@mesh("Changeset.validate_required", "(Changeset, List<Atom>) -> Changeset")
def validate_required(changes: Changeset, fields: List) -> Changeset:
    """Require a non-empty value, new or existing, in each of the fields.

    The error is `can't be blank`.

    Example: Changeset.validate_required(changes, [:email]) |> Changeset.get_error(:email)
             # => "can't be blank"
    """
    for field in fields:
        name = field.name
        if not changes.changes.get(name, changes.data.get(name, "")):
            changes = changes.with_error(name, "can't be blank")
    return changes


@mesh("Changeset.validate_length", "(Changeset, Atom, Int, Int) -> Changeset")
def validate_length(changes: Changeset, field: Atom, min: int, max: int) -> Changeset:
    """Require the new value of a field to have from `min` to `max` characters.

    Pass -1 to disable a bound.

    Example: Changeset.validate_length(changes, :name, 5, -1) |> Changeset.get_error(:name)
             # => "should be at least 5 character(s)"
    """
    value = changes.new_value(field.name)
    if value is None:
        return changes
    if min != _NONE and len(value) < min:
        return changes.with_error(field.name, f"should be at least {min} character(s)")
    if max != _NONE and len(value) > max:
        return changes.with_error(field.name, f"should be at most {max} character(s)")
    return changes


@mesh("Changeset.validate_format", "(Changeset, Atom, String) -> Changeset")
def validate_format(changes: Changeset, field: Atom, part: str) -> Changeset:
    """Require the new value of a field to contain the substring `part`.

    The error is `has invalid format`.

    Example: Changeset.validate_format(changes, :name, " ") |> Changeset.get_error(:name)
             # => "has invalid format"
    """
    value = changes.new_value(field.name)
    if value is None or part in value:
        return changes
    return changes.with_error(field.name, "has invalid format")


@mesh("Changeset.validate_inclusion", "(Changeset, Atom, List<String>) -> Changeset")
def validate_inclusion(changes: Changeset, field: Atom, values: List) -> Changeset:
    """Require the new value of a field to be in `values`. The error is `is invalid`.

    Example: Changeset.validate_inclusion(changes, :name, ["Bob"]) |> Changeset.get_error(:name)
             # => "is invalid"
    """
    value = changes.new_value(field.name)
    if value is None or value in values:
        return changes
    return changes.with_error(field.name, "is invalid")


@mesh("Changeset.validate_number", "(Changeset, Atom, Int, Int, Int, Int) -> Changeset")
def validate_number(
    changes: Changeset, field: Atom, gt: int, lt: int, gte: int, lte: int
) -> Changeset:
    """Require the new value of a field to be an integer within bounds.

    It must be greater than `gt`, less than `lt`, at least `gte` and at most `lte`. Pass -1 to
    disable a bound.

    Example: Changeset.validate_number(changes, :age, 17, -1, -1, -1) |> Changeset.get_error(:age)
             # => "must be greater than 17"
    """
    value = changes.new_value(field.name)
    if value is None:
        return changes
    number = parse_int(value)
    if number is None:
        return changes.with_error(field.name, "is not a number")
    for bound, is_met, words in (
        (gt, number > gt, "greater than"),
        (lt, number < lt, "less than"),
        (gte, number >= gte, "greater than or equal to"),
        (lte, number <= lte, "less than or equal to"),
    ):
        if bound != _NONE and not is_met:
            return changes.with_error(field.name, f"must be {words} {bound}")
    return changes


# ---------------------------------------------------------------- accessors


@mesh("Changeset.valid", "(Changeset) -> Bool")
def valid(changes: Changeset) -> bool:
    """Return whether the changeset has no errors.

    Example: Changeset.validate_required(changes, [:name]) |> Changeset.valid()  # => true
    """
    return not changes.errors


@mesh("Changeset.errors", "(Changeset) -> Map<String, String>")
def errors(changes: Changeset) -> Map:
    """Return the error message of each invalid field, in the order of detection.

    Example: Changeset.validate_required(changes, [:email]) |> Changeset.errors()
             # => %{"email" => "can't be blank"}
    """
    return changes.errors


@mesh("Changeset.changes", "(Changeset) -> Map<String, String>")
def changes(changes: Changeset) -> Map:
    """Return the new values, by field name.

    Example: Changeset.changes(changes)  # => %{"name" => "Ada", "age" => "12"}
    """
    return changes.changes


@mesh("Changeset.get_error", "(Changeset, Atom) -> String")
def get_error(changes: Changeset, field: Atom) -> str:
    """Return the error message of a field, or `""` if the field is valid.

    Example: Changeset.get_error(changes, :name)  # => ""
    """
    error: str = changes.errors.get(field.name, "")
    return error


@mesh("Changeset.get_change", "(Changeset, Atom) -> String")
def get_change(changes: Changeset, field: Atom) -> str:
    """Return the new value of a field, or `""` if the field has no change.

    Example: Changeset.get_change(changes, :name)  # => "Ada"
    """
    change: str = changes.changes.get(field.name, "")
    return change
