"""`Migration`: database schema changes to tables, columns and indexes.

Each function runs one statement on a pool. A successful schema change returns `Ok(0)`.
"""

from meshrt.library.functions import mesh
from meshrt.sql import ddl
from meshrt.sql import execute as running
from meshrt.sql.fragment import identifier, quote_table_name
from meshrt.values import Err, Ok
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Pool
lazy from meshrt.sql.execute import Running
lazy from meshrt.values import List


@mesh(
    "Migration.create_table",
    "(PoolHandle, String, List<String>) -> Result<Int, String>",
    suspends=True,
)
def create_table(me: Process, pool: Pool, table: str, columns: List) -> Running:
    """Create a table if it does not exist.

    A column is `name:TYPE` or `name:TYPE:CONSTRAINTS`. An entry without a colon is raw SQL, such as
    `PRIMARY KEY (a, b)`. Returns `Err` if a column contains a second definition, or if an entry has
    an unbalanced bracket or quote.

    Example: Migration.create_table(pool, "tools", ["id:INTEGER:PRIMARY KEY", "name:TEXT"])?
    """
    try:
        statement = ddl.create_table(table, map(ddl.column, columns))
    except ddl.SchemaError as error:
        return Err(f"Migration.create_table: {error}")
    return (yield from pool.execute(me, statement, ()))


@mesh("Migration.drop_table", "(PoolHandle, String) -> Result<Int, String>", suspends=True)
def drop_table(me: Process, pool: Pool, table: str) -> Running:
    """Drop a table if it exists.

    Example: Migration.drop_table(pool, "beds")?
    """
    return (yield from pool.execute(me, f"DROP TABLE IF EXISTS {quote_table_name(table)}", ()))


@mesh("Migration.add_column", "(PoolHandle, String, String) -> Result<Int, String>", suspends=True)
def add_column(me: Process, pool: Pool, table: str, column: str) -> Running:
    """Add a column if it does not exist.

    The syntax of `column` is the same as in `Migration.create_table`.

    Example: Migration.add_column(pool, "beds", "sown:TEXT:DEFAULT 'never'")?
    """
    try:
        added = ddl.column(column)
    except ddl.SchemaError as error:
        return Err(f"Migration.add_column: {error}")
    sqlite = pool.dialect == "sqlite"
    if sqlite and added.name:
        column_rows = yield from running.rows(me, pool, ddl.has_column(table, added.name))
        if column_rows.__class__ is Err or column_rows._0:
            return column_rows if column_rows.__class__ is Err else Ok(0)
    return (yield from pool.execute(me, ddl.add_column(table, added, sqlite=sqlite), ()))


@mesh("Migration.drop_column", "(PoolHandle, String, String) -> Result<Int, String>", suspends=True)
def drop_column(me: Process, pool: Pool, table: str, column: str) -> Running:
    """Drop a column if it exists.

    Example: Migration.drop_column(pool, "beds", "width")?
    """
    sqlite = pool.dialect == "sqlite"
    if sqlite:
        column_rows = yield from running.rows(me, pool, ddl.has_column(table, column))
        if column_rows.__class__ is Err or not column_rows._0:
            return column_rows if column_rows.__class__ is Err else Ok(0)
    return (yield from pool.execute(me, ddl.drop_column(table, column, sqlite=sqlite), ()))


@mesh(
    "Migration.rename_column",
    "(PoolHandle, String, String, String) -> Result<Int, String>",
    suspends=True,
)
def rename_column(me: Process, pool: Pool, table: str, old: str, new: str) -> Running:
    """Rename a column.

    Example: Migration.rename_column(pool, "beds", "width", "size")?
    """
    renaming = f"RENAME COLUMN {identifier(old)} TO {identifier(new)}"
    return (yield from pool.execute(me, f"ALTER TABLE {quote_table_name(table)} {renaming}", ()))


@mesh(
    "Migration.create_index",
    "(PoolHandle, String, List<String>, String) -> Result<Int, String>",
    suspends=True,
)
def create_index(me: Process, pool: Pool, table: str, columns: List, options: str) -> Running:
    """Create an index unless an index of the same name exists.

    Each column is `name`, `name:ASC` or `name:DESC`. `options` is a space-separated list of
    `unique:true`, `name:INDEX` and `where:CONDITION`, which must come last. Returns `Err` if the
    existing index is on another table or on other columns. For a unique index, it also returns
    `Err` if the existing one is not unique, or has another condition.

    The default name is `idx_TABLE_COLUMNS`, shortened with a hash if it exceeds 63 bytes.
    PostgreSQL truncates any other name at that length. Two indexes can thus get the same name, as
    can those on the column `a_b` and on the columns `a` and `b`.

    Example: Migration.create_index(pool, "beds", ["width:desc"], "where:width > 0")?
    """
    try:
        statement = ddl.create_index(table, [*columns], options)
    except ddl.SchemaError as error:
        return Err(f"Migration.create_index {error}")
    name, key = ddl.index_key(table, [*columns], options)
    query = ddl.existing_index(table, name, key, sqlite=pool.dialect == "sqlite")
    found = yield from running.rows(me, pool, query)
    if found.__class__ is Err:
        return found
    if found._0 and (conflict := ddl.index_conflict(found._0[0], options)):
        return Err(f"Migration.create_index: {conflict}")
    return (yield from pool.execute(me, statement, ()))


@mesh(
    "Migration.drop_index",
    "(PoolHandle, String, List<String>) -> Result<Int, String>",
    suspends=True,
)
def drop_index(me: Process, pool: Pool, table: str, columns: List) -> Running:
    """Drop the index that `Migration.create_index` created on these columns, if it exists.

    This works only for an index with the default name.

    Example: Migration.drop_index(pool, "beds", ["width"])?
    """
    return (yield from pool.execute(me, ddl.drop_index(table, columns), ()))


@mesh("Migration.execute", "(PoolHandle, String) -> Result<Int, String>", suspends=True)
def execute(me: Process, pool: Pool, sql: str) -> Running:
    """Run one SQL statement and return the number of affected rows.

    Returns `Err` for multiple statements.

    Example: Migration.execute(pool, "UPDATE beds SET width = 9")  # => Ok(2)
    """
    return (yield from pool.execute(me, sql, ()))
