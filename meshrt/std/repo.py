"""`Repo`: reading and writing database rows.

Each function runs on a pool and blocks only the calling process.
"""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.sql import dml, execute
from meshrt.sql.dml import RETURNING, by_column
from meshrt.sql.execute import cached_sql, first_row
from meshrt.sql.fragment import identifier, join, parameter
from meshrt.sql.parameters import scalar_parameter
from meshrt.values import Err, Ok
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.sql_strings import Typed
lazy from meshrt.process.api import Process
lazy from meshrt.sql import preload as sql_preload
lazy from meshrt.sql.changeset import Changeset
lazy from meshrt.sql.database import Pool
lazy from meshrt.sql.execute import Running
lazy from meshrt.sql.pool_transaction import in_transaction
lazy from meshrt.sql.query import Query
lazy from meshrt.values import List, Map

# ---------------------------------------------------------------- reading


@mesh("Repo.all", "(PoolHandle, Query) -> Result<List<Map<String, String>>, String>", suspends=True)
def all_(me: Process, pool: Pool, query: Query) -> Running:
    """Run a query and return all rows.

    Example: Repo.all(pool, Query.from("beds"))?.map(fn row -> row.get("crop") end)
             # => ["leek", "kale"]
    """
    if error := query.error:
        return Err(f"all: {error}")
    return (yield from execute.rows(me, pool, query.text()))


@mesh("Repo.one", "(PoolHandle, Query) -> Result<Map<String, String>, String>", suspends=True)
def one(me: Process, pool: Pool, query: Query) -> Running:
    """Run a query and return its first row, or `Err("not found")`.

    Example: Repo.one(pool, Query.from("beds") |> Query.where(:crop, "kale"))?.get("id")  # => "2"
    """
    if error := query.error:
        return Err(f"one: {error}")
    return (yield from execute.first(me, pool, query.with_changes(limit=1).text(), "not found"))


@mesh(
    "Repo.get",
    "(PoolHandle, String, String) -> Result<Map<String, String>, String>",
    suspends=True,
    compares=(-1,),
)
def get(me: Process, pool: Pool, table: str, id: str) -> Running:
    """Return the row with the given `id`, or `Err("not found")`.

    Example: Repo.get(pool, "beds", 1)?  # => %{"id" => "1", "crop" => "leek", "width" => "20"}
    """
    return (yield from get_by(me, pool, table, "id", id))


@mesh(
    "Repo.get_by",
    "(PoolHandle, String, String, String) -> Result<Map<String, String>, String>",
    suspends=True,
    compares=(-1,),
)
def get_by(me: Process, pool: Pool, table: str, field: str, value: str) -> Running:
    """Return the first row in which `field` equals `value`, or `Err("not found")`.

    Example: Repo.get_by(pool, "beds", "crop", "kale")?.get("id")  # => "2"
    """
    sql = cached_sql(pool.dialect, dml.select_row, table, field)
    return first_row((yield from pool.query(me, sql, [value])), "not found")


@mesh("Repo.count", "(PoolHandle, Query) -> Result<Int, String>", suspends=True)
def count(me: Process, pool: Pool, query: Query) -> Running:
    """Count the rows that match a query.

    The query's limit and offset do not apply. Returns `Err` for a query with `Query.group_by`.

    Example: Repo.count(pool, Query.from("beds"))?  # => 2
    """
    if error := query.error:
        return Err(f"count: {error}")
    if query.groups:
        return Err("count: a grouped query has a count for each group; use Query.select_count")
    counting = ("SELECT COUNT(*)", *query.body())
    result = yield from execute.scalar(me, pool, counting, "count returned no rows")
    return result if result.__class__ is Err else Ok(int(result._0))


@mesh("Repo.exists", "(PoolHandle, Query) -> Result<Bool, String>", suspends=True)
def exists(me: Process, pool: Pool, query: Query) -> Running:
    """Return whether any row matches the conditions of a query.

    Example: Repo.exists(pool, Query.from("beds") |> Query.where(:crop, "rice"))?  # => false
    """
    if error := query.error:
        return Err(f"exists: {error}")
    statement = ("SELECT EXISTS(SELECT 1", *query.source_clauses(), " LIMIT 1)")
    if query.group_conditions or query.fragments:
        # These clauses can refer to the selected columns, and a fragment can have its own limit.
        columns = join(", ", query.columns) or ("1",)
        statement = ("SELECT EXISTS(SELECT ", *columns, *query.body(), ")")
    result = yield from execute.scalar(me, pool, statement, "exists returned no rows")
    return result if result.__class__ is Err else Ok(result._0 in ("t", "1"))


@mesh(
    "Repo.preload",
    "(PoolHandle, List<Map<String, String>>, List<String>, List<String>) "
    "-> Result<List<Map<String, Any>>, String>",
    suspends=True,
)
def preload(me: Process, pool: Pool, rows: List, associations: List, metadata: List) -> Running:
    """Load the associations of `rows`, and add each as a column with the association's name.

    A `has_many` association is a list of rows. Any other is a single row, which is empty if it is
    missing. `metadata` comes from `__relationship_meta__()`. A nested association such as
    `posts.comments` needs the metadata of both structs, first that of `rows`, and `posts` must also
    be in `associations`. Each association takes one query, regardless of the number of rows.

    Example: let plants = [%{"id" => "7", "bed_id" => "1"}]
             let rows = Repo.preload(pool, plants, ["bed"], ["belongs_to:bed:Bed:bed_id:beds"])?
             rows.head().get("bed")  # => %{"id" => "1", "crop" => "leek", "width" => "20"}
    """
    paths, entries = associations.to_python(), metadata.to_python()
    return (yield from sql_preload.preload(me, pool, rows, paths, entries))


# ---------------------------------------------------------------- writing


@mesh(
    "Repo.insert",
    "(PoolHandle, String, Map<String, String>) -> Result<Map<String, String>, String>",
    suspends=True,
    binds=(-1,),
)
def insert(me: Process, pool: Pool, table: str, fields: Map) -> Running:
    """Insert a row and return it as stored, including generated and default values.

    The fields can have any type that `Sql.value` accepts.

    Example: Repo.insert(pool, "beds", %{"crop" => "rice"})?.get("id")  # => "3"
    """
    if not (entries := fields.ordered_entries()):
        return Err("insert: no fields provided")
    sql = cached_sql(pool.dialect, dml.insert_row, table, *entries)
    result = yield from pool.query(me, sql, _parameters(pool, entries))
    return first_row(result, "insert: no row returned")


@mesh(
    "Repo.insert_expr",
    "(PoolHandle, String, Map<String, Expr>) -> Result<Map<String, String>, String>",
    suspends=True,
)
def insert_expr(me: Process, pool: Pool, table: str, exprs: Map) -> Running:
    """Insert a row like `Repo.insert`, with SQL expressions as values.

    Example: let upper = Expr.call("upper", [Expr.value("rice")])
             Repo.insert_expr(pool, "beds", %{"crop" => upper})?.get("crop")  # => "RICE"
    """
    return (yield from _insert(me, pool, table, _expressions(exprs), "insert_expr"))


def _insert(me: Process, pool: Pool, table: str, fields: dml.Fields, name: str) -> Running:
    if not fields:
        return Err(f"{name}: no fields provided")
    statement = (*dml.insert(table, fields), RETURNING)
    return (yield from execute.first(me, pool, statement, "insert: no row returned"))


@mesh(
    "Repo.update",
    "(PoolHandle, String, String, Map<String, String>) -> Result<Map<String, String>, String>",
    suspends=True,
    binds=(-1,),
    compares=(-2,),
)
def update(me: Process, pool: Pool, table: str, id: str, fields: Map) -> Running:
    """Update the row with the given `id`, and return the updated row.

    Returns `Err` if the row does not exist or `fields` is empty.

    Example: Repo.update(pool, "beds", 1, %{"crop" => "rice"})?.get("crop")  # => "rice"
    """
    if not (entries := fields.ordered_entries()):
        return Err("update: no fields provided")
    sql = cached_sql(pool.dialect, dml.update_row, table, *entries)
    result = yield from pool.query(me, sql, [*_parameters(pool, entries), id])
    return first_row(result, "update: no row returned (id not found)")


@mesh(
    "Repo.update_where",
    "(PoolHandle, String, Map<String, String>, Query) -> Result<Map<String, String>, String>",
    suspends=True,
    binds=(-2,),
)
def update_where(me: Process, pool: Pool, table: str, fields: Map, query: Query) -> Running:
    """Update all rows that match the conditions of a query, and return the first updated row.

    Returns `Err` if no row matches. It also returns `Err` for a query without conditions, or with a
    limit, offset, join, HAVING or fragment.

    Example: let leeks = Query.from("beds") |> Query.where(:crop, "leek")
             Repo.update_where(pool, "beds", %{"width" => 9}, leeks)?.get("width")  # => "9"
    """
    return (yield from _update_where(me, pool, table, _values(pool, fields), query, "update_where"))


@mesh(
    "Repo.update_where_expr",
    "(PoolHandle, String, Map<String, Expr>, Query) -> Result<Map<String, String>, String>",
    suspends=True,
)
def update_where_expr(me: Process, pool: Pool, table: str, exprs: Map, query: Query) -> Running:
    """Update rows like `Repo.update_where`, with SQL expressions as values.

    Example: let leeks = Query.from("beds") |> Query.where(:crop, "leek")
             let wider = %{"width" => Expr.add(Expr.column("width"), Expr.value(1))}
             Repo.update_where_expr(pool, "beds", wider, leeks)?.get("width")  # => "21"
    """
    fields = _expressions(exprs)
    return (yield from _update_where(me, pool, table, fields, query, "update_where_expr"))


def _update_where(
    me: Process, pool: Pool, table: str, fields: dml.Fields, query: Query, name: str
) -> Running:
    if not fields:
        return Err(f"{name}: no fields provided")
    if error := _where_error(query, name):
        return error
    statement = dml.update(table, fields, query.where())
    return (yield from execute.first(me, pool, statement, "update_where: no rows matched"))


def _where_error(query: Query, name: str) -> Err | None:
    """Return an error if the WHERE clause alone would match more rows than the query selects."""
    if error := query.error:
        return Err(f"{name}: {error}")
    if not query.conditions:
        return Err(f"{name}: no WHERE conditions")
    bounded = query.limit is not None or query.offset
    if bounded or query.joins or query.group_conditions or query.fragments:
        return Err(
            f"{name}: a limit, offset, join, HAVING or fragment would be ignored; "
            "select the rows with Query.where_sub"
        )
    return None


@mesh(
    "Repo.delete",
    "(PoolHandle, String, String) -> Result<Map<String, String>, String>",
    suspends=True,
    compares=(-1,),
)
def delete(me: Process, pool: Pool, table: str, id: str) -> Running:
    """Delete the row with the given `id` and return it, or `Err` if it does not exist.

    Example: Repo.delete(pool, "beds", 1)?.get("crop")  # => "leek"
    """
    result = yield from pool.query(me, cached_sql(pool.dialect, dml.delete_row, table), [id])
    return first_row(result, "delete: no row returned (id not found)")


@mesh("Repo.delete_where", "(PoolHandle, String, Query) -> Result<Int, String>", suspends=True)
def delete_where(me: Process, pool: Pool, table: str, query: Query) -> Running:
    """Delete the rows that meet the conditions of a query, and return their number.

    A query without conditions, or with a limit, offset, join, HAVING or fragment, is an `Err`.

    Example: Repo.delete_where(pool, "beds", Query.from("beds") |> Query.where_op(:width, :gt, 9))?
             # => 2
    """
    if error := _where_error(query, "delete_where"):
        return error
    return (yield from execute.execute(me, pool, dml.delete(table, query.where())))


@mesh(
    "Repo.delete_where_returning",
    "(PoolHandle, String, Query) -> Result<List<Map<String, String>>, String>",
    suspends=True,
)
def delete_where_returning(me: Process, pool: Pool, table: str, query: Query) -> Running:
    """Delete rows like `Repo.delete_where`, and return the deleted rows.

    Example: let leeks = Query.from("beds") |> Query.where(:crop, "leek")
             Repo.delete_where_returning(pool, "beds", leeks)?.head().get("id")  # => "1"
    """
    if error := _where_error(query, "delete_where_returning"):
        return error
    statement = (*dml.delete(table, query.where()), RETURNING)
    return (yield from execute.rows(me, pool, statement))


@mesh(
    "Repo.insert_or_update",
    "(PoolHandle, String, Map<String, String>, List<String>, List<String>) "
    "-> Result<Map<String, String>, String>",
    suspends=True,
    binds=(-3,),
)
def insert_or_update(
    me: Process, pool: Pool, table: str, fields: Map, targets: List, updates: List
) -> Running:
    """Insert a row, or update the existing row on a conflict (an upsert).

    A conflict is a row with the same values in the columns `targets`. In that case, only the
    columns in `updates` are changed. Returns the resulting row.

    Example: let bed = %{"crop" => "leek", "width" => "9"}
             Repo.insert_or_update(pool, "beds", bed, ["crop"], ["width"])?.get("id")  # => "1"
    """
    new = [(name, (f"EXCLUDED.{identifier(name)}",)) for name in updates]
    return (yield from _upsert(me, pool, table, fields, targets, new, "insert_or_update"))


@mesh(
    "Repo.insert_or_update_expr",
    "(PoolHandle, String, Map<String, String>, List<String>, Map<String, Expr>) "
    "-> Result<Map<String, String>, String>",
    suspends=True,
    binds=(-3,),
)
def insert_or_update_expr(
    me: Process, pool: Pool, table: str, fields: Map, targets: List, exprs: Map
) -> Running:
    """Upsert a row like `Repo.insert_or_update`, with SQL expressions for the updated values.

    `Expr.excluded` refers to the values that were proposed for insertion.

    Example: let bed = %{"crop" => "leek", "width" => "9"}
             let updates = %{"width" => Expr.excluded("width")}
             Repo.insert_or_update_expr(pool, "beds", bed, ["crop"], updates)?
    """
    new = _expressions(exprs)
    return (yield from _upsert(me, pool, table, fields, targets, new, "insert_or_update_expr"))


def _upsert(
    me: Process, pool: Pool, table: str, fields: Map, targets: List, new: dml.Fields, name: str
) -> Running:
    if not fields:
        return Err(f"{name}: no fields provided")
    if not targets:
        return Err(f"{name}: no conflict targets provided")
    if not new:
        return Err(f"{name}: no update fields provided")
    statement = dml.insert_or_update(table, _values(pool, fields), targets, new)
    return (yield from execute.first(me, pool, statement, f"{name}: no row returned"))


def _values(pool: Pool, fields: Map) -> dml.Fields:
    entries = fields.ordered_entries()
    return [*zip(entries, map(parameter, _parameters(pool, entries)), strict=True)]


def _parameters(pool: Pool, entries: dict[str, str]) -> list[str]:
    """Return the parameters that store the values of `entries`."""
    values = entries.values()
    return [*values] if pool.dialect == "sqlite" else [*map(_stored_in_postgresql, values)]


def _stored_in_postgresql(value: str) -> str:
    value = scalar_parameter(value)
    if not isinstance(value, Typed) or value.type_name in ("DateTime", "DateTime[]"):
        return value
    # PostgreSQL would round a Float for an integer or numeric column. It parses text exactly.
    return Typed(value, "String[]") if value.type_name in Typed.LISTS else str(value)


def _expressions(fields: Map) -> dml.Fields:
    return [(name, expression.pieces) for name, expression in fields.pairs()]


# ---------------------------------------------------------------- raw SQL and transactions


@mesh(
    "Repo.query_raw",
    "(PoolHandle, String, List<String>) -> Result<List<Map<String, String>>, String>",
    suspends=True,
    binds=(-1,),
)
def query_raw(me: Process, pool: Pool, sql: str, params: List) -> Running:
    """Run a raw SQL query and return its rows.

    Example: Repo.query_raw(pool, "SELECT id FROM beds WHERE crop = $1", ["kale"])?
             # => [%{"id" => "2"}]
    """
    return (yield from pool.query(me, sql, params.to_python()))


@mesh(
    "Repo.execute_raw",
    "(PoolHandle, String, List<String>) -> Result<Int, String>",
    suspends=True,
    binds=(-1,),
)
def execute_raw(me: Process, pool: Pool, sql: str, params: List) -> Running:
    """Run a raw SQL statement and return the number of affected rows.

    Example: Repo.execute_raw(pool, "DELETE FROM beds WHERE width > 20", [])?  # => 1
    """
    return (yield from pool.execute(me, sql, params.to_python()))


@mesh(
    "Repo.transaction",
    "(PoolHandle, (PgConn) -> Result<T, String>) -> Result<T, String>",
    suspends=True,
)
@preemptible_in_callback
def transaction(me: Process, pool: Pool, function: Callable[..., Any]) -> Running:
    """Run `function` in a transaction, passing it a connection for the `Repo` and `Pg` functions.

    The transaction commits if the function returns `Ok`, and rolls back if it returns `Err` or
    panics. The function panics if it uses `pool` instead of its connection. Passing the connection
    to `Repo.transaction` starts a nested transaction, which can roll back alone.

    Example: Repo.transaction(pool, fn tx -> Pg.execute(tx, "DELETE FROM beds", []) end)  # => Ok(2)
    """
    return (yield from in_transaction(me, pool, function))


# ---------------------------------------------------------------- changesets


@mesh(
    "Repo.insert_changeset",
    "(PoolHandle, String, Changeset) -> Result<Map<String, String>, Changeset>",
    suspends=True,
)
def insert_changeset(me: Process, pool: Pool, table: str, changeset: Changeset) -> Running:
    """Insert the changes of a changeset as a row, and return the row.

    Returns `Err(changeset)` without inserting if the changeset has errors or no changes. If the
    database rejects the row, its error is added to the returned changeset.

    A unique violation is `has already been taken`, under the column, or the columns joined by `_`.
    For an index with an expression, it is under `_base`. `NOT NULL` is `can't be blank`, under the
    column. `REFERENCES` is `does not exist`, under the column in PostgreSQL and under `_base` in
    SQLite. Any other failure is logged, and is `database error` under `_base`.

    Under row-level security, PostgreSQL does not report the columns of a key. The field then comes
    from the default name of the index or constraint, and is `_base` if the name has another form or
    may have been shortened.

    Example: let changes = Changeset.cast(%{}, %{"crop" => "rice"}, [:crop])
             Repo.insert_changeset(pool, "beds", changes).unwrap().get("id")  # => "3"
    """
    if changeset.errors or not changeset.changes:
        return Err(changeset)
    result = yield from _insert(me, pool, table, changeset.columns(), "insert")
    return (
        Err(changeset.with_database_error(result._0, table)) if result.__class__ is Err else result
    )


@mesh(
    "Repo.update_changeset",
    "(PoolHandle, String, String, Changeset) -> Result<Map<String, String>, Changeset>",
    suspends=True,
    compares=(-2,),
)
def update_changeset(me: Process, pool: Pool, table: str, id: str, changeset: Changeset) -> Running:
    """Apply a changeset to the row with the given `id`, and return the updated row.

    Errors are the same as for `Repo.insert_changeset`. A missing row adds the error `not found`
    under `_base`.

    Example: let changes = Changeset.cast(%{}, %{"crop" => "rice"}, [:crop])
             Repo.update_changeset(pool, "beds", 1, changes).unwrap().get("crop")  # => "rice"
    """
    if changeset.errors or not changeset.changes:
        return Err(changeset)
    statement = dml.update(table, changeset.columns(), by_column("id", id))
    result = yield from execute.rows(me, pool, statement)
    if result.__class__ is Err:
        return Err(changeset.with_database_error(result._0, table))
    if not result._0:
        return Err(changeset.with_error("_base", "not found"))
    return Ok(result._0[0])
