"""The views of a store in a long transaction. Each function that takes one raises `StoreError`."""

from __future__ import annotations

from typing import Final, NamedTuple

from meshrt.durable.store.bulk.contents import Column, Kind, Table
from meshrt.durable.store.bulk.transaction import Transaction
from meshrt.durable.store.interface import ViewDefinition, encode_key
from meshrt.durable.store.statements import Row
from meshrt.durable.store.view_tables import column_names, decode_layout, row_key

_COMPLETE: Final = """
SELECT id, type, name, version, layout FROM _mesh_store_views WHERE complete = 1"""


class Version(NamedTuple):
    """A version of a view, with the fields of `view_catalogue.Entry`."""

    id: int
    type: str
    name: str
    version: str | None
    layout: str


class CompleteView:
    """A complete view of the entity type `type`, whose version is that of `definition`.

    Attributes:
        table: Its table. A row has the key, the key as a state has it, and the columns.
    """

    def __init__(self, snapshot: Transaction, version: Version, definition: ViewDefinition) -> None:
        self.type = version.type
        self.definition = definition
        self._dialect = snapshot.store.view_dialect()
        layout = decode_layout(version.layout, snapshot.store.corrupt)
        names = ["key", "address", *column_names(layout)]
        types = [definition.key_type, "Bytes", *(column.type for column in definition.columns)]
        # The comparison checks the values. Their types only select the order and the paging.
        classes = [{"String": str, "Bytes": bytes}.get(name or "", int) for name in types]
        columns = [Column(n, Kind.BYTES, c, False) for n, c in zip(names, classes, strict=True)]
        self.table = Table(f"view_{layout.table}", tuple(columns), 1)

    def key_of(self, row: Row) -> bytes | None:
        """Return the key of the entity to which a row belongs, or None if the row is damaged."""
        key, address = row[:2]
        key_type = self.definition.key_type
        if not self.table.columns[0].accepts(key):
            return None
        encoded = encode_key(None if key_type is None else key)
        return encoded if encoded == address and row_key(encoded, key_type) == key else None

    def as_read(self, computed: Row) -> list[object]:
        """Convert a result of `View.row` to the values that its columns in `table` should have."""
        return self._dialect.as_read(self.definition, computed)


def complete_versions(snapshot: Transaction) -> list[Version]:
    """Return the versions of views that are complete."""
    return snapshot.store.records(Version, snapshot.query(_COMPLETE))


def withdraw_views(transaction: Transaction) -> None:
    """Make all views incomplete, as `view_catalogue.withdraw` does. No member may exist."""
    dialect = transaction.store.view_dialect()
    relation = dialect.RELATION.format(name="entry.name")
    sql = f"SELECT name FROM _mesh_store_views AS entry WHERE {relation} = entry.id"
    for (name,) in transaction.query(sql):
        for statement in dialect.withdrawal(name):
            transaction.query(statement)
    transaction.query("UPDATE _mesh_store_views SET complete = 0, generation = generation + 1")
