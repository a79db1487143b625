"""`Orm`: builders for the SQL text of simple statements, which they do not execute.

The builders quote the names of tables and columns.
"""

from meshrt.library.functions import mesh
from meshrt.sql import orm
lazy from meshrt.values import List


@mesh(
    "Orm.build_select",
    "(String, List<String>, List<String>, List<String>, Int, Int) -> String",
)
def build_select(
    table: str, columns: List, wheres: List, orders: List, limit: int | None, offset: int | None
) -> str:
    """Build a SELECT statement, which selects all columns if `columns` is empty.

    A condition has the form `age >=`, `name` (which means `=`) or `sold IS NULL`. An order has the
    form `name`, `name desc` or `name desc nulls last`. To omit the limit or the offset, write the
    literal `-1` in the call. Panics for any other negative value, and for an unknown operator or
    direction.

    Kept for compatibility. Use `Query` and `Repo.all`.

    Example: Orm.build_select("t", [], ["age >"], [], 5, 10)
             # => "SELECT * FROM \\"t\\" WHERE \\"age\\" > $1 LIMIT 5 OFFSET 10"
    """
    return orm.select(table, [*columns], wheres, orders, limit, offset)


@mesh("Orm.build_insert", "(String, List<String>, List<String>) -> String")
def build_insert(table: str, columns: List, returning: List) -> str:
    """Build an INSERT statement for one row.

    `returning` lists the columns to return, or `*` for all.

    Kept for compatibility. Use `Repo.insert`.

    Example: Orm.build_insert("t", ["a"], ["*"])
             # => "INSERT INTO \\"t\\" (\\"a\\") VALUES ($1) RETURNING *"
    """
    return orm.insert(table, [*columns], [*returning])


@mesh("Orm.build_update", "(String, List<String>, List<String>, List<String>) -> String")
def build_update(table: str, columns: List, wheres: List, returning: List) -> str:
    """Build an UPDATE statement, with conditions as in `Orm.build_select`.

    The parameters for the new values precede those for the conditions.

    Kept for compatibility. Use `Repo.update_where`.

    Example: Orm.build_update("t", ["a"], ["id"], [])
             # => "UPDATE \\"t\\" SET \\"a\\" = $1 WHERE \\"id\\" = $2"
    """
    return orm.update(table, [*columns], wheres, [*returning])


@mesh("Orm.build_delete", "(String, List<String>, List<String>) -> String")
def build_delete(table: str, wheres: List, returning: List) -> str:
    """Build a DELETE statement, with conditions as in `Orm.build_select`.

    Kept for compatibility. Use `Repo.delete_where`.

    Example: Orm.build_delete("t", ["id"], [])  # => "DELETE FROM \\"t\\" WHERE \\"id\\" = $1"
    """
    return orm.delete(table, wheres, [*returning])
