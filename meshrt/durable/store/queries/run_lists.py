"""The queries that list and count runs."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.durable.store.interface import TAG_PREFIX, Address, tag_stream
from meshrt.durable.store.statements import Parameters, literals
from meshrt.durable.store.tables import SqlStore

# A query must repeat the condition of a partial index.
_IS_TAG: Final = f"substr(stream, 1, 1) = '{TAG_PREFIX}'"

_SELECT: Final = "SELECT since, type, key, state FROM _mesh_store_runs AS run"


class ListedRun(NamedTuple):
    """A run, with the fields of `RunRow`."""

    since: int
    type: str
    key: bytes
    state: str


class RunTotal(NamedTuple):
    """The number of runs of one entity type that have one state."""

    type: str
    state: str
    runs: int


class RunFilter(NamedTuple):
    """The conditions that a `RunRow` must all meet. Each default matches every run.

    Attributes:
        prefix: The start of an encoded string key.
        before, after: Bounds of `since`. Only `after` is inclusive.
        content: A string that occurs in the serialized state of the run's entity.
        tags: The names and values of tags that the run has.
    """

    type: str = ""
    states: Sequence[str] | None = None
    prefix: bytes = b""
    before: int | None = None
    after: int | None = None
    content: str = ""
    tags: Sequence[tuple[str, str]] = ()
    failed: bool | None = None


class KeyPage(NamedTuple):
    """The keys of some matching runs, and the key after which to continue, or None at the end."""

    keys: list[bytes]
    end: bytes | None


async def run_types(store: SqlStore) -> list[str]:
    """Return the entity types that have a run. It reads one run of each."""
    return await store.distinct_types("_mesh_store_runs", "true")


async def count(store: SqlStore, criteria: RunFilter) -> list[RunTotal]:
    """Count the matching runs by reading their index entries. `criteria` must have no `content`."""
    parameters = Parameters()
    sql = f"""
        SELECT type, state, count(*) FROM _mesh_store_runs
        WHERE {_condition(store, criteria, parameters)} GROUP BY state, type"""
    return store.records(RunTotal, await store.select(sql, *parameters))


async def latest_first(
    store: SqlStore, criteria: RunFilter, after: tuple[int, str, bytes] | None, limit: int
) -> list[ListedRun]:
    """Return `limit` matching runs that follow `after`, by descending `since`, type and key."""
    parameters = Parameters()
    sql = f"{_SELECT} WHERE {_condition(store, criteria, parameters)}"
    if after is not None:
        sql += f" AND (since, type, key) < ({parameters.add(*after)})"
    sql = store.first_rows(sql, "since DESC, type DESC, key DESC", limit)
    return await store.select_records(ListedRun, sql, *parameters)


async def by_address(
    store: SqlStore, criteria: RunFilter, after: Address, limit: int
) -> list[ListedRun]:
    """Return `limit` matching runs that follow `after`, by type and key."""
    parameters = Parameters(after)
    sql = f"{_SELECT} WHERE (type, key) > ($1, $2) AND {_condition(store, criteria, parameters)}"
    return await store.select_records(
        ListedRun, store.first_rows(sql, "type, key", limit), *parameters
    )


async def matching_keys(store: SqlStore, criteria: RunFilter, after: bytes, size: int) -> KeyPage:
    """Examine the next `size` candidates of one type by key, and return those that match.

    The candidates come from the index of one condition: a tag, or the states. It is the one that
    skips the most keys, so a search costs as much as its rarest condition. `failed` needs `states`.
    """
    uses_states = criteria.states is not None or not criteria.tags
    indexes = [*criteria.tags, None] if uses_states else [*criteria.tags]
    best = indexes[0]
    furthest = b""
    for tag in indexes if len(indexes) > 1 else ():
        parameters = Parameters([criteria.type, after])
        sql = f"{_candidates(store, criteria, tag, size, parameters)} LIMIT 1 OFFSET {size - 1}"
        rows = await store.select(sql, *parameters)
        if not rows or rows[0][0] > furthest:
            best = tag
            if not rows:
                break
            furthest = rows[0][0]
    parameters = Parameters([criteria.type, after])
    conditions = [_condition(store, criteria._replace(tags=()), parameters)]
    conditions += [
        f"""EXISTS (SELECT 1 FROM _mesh_store_journal WHERE {store.in_bucket_of("run.key")}
        AND type = $1 AND key = run.key AND stream = {parameters.add(tag_stream(*tag))})"""
        for tag in criteria.tags
        if tag is not best
    ]
    # As a result column, the conditions cannot make the planner choose another index.
    sql = f"""
        SELECT key, (SELECT {" AND ".join(conditions)} FROM _mesh_store_runs AS run
            WHERE {store.in_bucket_of("candidate.key")} AND type = $1 AND run.key = candidate.key)
        FROM ({_candidates(store, criteria, best, size, parameters)} LIMIT {size}) AS candidate
        ORDER BY key"""
    rows = await store.select(sql, *parameters)
    return KeyPage(
        [key for key, matches in rows if matches], rows[-1][0] if rows[size - 1 :] else None
    )


def _candidates(
    store: SqlStore,
    criteria: RunFilter,
    tag: tuple[str, str] | None,
    size: int,
    parameters: Parameters,
) -> str:
    """Return a query for the keys of type `$1` after `$2` that have `tag`, or else the states."""
    source = "_mesh_store_runs WHERE"
    if tag is not None:
        source = f"_mesh_store_journal WHERE {_IS_TAG} AND"
        stream = parameters.add(tag_stream(*tag))
        ranges = [("stream, type", f"{stream}, $1")]
    elif criteria.states is None:
        ranges = [("type", "$1")]
    else:
        ranges = [
            ("state, failed, type", f"{state!r}, {failed:d}, $1")
            for state in criteria.states
            for failed in (False, True)
            if criteria.failed in (None, failed)
        ]
    # Only the intended index has this order. With equalities, the primary key would have it too.
    # With an upper bound, a planner without statistics would expect few rows, and sort them.
    parts = []
    for columns, values in ranges:
        following = f"SELECT {columns}, key FROM {source} ({columns}, key) > ({values}, $2)"
        first = store.first_rows(following, f"{columns}, key", size)
        parts.append(f"SELECT key FROM ({first}) AS part WHERE ({columns}) = ({values})")
    return f"SELECT key FROM ({' UNION ALL '.join(parts)}) AS parts ORDER BY key"


async def tags_of(store: SqlStore, address: Address) -> tuple[tuple[str, str], ...]:
    """Return the names and values of a run's tags. This reads the index of all its streams."""
    # With `_IS_TAG`, the planner might read the tags of all runs.
    is_tag = f"stream LIKE '{TAG_PREFIX}%'"
    sql = f"""SELECT stream FROM _mesh_store_journal
        WHERE {store.in_buckets(address[1])} AND type = $1 AND key = $2 AND {is_tag}"""
    streams = [stream.removeprefix(TAG_PREFIX) for (stream,) in await store.select(sql, *address)]
    return tuple(sorted(stream.partition("=")[::2] for stream in streams))


async def of_type(store: SqlStore, type: str, after: bytes, limit: int) -> list[ListedRun]:
    """Return `limit` runs of an entity type by key. Unlike a filter, this bounds the cost."""
    sql = store.first_rows(f"{_SELECT} WHERE type = $1 AND key > $2", "key", limit)
    return await store.select_records(ListedRun, sql, type, after)


async def samples(
    store: SqlStore, criteria: RunFilter, whole_state: str, limit: int
) -> list[bytes]:
    """Return the keys of one matching run of each state and cohort, and of all in `whole_state`."""
    parameters = Parameters([whole_state])
    sql = f"""
        SELECT since, type, key, state FROM (
            SELECT since, type, key, state, row_number() OVER (PARTITION BY state, cohort) AS number
            FROM _mesh_store_runs WHERE {_condition(store, criteria, parameters)}
        ) AS run WHERE number = 1 OR state = $1 ORDER BY number LIMIT {limit}"""
    return [run.key for run in await store.select_records(ListedRun, sql, *parameters)]


async def find(store: SqlStore, addresses: Sequence[Address]) -> list[ListedRun]:
    """Return those of a few hundred runs that exist."""
    rows: list[ListedRun] = []
    for type_ in dict.fromkeys(type_ for type_, _ in addresses):
        parameters = Parameters([type_])
        keys = [key for other, key in addresses if other == type_]
        sql = f"""{_SELECT}
            WHERE {store.in_buckets(*keys)} AND type = $1 AND key IN ({parameters.add(*keys)})"""
        rows += await store.select_records(ListedRun, sql, *parameters)
    return rows


def _condition(store: SqlStore, criteria: RunFilter, parameters: Parameters) -> str:
    add = parameters.add
    parts = ["true"]
    if criteria.type:
        parts.append(f"type = {add(criteria.type)}")
    if criteria.states is not None:
        parts.append(f"state IN ({literals(criteria.states)})")
    if prefix := criteria.prefix:
        # The byte 255 does not occur in UTF-8.
        parts.append(f"key >= {add(prefix)} AND key < {add(prefix + bytes([255]))}")
    if criteria.before is not None:
        parts.append(f"since < {add(criteria.before)}")
    if criteria.after is not None:
        parts.append(f"since >= {add(criteria.after)}")
    if criteria.failed is not None:
        parts.append(f"failed = {criteria.failed:d}")
    parts += [
        f"""({store.ENTITY}) IN (SELECT {store.ENTITY} FROM _mesh_store_journal
        WHERE {store.in_buckets()} AND {_IS_TAG} AND stream = {add(tag_stream(*tag))})"""
        for tag in criteria.tags
    ]
    if criteria.content:
        has_text = store.CONTAINS.format(data="entity.state", part=add(criteria.content.encode()))
        is_run = " AND ".join(f"entity.{name} = run.{name}" for name in store.ENTITY.split(", "))
        parts.append(f"(SELECT {has_text} FROM _mesh_store_states AS entity WHERE {is_run})")
    return " AND ".join(parts)
