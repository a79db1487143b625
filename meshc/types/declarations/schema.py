"""Compile-time constants that `deriving(Schema)` generates for a struct."""

from meshc.modules.schema_targets import table_of
from meshc.types.declarations.derived import column_type
from meshc.types.environment.declarations import StructInfo

Constant = str | tuple[str, ...]
Column = tuple[str, bool]
"""A type name, and whether the column is optional."""

_SQL = {"Int": "BIGINT", "Float": "DOUBLE PRECISION", "Bool": "BOOLEAN"}
_EXACT = _SQL | {"Decimal": "NUMERIC", "Bytes": "BYTEA", "DateTime": "TIMESTAMPTZ"}
_TIMESTAMPS = ("inserted_at", "updated_at")


def schema_constants(info: StructInfo) -> dict[str, Constant]:
    """Return the value of each schema function of a struct, keyed by function name."""
    definition = info.definition
    table = table_of(info.name, definition.options)
    values = {option.word: option.value for option in definition.options}
    columns = {name: column_type(type_) for name, type_ in info.fields.items()}
    if values.get("timestamps") is True:
        columns |= dict.fromkeys(_TIMESTAMPS, ("String", False))
    relations: list[str] = []
    details: list[str] = []
    for option in definition.options:
        if option.target is not None:
            relation = f"{option.word}:{option.value}:{option.target}"
            other, other_key = info.related_tables.get(option.target) or table_of(option.target)
            if option.word == "belongs_to":
                foreign_key, key = f"{option.value}_id", other_key
            else:
                foreign_key, key = f"{info.name.lower()}_id", table.primary_key
            relations.append(relation)
            details.append(f"{relation}:{foreign_key}:{other}:{key}:{info.name}")
    constants: dict[str, Constant] = {
        "__table__": table.name,
        "__fields__": tuple(columns),
        "__primary_key__": table.primary_key,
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
    """Return the SQL type for `__field_types__`. Every Option maps to TEXT."""
    return "TEXT" if column is None or column[1] else _SQL.get(column[0], "TEXT")


def _exact_type(column: Column | None) -> str:
    """Return the SQL type for `__column_types__`, which covers more types and marks nullability."""
    if column is None:
        return "TEXT"
    return _EXACT.get(column[0], "TEXT") + (" NULL" if column[1] else "")
