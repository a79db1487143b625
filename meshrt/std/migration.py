"""`Migration`: changes of tables, columns and indexes. Each call runs one statement through a pool;
the result is 0."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.sql import ddl
from meshrt.sql import execute as running
from meshrt.sql.fragment import identifier, qualified
from meshrt.values import Err, Ok

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.process import Process
    from meshrt.sql.database import Pool
    from meshrt.sql.execute import Running
    from meshrt.values import List


@mesh(
    "Migration.create_table",
    "(PoolHandle, String, List<String>) -> Result<Int, String>",
    suspends=True,
)
def create_table(me: Process, pool: Pool, table: str, columns: List) -> Running:
    """Creates a table unless it exists. A column is `name:TYPE` or `name:TYPE:CONSTRAINTS`. An
    entry without a colon is SQL, such as `PRIMARY KEY (a, b)`. A column that contains a second
    definition, and an entry with an unbalanced bracket or quote, are an `Err`.

    Example: Migration.create_table(garden()?, "tools", ["id:INTEGER:PRIMARY KEY", "name:TEXT"]) \
        == Ok(0)
    """
    try:
        statement = ddl.create_table(table, map(ddl.column, columns))
    except ddl.SchemaError as error:
        return Err(f"Migration.create_table: {error}")
    return (yield from _run(me, pool, statement))


@mesh("Migration.drop_table", "(PoolHandle, String) -> Result<Int, String>", suspends=True)
def drop_table(me: Process, pool: Pool, table: str) -> Running:
    """Deletes a table, if there is one.

    Example: Migration.drop_table(garden()?, "beds") == Ok(0)
    """
    return (yield from _run(me, pool, f"DROP TABLE IF EXISTS {qualified(table)}"))


@mesh("Migration.add_column", "(PoolHandle, String, String) -> Result<Int, String>", suspends=True)
def add_column(me: Process, pool: Pool, table: str, column: str) -> Running:
    """Adds a column, described as in `Migration.create_table`, unless there is one of its name.

    Example: Migration.add_column(garden()?, "beds", "sown:TEXT:DEFAULT 'never'") == Ok(0)
    """
    try:
        added = ddl.column(column)
    except ddl.SchemaError as error:
        return Err(f"Migration.add_column: {error}")
    sqlite = pool.dialect == "sqlite"
    if sqlite and added.name:
        found = yield from running.rows(me, pool, ddl.has_column(table, added.name))
        if found.__class__ is Err or found._0:
            return found if found.__class__ is Err else Ok(0)
    return (yield from _run(me, pool, ddl.add_column(table, added, sqlite=sqlite)))


@mesh("Migration.drop_column", "(PoolHandle, String, String) -> Result<Int, String>", suspends=True)
def drop_column(me: Process, pool: Pool, table: str, column: str) -> Running:
    """Deletes a column, if there is one.

    Example: Migration.drop_column(garden()?, "beds", "width") == Ok(0)
    """
    sqlite = pool.dialect == "sqlite"
    if sqlite:
        found = yield from running.rows(me, pool, ddl.has_column(table, column))
        if found.__class__ is Err or not found._0:
            return found if found.__class__ is Err else Ok(0)
    return (yield from _run(me, pool, ddl.drop_column(table, column, sqlite=sqlite)))


@mesh(
    "Migration.rename_column",
    "(PoolHandle, String, String, String) -> Result<Int, String>",
    suspends=True,
)
def rename_column(me: Process, pool: Pool, table: str, old: str, new: str) -> Running:
    """Gives a column another name.

    Example: Migration.rename_column(garden()?, "beds", "width", "size") == Ok(0)
    """
    renaming = f"RENAME COLUMN {identifier(old)} TO {identifier(new)}"
    return (yield from _run(me, pool, f"ALTER TABLE {qualified(table)} {renaming}"))


@mesh(
    "Migration.create_index",
    "(PoolHandle, String, List<String>, String) -> Result<Int, String>",
    suspends=True,
)
def create_index(me: Process, pool: Pool, table: str, columns: List, options: str) -> Running:
    """Makes an index over columns, each `name`, `name:ASC` or `name:DESC`, unless there is one of
    its name. Options are separated by blanks: `unique:true`, `name:INDEX`, and at the end
    `where:CONDITION`.

    Example: Migration.create_index(garden()?, "beds", ["width:desc"], "where:width > 0") == Ok(0)
    """
    try:
        statement = ddl.create_index(table, [*columns], options)
    except ddl.SchemaError as error:
        return Err(f"Migration.create_index {error}")
    return (yield from _run(me, pool, statement))


@mesh(
    "Migration.drop_index",
    "(PoolHandle, String, List<String>) -> Result<Int, String>",
    suspends=True,
)
def drop_index(me: Process, pool: Pool, table: str, columns: List) -> Running:
    """Deletes the index that `Migration.create_index` has made over the columns without a name of
    its own, if there is one.

    Example: Migration.drop_index(garden()?, "beds", ["width"]) == Ok(0)
    """
    return (yield from _run(me, pool, ddl.drop_index(table, columns)))


@mesh("Migration.execute", "(PoolHandle, String) -> Result<Int, String>", suspends=True)
def execute(me: Process, pool: Pool, sql: str) -> Running:
    """Runs any one statement: how many rows it has changed. Several at once are an error.

    Example: Migration.execute(garden()?, "UPDATE beds SET width = 9") == Ok(2)
    """
    return (yield from _run(me, pool, sql))


def _run(me: Process, pool: Pool, sql: str) -> Running:
    return (yield from pool.execute(me, sql, ()))
