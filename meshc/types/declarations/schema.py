"""What `deriving(Schema)` tells about a struct: constants, computed here once and for all."""

from __future__ import annotations

from meshc.types.declarations.derived import column_type
from meshc.types.environment.declarations import StructInfo

Constant = str | tuple[str, ...]
Column = tuple[str, bool]
"""The name of a type, and whether it is optional."""

_SQL = {"Int": "BIGINT", "Float": "DOUBLE PRECISION", "Bool": "BOOLEAN"}
_EXACT = _SQL | {"Decimal": "NUMERIC", "Bytes": "BYTEA", "DateTime": "TIMESTAMPTZ"}
_RELATIONS = ("belongs_to", "has_many", "has_one")
_TIMESTAMPS = ("inserted_at", "updated_at")


def schema_constants(info: StructInfo) -> dict[str, Constant]:
    """The values of the schema functions of a struct, by name."""
    definition = info.definition
    # Without that of an inline module or block around.
    own = info.name.rpartition(".")[2].lower()
    values = {option.word: option.value for option in definition.options}
    columns = {name: column_type(type_) for name, type_ in info.fields.items()}
    if values.get("timestamps") is True:
        columns |= dict.fromkeys(_TIMESTAMPS, ("String", False))
    relations: list[str] = []
    details: list[str] = []
    for option in definition.options:
        if option.word in _RELATIONS:
            relation = f"{option.word}:{option.value}:{option.target}"
            owner = option.value if option.word == "belongs_to" else own
            relations.append(relation)
            details.append(f"{relation}:{owner}_id:{str(option.target).lower()}s")
    constants: dict[str, Constant] = {
        "__table__": str(values.get("table", f"{own}s")),
        "__fields__": tuple(columns),
        "__primary_key__": str(values.get("primary_key", "id")),
        "__relationships__": tuple(relations),
        "__relationship_meta__": tuple(details),
        "__field_types__": tuple(
            f"{name}:{_field_type(column)}" for name, column in columns.items()
        ),
        "__column_types__": tuple(
            f"{name}:{_exact_type(column)}" for name, column in columns.items()
        ),
    }
    for name in columns:
        constants[f"__{name}_col__"] = name
    return constants


def _field_type(column: Column | None) -> str:
    """The type of a column by that of its field; an Option is text, whatever it holds."""
    return "TEXT" if column is None or column[1] else _SQL.get(column[0], "TEXT")


def _exact_type(column: Column | None) -> str:
    """The same with those that `_field_type` leaves out; it says, too, whether the column may be
    empty."""
    if column is None:
        return "TEXT"
    return _EXACT.get(column[0], "TEXT") + (" NULL" if column[1] else "")
