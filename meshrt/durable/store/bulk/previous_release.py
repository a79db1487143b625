"""The import of an export of Mesh 0.4.0.

Its `Reader` yields the current tables and columns. The rows of entities, leases, schedules and
operator controls have kept their formats, so they are copied. Runs have not. The limiters and the
records of clustered work would wait for those runs forever, so they cannot be copied either.
"""

import time
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any, Final

from meshrt.durable.store.bulk.contents import MESSAGES, REQUESTS, RUNS, STATES, Table
from meshrt.durable.store.bulk.export_format import InvalidExport, Line
from meshrt.durable.store.interface import ID_LIFETIME, NEVER

# The entity types of Mesh 0.4.0 whose rows are skipped. Each workflow has a type of its own.
_WORKFLOW_PREFIX: Final = "@workflow "
_OTHER_TYPES: Final = {"@step": "limiters", "@cluster": "keys of clustered work"}

# The number of keys that a description names.
_MAX_EXAMPLES: Final = 3


class Conversion:
    """The selection of the rows that this release can use.

    Attributes:
        skipped: The number of rows that were left out so far, by table.
    """

    def __init__(self, *, skips_runs: bool) -> None:
        self.skipped: Counter[str] = Counter()
        self._skips_runs = skips_runs
        self._sizes: Counter[str] = Counter()
        self._examples: dict[str, list[str]] = {}

    def rows(self, lines: Iterable[Line]) -> Iterator[Line]:
        """Yield the rows to import.

        Without `skips_runs`, a run causes `InvalidExport`. The rest of the export is read first,
        so that the error can name everything.
        """
        expiry = int(time.time() * 1000) + ID_LIFETIME
        for line in lines:
            row = dict(zip((column.name for column in line.table.columns), line.row, strict=True))
            type_ = str(row.get("type"))
            if type_.startswith(_WORKFLOW_PREFIX) or type_ in _OTHER_TYPES:
                self._skip(line.table, type_, row)
            elif self._sizes and not self._skips_runs:
                continue
            elif line.table is REQUESTS and row["expiry"] == NEVER:
                # A run has retained this id, and will never release it.
                yield line._replace(row=tuple((row | {"expiry": expiry}).values()))
            else:
                yield line
        if self._sizes and not self._skips_runs:
            raise InvalidExport(
                "the export is from Mesh 0.4.0, whose runs this version cannot read. It has "
                f"{'; '.join(self.descriptions())}. Pass --skip-runs to import everything else. "
                "If a run must not be lost, first let it finish with Mesh 0.4.0, and export again"
            )

    def descriptions(self) -> list[str]:
        """Describe each group of skipped rows, as in "waiting runs of Main.ship: 2 (a, b)"."""
        texts = []
        for group, size in sorted(self._sizes.items()):
            examples = self._examples[group]
            more = ", …" if size > len(examples) else ""
            texts.append(f"{group}: {size} ({', '.join(examples)}{more})")
        return texts

    def _skip(self, table: Table, type_: str, row: dict[str, Any]) -> None:
        self.skipped[table.name] += 1
        if (group := _group_of(table, type_, row)) is None:
            return
        self._sizes[group] += 1
        examples = self._examples.setdefault(group, [])
        if len(examples) < _MAX_EXAMPLES and isinstance(key := row["key"], bytes):
            # These types have string keys, which follow a tag of one byte.
            examples.append(key[1:].decode(errors="backslashreplace"))


def _group_of(table: Table, type_: str, row: dict[str, Any]) -> str | None:
    """Return the name of a skipped row's group, or None if the row only belongs to another one.

    Such a row is the record, a timer or a journal entry of a run, or is left from a deleted one.
    """
    owner = _OTHER_TYPES.get(type_) or f"runs of {type_.removeprefix(_WORKFLOW_PREFIX)}"
    if table is RUNS:
        return f"{row['state']} {owner}"
    if table is STATES and type_ in _OTHER_TYPES and row["state"] is not None:
        return owner
    if table is MESSAGES and row["timer"] is None:
        # An entity or a transaction may have started a run that has no record yet.
        return f"undelivered messages for {owner}"
    return None
