"""Paged reads of some shards, through an index that starts with the shard.

A member thus reads none of the rows of other members. Each shard has its own position and an equal
share of a page, so no result depends on the order in which a database visits the shards.
"""

from collections import Counter
from collections.abc import Sequence
from itertools import islice
from typing import Any, Final, Protocol

from meshrt.durable.store.interface import Positions
from meshrt.durable.store.statements import Row

LAST_KEY: Final = b"\xff"
"""A bound that is greater than every encoded key."""


class _Store(Protocol):
    SHARDS_PER_PAGE: int

    async def select_each(self, kind: Any, sql: str, executions: Sequence[Row]) -> list[Any]: ...


class ShardRecord(Protocol):
    """A named tuple that represents `size` entries of an index, up to the one at `position`."""

    @property
    def shard(self) -> str: ...

    @property
    def size(self) -> int: ...

    @property
    def position(self) -> Row: ...


async def read_page[R: ShardRecord](
    store: _Store, kind: type[R], sql: str, positions: Positions, size: int, bound: int = 0
) -> tuple[list[R], Positions]:
    """Read about `size` entries. Also return the positions of the shards that may have more.

    `sql` runs for each shard. `$1` is the shard, `$2` the limit of its entries, `$3` the `bound`,
    and the further parameters are the position after which it must start.
    """
    shards = list(islice(positions, store.SHARDS_PER_PAGE))
    limit = max(size // max(len(shards), 1), 1)
    parameters = [(shard, limit, bound, *positions[shard]) for shard in shards]
    records: list[R] = await store.select_each(kind, sql, parameters)
    sizes: Counter[str] = Counter()
    ends: dict[str, Row] = {}
    for record in records:
        sizes[record.shard] += record.size
        ends[record.shard] = max(record.position, ends.get(record.shard, ()))
    rest = dict(islice(positions.items(), len(shards), None))
    return records, rest | {shard: end for shard, end in ends.items() if sizes[shard] >= limit}
