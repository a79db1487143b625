"""The views of a store in a long transaction. Each function that takes one raises `StoreError`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, NamedTuple

from meshrt.entities.rules.turn import Behaviour
from meshrt.store.bulk.contents import Column, Kind, Table
from meshrt.store.bulk.transaction import Transaction
from meshrt.store.interface import ViewDefinition, encode_key
from meshrt.store.queries.view_catalogue import version_of
from meshrt.store.statements import Row
from meshrt.store.view_tables import Dialect, column_names, row_key

# The statuses of a view. Only the first allows a comparison with the states.
COMPARED: Final = "compared"
INCOMPLETE: Final = "incomplete"
OTHER_BUILD: Final = "other build"

_COMPLETE: Final = "SELECT id, type, name, version FROM _mesh_store_views WHERE complete = 1"

# The characters of a value that a message shows.
_MAX_VALUE_LENGTH: Final = 60


class _Entry(NamedTuple):
    id: int
    type: str
    name: str
    version: str | None


class CompleteView:
    """A complete view of the entity type `type`, in the version that the loaded build computes.

    Attributes:
        table: Its table. A row has the key, the key as a state has it, and the columns.
    """

    def __init__(self, id: int, type: str, definition: ViewDefinition, dialect: Dialect) -> None:
        self.type = type
        self.definition = definition
        self._dialect = dialect
        names = ["key", "address", *column_names(definition)]
        types = [definition.key_type, "Bytes", *(column.type for column in definition.columns)]
        # The comparison checks the values. Their types only select the order and the paging.
        classes = [{"String": str, "Bytes": bytes}.get(name or "", int) for name in types]
        columns = [Column(n, Kind.BYTES, c, False) for n, c in zip(names, classes, strict=True)]
        self.table = Table(f"view_{id}", tuple(columns), 1)

    def key_of(self, row: Row) -> bytes | None:
        """Return the key of the entity to which a row belongs, or None if the row is damaged."""
        key, address = row[:2]
        key_type = self.definition.key_type
        if not self.table.columns[0].accepts(key):
            return None
        encoded = encode_key(None if key_type is None else key)
        return encoded if encoded == address and row_key(encoded, key_type) == key else None

    def difference(self, row: Row | None, computed: Row | None) -> str:
        """Describe how a row of `table` differs from the result of `View.row`, or return ""."""
        if row is None:
            return "" if computed is None else "the row is missing"
        if computed is None:
            return "the entity should have no row"
        expected = self._dialect.as_read(self.definition, computed)
        return ", and ".join(
            f"its column `{column.name}` has {_text(actual)}, but `view` returns {_text(value)}"
            for column, actual, value in zip(
                self.definition.columns, row[2:], expected, strict=True
            )
            if actual != value
        )


def _text(value: object) -> str:
    text = (
        repr(value) if isinstance(value, str | bytes) else "NULL" if value is None else str(value)
    )
    return text if len(text) <= _MAX_VALUE_LENGTH else f"{text[:_MAX_VALUE_LENGTH]}…"


def find_views(
    snapshot: Transaction, types: Mapping[str, Behaviour]
) -> tuple[list[CompleteView], dict[str, str]]:
    """Return the views to compare, and the status of each view of the store or the build."""
    definitions = {name: type.view.definition for name, type in types.items() if type.view}
    statuses = {definition.name: INCOMPLETE for definition in definitions.values()}
    views = []
    for entry in snapshot.store.records(_Entry, snapshot.query(_COMPLETE)):
        definition = definitions.get(entry.type)
        if definition is not None and version_of(definition) == entry.version:
            views.append(
                CompleteView(entry.id, entry.type, definition, snapshot.store.view_dialect())
            )
        else:
            statuses[entry.name] = OTHER_BUILD
    return views, statuses | {view.definition.name: COMPARED for view in views}


def withdraw_views(transaction: Transaction) -> None:
    """Make all views incomplete, as `view_catalogue.withdraw` does. No member may exist."""
    dialect = transaction.store.view_dialect()
    relation = dialect.RELATION.format(name="entry.name")
    sql = f"SELECT name FROM _mesh_store_views AS entry WHERE {relation} = entry.id"
    for (name,) in transaction.query(sql):
        for statement in dialect.withdrawal(name):
            transaction.query(statement)
    transaction.query("UPDATE _mesh_store_views SET complete = 0, generation = generation + 1")
