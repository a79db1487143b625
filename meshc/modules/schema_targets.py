"""Resolution of the targets of schema relationships, such as the `Post` in `has_many :posts, Post`.

Relationships usually point both ways, while imports cannot. A target therefore needs no import, and
its table is read from the syntax tree of its module.
"""

from collections.abc import Sequence
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.modules.scope import ModuleScope
from meshc.syntax import tree


class Table(NamedTuple):
    """The table of a struct that derives `Schema`."""

    name: str
    primary_key: str


def table_of(name: str, options: Sequence[tree.SchemaOption] = ()) -> Table:
    """Return the table of the struct `name` that has these schema options."""
    values = {option.word: str(option.value) for option in options}
    return Table(values.get("table", f"{name.lower()}s"), values.get("primary_key", "id"))


def resolve_targets(scopes: Sequence[ModuleScope]) -> list[Diagnostic]:
    """Set `related_tables` in each scope, and return an error for each ambiguous target."""
    schemas = [
        (scope, item)
        for scope in scopes
        for item in scope.tree.items
        if isinstance(item, tree.StructDef) and "Schema" in (item.deriving or ())
    ]
    tables: dict[str, dict[ModuleScope, Table]] = {}
    for scope, item in schemas:
        tables.setdefault(item.name, {})[scope] = table_of(item.name, item.options)
    errors = []
    for scope, item in schemas:
        for option in item.options:
            if option.target is not None:
                nearest = _nearest(scope, option.target, tables.get(option.target, {}))
                table = next(iter(nearest.values()), table_of(option.target))
                scope.related_tables[option.target] = (table.name, table.primary_key)
                if any(other != table for other in nearest.values()):
                    errors.append(_ambiguous(scope, option, list(nearest)))
    return errors


def _nearest(owner: ModuleScope, name: str, tables: dict[ModuleScope, Table]) -> dict[str, Table]:
    """Return the tables of the structs that `name` can mean in `owner`, by module."""

    def remoteness(scope: ModuleScope) -> tuple[int, ...]:
        return (
            scope is not owner,
            scope.name != owner.names.get(name),
            scope.name not in owner.visible,
            owner.name not in scope.visible,
            scope.package != owner.package,
            scope.entry,
        )

    tables = {scope: table for scope, table in tables.items() if owner.reachable([scope.name])}
    least = min(map(remoteness, tables), default=())
    return {scope.name: table for scope, table in tables.items() if remoteness(scope) == least}


def _ambiguous(scope: ModuleScope, option: tree.SchemaOption, modules: list[str]) -> Diagnostic:
    name = option.target
    meanings = " or ".join(f"`{module}.{name}`" for module in modules)
    return Diagnostic(
        "E0071",
        f"`{name}` is ambiguous",
        scope.source,
        option.span,
        f"this could be {meanings}, which have different tables",
        helps=[f"import one of them, as in `from {modules[0]} import {name}`, or rename one"],
    )
