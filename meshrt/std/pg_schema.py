"""`Pg`: what only PostgreSQL has for tables: extensions, partitions and GIN indexes.

The functions run through a pool. Names are trimmed, and quoted whatever is in them.
"""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.sql import ddl, execute, partitions
from meshrt.sql.fragment import LONGEST_NAME, identifier
from meshrt.values import Err, List, Ok

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.process import Process
    from meshrt.sql.database import Pool
    from meshrt.sql.execute import Running


class _EmptyName(Exception):
    """The message says which function got it for what."""


@mesh("Pg.create_extension", "(PoolHandle, String) -> Result<Int, String>", suspends=True)
def create_extension(me: Process, pool: Pool, name: str) -> Running:
    """Installs an extension in the database, unless it is there.

    Example: Pg.create_extension(garden()?, " ") \
        == Err("Pg.create_extension: extension name must not be empty")
    """
    try:
        extension = _quoted("create_extension", "extension name", name)
    except _EmptyName as error:
        return Err(str(error))
    return (yield from pool.execute(me, f"CREATE EXTENSION IF NOT EXISTS {extension}", ()))


@mesh(
    "Pg.create_range_partitioned_table",
    "(PoolHandle, String, List<String>, String) -> Result<Int, String>",
    suspends=True,
)
def create_range_partitioned_table(
    me: Process, pool: Pool, table: str, columns: List, partition_column: str
) -> Running:
    """Makes a table whose rows lie in partitions, each for a range of values of one column, unless
    there is one. Columns are described as for `Migration.create_table`.

    Example: Pg.create_range_partitioned_table(garden()?, "t", [], "day") \
        == Err("Pg.create_range_partitioned_table: at least one column is required")
    """
    function = "create_range_partitioned_table"
    try:
        _quoted(function, "table name", table)
        by = _quoted(function, "partition column", partition_column)
    except _EmptyName as error:
        return Err(str(error))
    if not columns:
        return Err(f"Pg.{function}: at least one column is required")
    try:
        described = [ddl.column(entry) for entry in columns]
    except ddl.SchemaError as error:
        return Err(f"Pg.{function}: {error}")
    name, column = table.strip(), partition_column.strip()
    if column not in [each.name for each in described]:
        return Err(f"Pg.{function}: partition column `{column}` is missing from `{name}`")
    statement = f"{ddl.create_table(name, described)} PARTITION BY RANGE ({by})"
    return (yield from pool.execute(me, statement, ()))


@mesh(
    "Pg.create_gin_index",
    "(PoolHandle, String, String, String, String) -> Result<Int, String>",
    suspends=True,
)
def create_gin_index(
    me: Process, pool: Pool, table: str, index: str, column: str, operator_class: str
) -> Running:
    """Makes a GIN index, for searches inside of values, unless there is one of its name. The
    operator class says for which searches: `jsonb_path_ops`, `gin_trgm_ops`.

    Example: Pg.create_gin_index(garden()?, "t", "i", "c", "") \
        == Err("Pg.create_gin_index: operator class must not be empty")
    """
    function = "create_gin_index"
    try:
        names = (
            _quoted(function, "index name", index),
            _quoted(function, "table name", table),
            _quoted(function, "column name", column),
        )
        parts = [_quoted(function, "operator class", part) for part in operator_class.split(".")]
    except _EmptyName as error:
        return Err(str(error))
    statement = (
        f"CREATE INDEX IF NOT EXISTS {names[0]} ON {names[1]} "
        f"USING GIN ({names[2]} {'.'.join(parts)})"
    )
    return (yield from pool.execute(me, statement, ()))


@mesh(
    "Pg.create_daily_partitions_ahead",
    "(PoolHandle, String, Int) -> Result<Int, String>",
    suspends=True,
)
def create_daily_partitions_ahead(me: Process, pool: Pool, table: str, days: int) -> Running:
    """Makes the partitions `TABLE_YYYYMMDD` that are missing for so many days, from today on.

    Example: Pg.create_daily_partitions_ahead(garden()?, "t", 0) == Ok(0)
    """
    function = "create_daily_partitions_ahead"
    try:
        _quoted(function, "table name", table)
    except _EmptyName as error:
        return Err(str(error))
    if days < 0:
        return Err(f"Pg.{function}: days must be non-negative, got {days}")
    if len(f"{table.strip()}_YYYYMMDD".encode(errors="replace")) > LONGEST_NAME:
        # PostgreSQL would shorten the names, and take the partitions of several days for one.
        return Err(f"Pg.{function}: the names of the partitions would exceed {LONGEST_NAME} bytes")
    for offset in range(days):
        made = yield from pool.execute(me, partitions.create(table.strip(), offset), ())
        if made.__class__ is Err:
            return made
    return Ok(0)


@mesh(
    "Pg.list_daily_partitions_before",
    "(PoolHandle, String, Int) -> Result<List<String>, String>",
    suspends=True,
)
def list_daily_partitions_before(me: Process, pool: Pool, table: str, max_days: int) -> Running:
    """The names of the partitions `TABLE_YYYYMMDD` for days that are more than `max_days` ago, the
    oldest first.

    Example: Pg.list_daily_partitions_before(garden()?, "t", -1) \
        == Err("Pg.list_daily_partitions_before: max_days must be non-negative, got -1")
    """
    function = "list_daily_partitions_before"
    try:
        _quoted(function, "table name", table)
    except _EmptyName as error:
        return Err(str(error))
    if max_days < 0:
        return Err(f"Pg.{function}: max_days must be non-negative, got {max_days}")
    found = yield from execute.rows(me, pool, partitions.older_than(table.strip(), max_days))
    if found.__class__ is Err:
        return found
    return Ok(List.from_iterable(row.get("name") for row in found._0))


@mesh("Pg.drop_partition", "(PoolHandle, String) -> Result<Int, String>", suspends=True)
def drop_partition(me: Process, pool: Pool, name: str) -> Running:
    """Deletes a partition with its rows, if there is one of that name.

    Example: Pg.drop_partition(garden()?, "t_20240101") == Ok(0)
    """
    try:
        partition = _quoted("drop_partition", "partition name", name)
    except _EmptyName as error:
        return Err(str(error))
    return (yield from pool.execute(me, f"DROP TABLE IF EXISTS {partition}", ()))


def _quoted(function: str, what: str, name: str) -> str:
    name = name.strip()
    if not name:
        raise _EmptyName(f"Pg.{function}: {what} must not be empty")
    return identifier(name)
