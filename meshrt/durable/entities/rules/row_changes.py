"""Changes to an entity's journal and run row, and releases of retained requests."""

from typing import Final

from meshrt.durable.store.interface import JournalRow, RunRow
from meshrt.values.panic import Panic

MAX_INDEXED_TEXT: Final = 1536
"""The total size of a row's `String`, `Bytes` and `Decimal` columns in one `@index`. `key` counts
only if the index names it.

Limit (views, bytes): The turn fails.

It also limits a stream's name, and a run row's state or parent. An entry of a PostgreSQL index
holds about 2,700 bytes, including the entity's type and key.
"""


class RowChanges:
    """The net effect of one turn, or of several consecutive turns of an entity.

    Attributes:
        journal: The rows to insert.
        trims: For each stream, the position below which the rows of earlier turns are deleted.
        run: The new run row, or None.
        released: The requests to release, each as type, key and id.
    """

    __slots__ = ("journal", "released", "run", "trims")

    def __init__(self) -> None:
        self.journal: list[JournalRow] = []
        self.trims: dict[str, int] = {}
        self.run: RunRow | None = None
        self.released: list[tuple[str, bytes, bytes]] = []

    def trim(self, stream: str, before: int) -> None:
        """Delete the rows of `stream` below the position `before`."""
        self.journal = [
            row for row in self.journal if row.stream != stream or row.position >= before
        ]
        self.trims[stream] = max(before, self.trims.get(stream, before))

    def extend(self, later: RowChanges) -> None:
        """Add the changes of a later turn."""
        for stream, before in later.trims.items():
            self.trim(stream, before)
        self.journal += later.journal
        self.run = later.run or self.run
        self.released += later.released

    def discard_entity_rows(self) -> None:
        """Drop everything but the releases, because the entity is deleted."""
        self.journal = []
        self.trims = {}
        self.run = None


def text_size(text: str, description: str) -> int:
    """Return the bytes of `text`. Raises `Panic`, with `description`, if a store rejects it."""
    try:
        size = len(text.encode())
    except UnicodeEncodeError:
        raise Panic(f"the {description} is not valid Unicode") from None
    if "\0" in text:
        raise Panic(f"the {description} must not contain a NUL character")
    return size


def check_indexed_text(text: str, description: str) -> None:
    """Raise `Panic` unless every store accepts `text` in an index. `description` names it."""
    if (size := text_size(text, description)) > MAX_INDEXED_TEXT:
        raise Panic(f"the {description} has {size} bytes, but the limit is {MAX_INDEXED_TEXT}")
