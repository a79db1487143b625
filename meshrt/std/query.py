"""`Query`: a builder for SELECT statements.

Each function returns a new query, and `Repo` runs it.
"""

from itertools import takewhile
lazy from collections.abc import Collection

from meshrt.library.functions import mesh
from meshrt.sql.comparison import OPERATORS, with_operator
from meshrt.sql.fragment import (
    ByDialect,
    Membership,
    identifier,
    join,
    outer_words,
    parameter,
    quote_table_name,
    raw,
    self_contained,
)
from meshrt.sql.query import Query
from meshrt.sql.unquoted import checked_alias
from meshrt.values import Panic
lazy from meshrt.sql.expression import Expression
lazy from meshrt.values import Atom, List

# PostgreSQL's order of NULL, for each direction.
_NULLS = {"ASC": ByDialect((), (" NULLS LAST",)), "DESC": ByDialect((), (" NULLS FIRST",))}


@mesh("Query.from", "(String) -> Query")
def from_(table: str) -> Query:
    """Create a query for all rows of a table, written as `table` or `schema.table`.

    Example: Query.from("public.beds")  # prints as SELECT * FROM "public"."beds"
    """
    return Query(table)


# ---------------------------------------------------------------- conditions


@mesh("Query.where", "(Query, Atom, String) -> Query", compares=(-1,))
def where(query: Query, field: Atom, value: str) -> Query:
    """Add the condition `field = value`. All conditions of a query are combined with `AND`.

    In all conditions, a value can be a String, Int, Float, Decimal, Bool, DateTime or Bytes.

    Example: Query.from("t") |> Query.where(:a, "x")
             # prints as SELECT * FROM "t" WHERE "a" = $1 -- ["x"]
    """
    return query.adding("conditions", identifier(field.name), " = ", *parameter(value))


@mesh(
    "Query.where_op",
    "(Query, Atom, Atom, String) -> Query",
    choices=tuple(OPERATORS),
    compares=(-1,),
)
def where_op(query: Query, field: Atom, operator: Atom, value: str) -> Query:
    """Add a condition that compares a column with a value.

    The operator is `:eq`, `:neq`, `:lt`, `:lte`, `:gt`, `:gte`, `:like` or the case-insensitive
    `:ilike`. In a pattern, a backslash escapes `%`, `_` or itself.

    Example: Query.from("t") |> Query.where_op(:a, :gte, 3)
             # prints as SELECT * FROM "t" WHERE "a" >= $1 -- [3]
    """
    condition = with_operator(_require_choice(operator, OPERATORS, "operator"), value)
    return query.adding("conditions", identifier(field.name), " ", *condition)


@mesh("Query.where_in", "(Query, Atom, List<String>) -> Query", compares=(-1,))
def where_in(query: Query, field: Atom, values: List) -> Query:
    """Add the condition `field IN (values)`. An empty list matches no rows.

    The list can have any length. If the statement would have more than 10,000 parameters, the list
    is sent as one.

    Example: Query.from("t") |> Query.where_in(:a, ["x", "y"])
             # prints as SELECT * FROM "t" WHERE "a" IN ($1, $2) -- ["x", "y"]
    """
    if not values:
        return query.adding("conditions", "FALSE")
    return query.adding("conditions", Membership(identifier(field.name), tuple(values)))


@mesh("Query.where_not_in", "(Query, Atom, List<String>) -> Query", compares=(-1,))
def where_not_in(query: Query, field: Atom, values: List) -> Query:
    """Add the condition `field NOT IN (values)`. An empty list matches all rows.

    The list can have any length, as in `Query.where_in`.

    Example: Query.from("t") |> Query.where_not_in(:a, ["x"])
             # prints as SELECT * FROM "t" WHERE "a" NOT IN ($1) -- ["x"]
    """
    if not values:
        return query.adding("conditions", "TRUE")
    condition = Membership(identifier(field.name), tuple(values), is_negated=True)
    return query.adding("conditions", condition)


@mesh("Query.where_null", "(Query, Atom) -> Query")
def where_null(query: Query, field: Atom) -> Query:
    """Add the condition `field IS NULL`.

    Example: Query.from("t") |> Query.where_null(:a)
             # prints as SELECT * FROM "t" WHERE "a" IS NULL
    """
    return query.adding("conditions", identifier(field.name), " IS NULL")


@mesh("Query.where_not_null", "(Query, Atom) -> Query")
def where_not_null(query: Query, field: Atom) -> Query:
    """Add the condition `field IS NOT NULL`.

    Example: Query.from("t") |> Query.where_not_null(:a)
             # prints as SELECT * FROM "t" WHERE "a" IS NOT NULL
    """
    return query.adding("conditions", identifier(field.name), " IS NOT NULL")


@mesh("Query.where_between", "(Query, Atom, String, String) -> Query", compares=(-2, -1))
def where_between(query: Query, field: Atom, low: str, high: str) -> Query:
    """Add the condition `field BETWEEN low AND high`, which includes both bounds.

    Example: Query.from("t") |> Query.where_between(:a, 1, 3)
             # prints as SELECT * FROM "t" WHERE "a" BETWEEN $1 AND $2 -- [1, 3]
    """
    limits = join(" AND ", (parameter(low), parameter(high)))
    return query.adding("conditions", identifier(field.name), " BETWEEN ", *limits)


@mesh("Query.where_or", "(Query, List<Atom>, List<String>) -> Query", compares=(-1,))
def where_or(query: Query, fields: List, values: List) -> Query:
    """Add a condition that at least one of `fields` equals the corresponding element of `values`.

    Panics if the lists differ in length.

    Example: Query.from("t") |> Query.where_or([:a, :b], ["1", "2"])
             # prints as SELECT * FROM "t" WHERE ("a" = $1 OR "b" = $2) -- ["1", "2"]
    """
    if len(fields) != len(values):
        raise Panic(f"Query.where_or: {len(fields)} fields, but {len(values)} values")
    if not fields:
        return query.adding("conditions", "FALSE")
    pairs = zip(fields, values, strict=True)
    either = join(" OR ", ((identifier(f.name), " = ", *parameter(value)) for f, value in pairs))
    return query.adding("conditions", "(", *either, ")")


@mesh("Query.where_expr", "(Query, Expr) -> Query")
def where_expr(query: Query, condition: Expression) -> Query:
    """Add an `Expr` as a condition.

    Example: Query.from("t") |> Query.where_expr(Expr.column("a"))
             # prints as SELECT * FROM "t" WHERE "a"
    """
    return query.adding("conditions", *condition.pieces)


@mesh("Query.where_raw", "(Query, String, List<String>) -> Query", binds=(-1,))
def where_raw(query: Query, sql: str, parameters: List) -> Query:
    """Add a condition in raw SQL.

    `?` is the next parameter, `$2` is the second parameter, and `??` is a literal question mark.
    The condition is enclosed in parentheses, so an `OR` in it does not affect the other conditions.
    Panics if the number of parameters does not match the placeholders, or if a parenthesis, quote
    or comment is not closed.

    Example: Query.from("t") |> Query.where_raw("lower(a) = ?", ["x"])
             # prints as SELECT * FROM "t" WHERE (lower(a) = $1) -- ["x"]
    """
    return query.adding("conditions", "(", *raw(sql, [*parameters]), ")")


@mesh("Query.where_sub", "(Query, Atom, Query) -> Query")
def where_sub(query: Query, field: Atom, other: Query) -> Query:
    """Add the condition `field IN (subquery)`.

    Example: Query.from("t") |> Query.where_sub(:a, Query.from("u") |> Query.select(["b"]))
             # prints as SELECT * FROM "t" WHERE "a" IN (SELECT "b" FROM "u")
    """
    query = query.with_changes(subquery_error=query.subquery_error or other.error)
    return query.adding("conditions", identifier(field.name), " IN (", *other.text(), ")")


# ---------------------------------------------------------------- columns


@mesh("Query.select", "(Query, List<String>) -> Query")
def select(query: Query, fields: List) -> Query:
    """Select these columns, replacing any previous selection.

    Each name is quoted as one identifier, so use `Query.select_expr` for `table.name`.

    Example: Query.from("t") |> Query.select(["a", "b"])  # prints as SELECT "a", "b" FROM "t"
    """
    return query.with_changes(columns=tuple((identifier(field),) for field in fields))


@mesh("Query.select_raw", "(Query, List<String>) -> Query")
def select_raw(query: Query, columns: List) -> Query:
    """Add raw SQL expressions to the selected columns.

    Example: Query.from("t") |> Query.select_raw(["count(*) AS n"])
             # prints as SELECT count(*) AS n FROM "t"
    """
    return query.with_changes(
        columns=(*query.columns, *((self_contained(column),) for column in columns))
    )


@mesh("Query.select_expr", "(Query, Expr) -> Query")
def select_expr(query: Query, column: Expression) -> Query:
    """Add an `Expr` to the selected columns.

    Example: Query.from("t") |> Query.select_expr(Expr.column("t.a"))
             # prints as SELECT "t"."a" FROM "t"
    """
    return query.adding("columns", *column.pieces)


@mesh("Query.select_exprs", "(Query, List<Expr>) -> Query")
def select_exprs(query: Query, columns: List) -> Query:
    """Add several expressions to the selected columns.

    Example: Query.from("t") |> Query.select_exprs([Expr.column("a"), Expr.null()])
             # prints as SELECT "a", NULL FROM "t"
    """
    return query.with_changes(columns=(*query.columns, *(column.pieces for column in columns)))


@mesh("Query.select_count", "(Query) -> Query")
def select_count(query: Query) -> Query:
    """Also select the number of rows, as the column `count`.

    Example: Query.from("t") |> Query.select_count()  # prints as SELECT count(*) FROM "t"
    """
    return _aggregate(query, "count", "*")


@mesh("Query.select_count_field", "(Query, Atom) -> Query")
def select_count_field(query: Query, field: Atom) -> Query:
    """Also select the number of rows in which `field` is not NULL, as the column `count`.

    Example: Query.from("t") |> Query.select_count_field(:a)  # prints as SELECT count("a") FROM "t"
    """
    return _aggregate(query, "count", identifier(field.name))


@mesh("Query.select_sum", "(Query, Atom) -> Query")
def select_sum(query: Query, field: Atom) -> Query:
    """Also select the sum of `field`, as the column `sum`.

    Example: Query.from("t") |> Query.select_sum(:a)  # prints as SELECT sum("a") FROM "t"
    """
    return _aggregate(query, "sum", identifier(field.name))


@mesh("Query.select_avg", "(Query, Atom) -> Query")
def select_avg(query: Query, field: Atom) -> Query:
    """Also select the average of `field`, as the column `avg`.

    Example: Query.from("t") |> Query.select_avg(:a)  # prints as SELECT avg("a") FROM "t"
    """
    return _aggregate(query, "avg", identifier(field.name))


@mesh("Query.select_min", "(Query, Atom) -> Query")
def select_min(query: Query, field: Atom) -> Query:
    """Also select the minimum of `field`, as the column `min`.

    Example: Query.from("t") |> Query.select_min(:a)  # prints as SELECT min("a") FROM "t"
    """
    return _aggregate(query, "min", identifier(field.name))


@mesh("Query.select_max", "(Query, Atom) -> Query")
def select_max(query: Query, field: Atom) -> Query:
    """Also select the maximum of `field`, as the column `max`.

    Example: Query.from("t") |> Query.select_max(:a)  # prints as SELECT max("a") FROM "t"
    """
    return _aggregate(query, "max", identifier(field.name))


def _aggregate(query: Query, function: str, argument: str) -> Query:
    """Add an aggregate column that is named after its function.

    PostgreSQL does that by default, but SQLite needs an alias.
    """
    named = ByDialect((), (f" AS {identifier(function)}",))
    return query.adding("columns", f"{function}({argument})", named)


# ---------------------------------------------------------------- joins, groups, order


_JOINS = ("inner", "left", "right", "full")


@mesh("Query.join", "(Query, Atom, String, String) -> Query", choices=_JOINS)
def join_(query: Query, type_: Atom, table: str, on: str) -> Query:
    """Join another table on a raw SQL condition.

    The join type is `:inner`, `:left`, `:right` or `:full`.

    Example: Query.from("t") |> Query.join(:left, "u", "u.id = t.uid")
             # prints as SELECT * FROM "t" LEFT JOIN "u" ON u.id = t.uid
    """
    return query.adding(
        "joins", f"{_kind(type_)} JOIN {quote_table_name(table)} ON {self_contained(on)}"
    )


@mesh("Query.join_as", "(Query, Atom, String, String, String) -> Query", choices=_JOINS)
def join_as(query: Query, type_: Atom, table: str, alias: str, on: str) -> Query:
    """Join a table like `Query.join`, with an alias.

    Panics if the alias is not a single identifier.

    Example: Query.from("t") |> Query.join_as(:inner, "users", "u", "u.id = t.uid")
             # prints as SELECT * FROM "t" INNER JOIN "users" u ON u.id = t.uid
    """
    joined = f"{quote_table_name(table)} {checked_alias(alias)}"
    return query.adding("joins", f"{_kind(type_)} JOIN {joined} ON {self_contained(on)}")


def _kind(type_: Atom) -> str:
    return _require_choice(type_, _JOINS, "join").upper()


def _require_choice(atom: Atom, choices: Collection[str], description: str) -> str:
    """Return the name of the atom, or panic if it is not among the choices."""
    if atom.name not in choices:
        listing = ", ".join(f":{name}" for name in choices)
        raise Panic(f"Query: unknown {description} :{atom.name}; use one of {listing}")
    return atom.name


@mesh("Query.group_by", "(Query, Atom) -> Query")
def group_by(query: Query, field: Atom) -> Query:
    """Add a column to the `GROUP BY` clause.

    Example: Query.from("t") |> Query.select_count() |> Query.group_by(:a)
             # prints as SELECT count(*) FROM "t" GROUP BY "a"
    """
    return query.adding("groups", identifier(field.name))


@mesh("Query.group_by_raw", "(Query, String) -> Query")
def group_by_raw(query: Query, sql: str) -> Query:
    """Add raw SQL to the `GROUP BY` clause.

    Example: Query.from("t") |> Query.select_count() |> Query.group_by_raw("lower(a)")
             # prints as SELECT count(*) FROM "t" GROUP BY lower(a)
    """
    return query.adding("groups", self_contained(sql))


@mesh("Query.having", "(Query, String, String) -> Query", compares=(-1,))
def having(query: Query, clause: str, value: str) -> Query:
    """Add a `HAVING` condition.

    `clause` is raw SQL that ends in an operator, and `value` is its right operand. An `OR` in it
    does not affect the other conditions.

    Example: Query.from("t") |> Query.group_by(:a) |> Query.having("count(*) >", 5)
             # prints as SELECT * FROM "t" GROUP BY "a" HAVING count(*) > $1 -- [5]
    """
    condition = (f"{self_contained(clause)} ", *parameter(value))
    if "or" in outer_words(clause):
        return query.adding("group_conditions", "(", *condition, ")")
    return query.adding("group_conditions", *condition)


@mesh("Query.order_by", "(Query, Atom, Atom) -> Query", choices=("asc", "desc"))
def order_by(query: Query, field: Atom, direction: Atom) -> Query:
    """Add a column to the `ORDER BY` clause, with the direction `:asc` or `:desc`.

    NULL counts as the largest value in both databases.

    Example: Query.from("t") |> Query.order_by(:a, :desc)
             # prints as SELECT * FROM "t" ORDER BY "a" DESC
    """
    order = _require_choice(direction, ("asc", "desc"), "direction").upper()
    nulls = _NULLS[order]
    return query.adding("orders", f"{identifier(field.name)} {order}", nulls)


@mesh("Query.order_by_raw", "(Query, String) -> Query")
def order_by_raw(query: Query, sql: str) -> Query:
    """Add raw SQL to the `ORDER BY` clause.

    Example: Query.from("t") |> Query.order_by_raw("lower(a)")
             # prints as SELECT * FROM "t" ORDER BY lower(a)
    """
    return query.adding("orders", self_contained(sql))


@mesh("Query.limit", "(Query, Int) -> Query")
def limit(query: Query, count: int | None) -> Query:
    """Limit the result to `count` rows.

    If `count` is negative, `Repo` returns `Err` for the query, and for a query that has it as a
    subquery. Only a negative literal in the call, such as `-1`, removes the limit.

    Example: Query.from("t") |> Query.limit(5)  # prints as SELECT * FROM "t" LIMIT 5
    """
    return query.with_changes(limit=count)


@mesh("Query.offset", "(Query, Int) -> Query")
def offset(query: Query, count: int | None) -> Query:
    """Skip the first `count` rows of the result.

    If `count` is negative, `Repo` returns `Err` for the query, and for a query that has it as a
    subquery. Only a negative literal in the call, such as `-1`, removes the offset.

    Example: Query.from("t") |> Query.offset(5)  # prints as SELECT * FROM "t" OFFSET 5
    """
    return query.with_changes(offset=count)


# The keywords after which an OR no longer belongs to the conditions of the query.
_CLAUSES = ("where", "join", "group", "having", "window", "order", "select")


@mesh("Query.fragment", "(Query, String, List<String>) -> Query", binds=(-1,))
def fragment(query: Query, sql: str, parameters: List) -> Query:
    """Insert raw SQL after the grouping clauses, with parameters as in `Query.where_raw`.

    Panics if the SQL continues the last condition with an `OR`, which would cancel the conditions
    before it.

    Example: Query.from("t") |> Query.fragment("WINDOW w AS (ORDER BY a)", [])
             # prints as SELECT * FROM "t" WINDOW w AS (ORDER BY a)
    """
    words = outer_words(sql)
    if "or" in takewhile(lambda word: word not in _CLAUSES, words):
        raise Panic(
            f"Query.fragment: the OR in `{sql}` would cancel the conditions of the query; "
            "use Query.where_raw"
        )
    return query.adding("fragments", *raw(sql, [*parameters]))
