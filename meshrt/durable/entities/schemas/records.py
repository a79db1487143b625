"""The schemas that builds have written to a store.

A build is recorded by a compare-and-swap on the whole table, so of two builds that start at the
same time, the second is checked against the first.

| Column | Contents |
|---|---|
| `digest`, `schema` | The hash of the schema, and its JSON text |
| `used` | A number that orders the records by their last admission |
| `absent` | The evidence that no search has found since then, and the marks, as JSON |
| `checksum` | A CRC-32 of the digest and the text |

A damaged record is ignored with a warning, so the check misses the conflicts with that build. A
start of the record's own build repairs it.

A build that changes no stored type, handler, view, workflow, step or signal has the schema of its
predecessor, and adds no record. A start on a store with only its own record takes one read and one
write. Each further record must be compared with the build.
"""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, NamedTuple

from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.schema.evidence import Evidence, evidence_from_json, evidence_to_json
from meshrt.durable.schema.model import InvalidSchema, Schema
from meshrt.durable.schema.record import UNRELATED, Record
from meshrt.durable.schema.versions import ADMITTED
from meshrt.durable.store.checksums import MISMATCH, schema_checksum
from meshrt.durable.store.queries import schema_table
from meshrt.durable.store.tables import SqlStore

# The number of schemas that one statement reads.
_PAGE: Final = 8


class Entry(NamedTuple):
    """A `schema_table.IndexRow`, whose `absent` is as in `Record`."""

    digest: str
    used: int
    absent: frozenset[Evidence]
    members: int


class History:
    """The records of `store`, as `read` last found them.

    Attributes:
        entries: All rows, the least recently used one first.
        schemas: The schemas by digest. `read` does not load one that is already here.
        damaged: The reason why a row's schema cannot be read, by digest.
    """

    def __init__(self, store: SqlStore) -> None:
        self._store = store
        self._version = 0
        self.entries: list[Entry] = []
        self.schemas: dict[str, Schema] = {}
        self.damaged: dict[str, str] = {}

    @property
    def readable(self) -> list[Entry]:
        """The `entries` that are not damaged."""
        return [entry for entry in self.entries if entry.digest in self.schemas]

    @property
    def marks(self) -> list[Evidence]:
        """The items in `absent` of all entries, in their order."""
        return [mark for entry in self.entries for mark in sorted(entry.absent)]

    def records(self) -> list[Record]:
        """Return the record of each `readable` entry."""
        return [
            Record(self.schemas[entry.digest], entry.members > 0, entry.absent)
            for entry in self.readable
        ]

    def read(self) -> Task[None]:
        """Read the table."""
        store = self._store
        rows: list[schema_table.IndexRow] = yield partial(schema_table.read_index, store)
        self._version = rows[0].schemas_version if rows else 0
        self.entries = [
            Entry(row.digest, row.used, _parse_absent(row.absent), row.members)
            for row in sorted(rows, key=lambda row: (row.used, row.digest))
            if row.digest
        ]
        loaded = self.schemas.keys() | self.damaged.keys()
        missing = [entry.digest for entry in self.entries if entry.digest not in loaded]
        for start in range(0, len(missing), _PAGE):
            yield from self._load(missing[start : start + _PAGE])

    def _load(self, digests: Sequence[str]) -> Task[None]:
        for row in (yield partial(schema_table.read, self._store, digests)):
            try:
                self.schemas[row.digest] = parse_schema(*row)
            except InvalidSchema as error:
                self.damaged[row.digest] = str(error)
            yield 0.0
        for digest in digests:
            if digest not in self.schemas:
                self.damaged.setdefault(digest, "its digest is damaged")

    def add(
        self, build: Schema, member: int, absent: Mapping[str, Iterable[Evidence]]
    ) -> Task[bool]:
        """Record that `member` uses `build`, and add `absent` to the entries with those digests.

        The entry of `build` keeps only its marks of the kinds `UNRELATED` and `ADMITTED`.
        Returns false, and changes nothing, if the table has changed since `read`.
        """
        digest = build.digest
        text = build.to_json()
        used = max((entry.used for entry in self.entries), default=0) + 1
        remaining = set(absent.get(digest, ())).union(
            mark
            for entry in self.entries
            for mark in sorted(entry.absent)
            if entry.digest == digest and mark.kind in (UNRELATED, ADMITTED)
        )
        marks = {
            entry.digest: evidence_to_json(entry.absent.union(evidence))
            for entry in self.entries
            if (evidence := absent.get(entry.digest))
        }
        marks[digest] = evidence_to_json(remaining)
        row = schema_table.SchemaRow(digest, text, schema_checksum(digest, text))
        write = partial(schema_table.record, self._store, self._version, member, row, used, marks)
        return bool((yield write))


async def read_marks(store: SqlStore) -> list[Evidence]:
    """Return `History.marks` without reading any schema."""
    rows = await schema_table.read_index(store)
    rows.sort(key=lambda row: row.used)
    return [mark for row in rows for mark in sorted(_parse_absent(row.absent))]


async def read_schema(store: SqlStore, digest: str) -> Schema | None:
    """Return the schema with `digest`, or None if its record is missing or damaged."""
    for row in await schema_table.read(store, [digest]):
        with suppress(InvalidSchema):
            return parse_schema(*row)
    return None


def parse_schema(digest: str, text: str, checksum: int) -> Schema:
    """Return the schema in a row of the table. Raises `InvalidSchema`."""
    if checksum != schema_checksum(digest, text):
        raise InvalidSchema(MISMATCH)
    return Schema.from_json(text)


def _parse_absent(text: str) -> frozenset[Evidence]:
    try:
        return evidence_from_json(text)
    except InvalidSchema:
        # Without the list, the check searches more and refutes fewer renames.
        return frozenset()
