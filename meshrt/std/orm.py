"""`Orm`: the texts of simple statements. Nothing is executed."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.sql import orm

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.values import List


@mesh(
    "Orm.build_select",
    "(String, List<String>, List<String>, List<String>, Int, Int) -> String",
)
def build_select(
    table: str, columns: List, wheres: List, orders: List, limit: int, offset: int
) -> str:
    """Builds a SELECT, of all columns if `columns` is empty. A condition is `age >=`, `name` (which
    means `=`) or `sold IS NULL`. An order is `name`, `name desc` or `name desc nulls last`. A
    negative limit or offset is left out. Panics on an unknown operator or direction.

    Example: Orm.build_select("t", [], ["age >"], [], 5, -1) \
        == "SELECT * FROM \\"t\\" WHERE \\"age\\" > $1 LIMIT 5"
    """
    return orm.select(table, [*columns], wheres, orders, limit, offset)


@mesh("Orm.build_insert", "(String, List<String>, List<String>) -> String")
def build_insert(table: str, columns: List, returning: List) -> str:
    """An INSERT of one row that gives back the columns in `returning`; `*` is all.

    Example: Orm.build_insert("t", ["a"], ["*"]) \
        == "INSERT INTO \\"t\\" (\\"a\\") VALUES ($1) RETURNING *"
    """
    return orm.insert(table, [*columns], [*returning])


@mesh("Orm.build_update", "(String, List<String>, List<String>, List<String>) -> String")
def build_update(table: str, columns: List, wheres: List, returning: List) -> str:
    """An UPDATE, with conditions as in `Orm.build_select`. The new values come first.

    Example: Orm.build_update("t", ["a"], ["id"], []) \
        == "UPDATE \\"t\\" SET \\"a\\" = $1 WHERE \\"id\\" = $2"
    """
    return orm.update(table, [*columns], wheres, [*returning])


@mesh("Orm.build_delete", "(String, List<String>, List<String>) -> String")
def build_delete(table: str, wheres: List, returning: List) -> str:
    """A DELETE, with conditions as in `Orm.build_select`.

    Example: Orm.build_delete("t", ["id"], []) == "DELETE FROM \\"t\\" WHERE \\"id\\" = $1"
    """
    return orm.delete(table, wheres, [*returning])
